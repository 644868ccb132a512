/** Compares what a client has seen with the history behind a new connection. */

import {
  type RangeRequest,
  type RangeResponse,
  ResponseHeader,
} from '../../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { toBytes } from '../../../base/bytes/byte-string.js';
import { findConflict, samplePut } from '../../identity/history-sample.js';
import { isCompacted, isDenied } from '../read-failure.js';
import type { Discontinuity } from './discontinuity.js';
import type { SeenHistory, SeenWrite } from './seen-history.js';

type Range = (request: Partial<RangeRequest>) => Promise<RangeResponse>;

/** A watch has shown that its keys did not change after the revision `after`, up to and including `until`. */
export interface QuietRange extends Pick<RangeRequest, 'key' | 'rangeEnd'> {
  readonly after: number;
  readonly until: number;
}

type Comparison = 'same' | 'different' | 'compacted' | 'refused';

const quiet = { rangesMax: 4, keysMax: 500 };
const healthKey = toBytes('health');

/**
 * Reads about seven single keys, and one page of names for a watch that was quiet while the revision rose.
 * @returns undefined if the history continues
 * @throws EtcdError if the member does not respond, lags without a quorum, or lets this user read none of the keys
 */
export async function findDiscontinuity(
  range: Range,
  seen: SeenHistory,
  quietRanges: readonly QuietRange[],
): Promise<Discontinuity | undefined> {
  const [{ revision: seenRevision, raftTerm: seenTerm }, writes] = [seen, seen.listWrites()];
  const keys = [...writes.map(({ key }) => toBytes(key)), ...quietRanges.map(({ key }) => key)];
  const { revision, raftTerm } = await readHeader(range, keys, {
    revision: seenRevision,
    raftTerm: seenTerm,
  });
  const revisions = { seenRevision, revision };
  if (revision < seenRevision) {
    return { kind: 'broken', ...revisions };
  }
  const comparisons = await Promise.all(writes.map((write) => compareWrite(range, write, seenRevision)));
  if (comparisons.includes('different')) {
    return { kind: 'broken', ...revisions };
  }
  // Older writes are in a backup too, so only the newest is a proof.
  const [newest = 'unseen'] = comparisons;
  if (newest !== 'same' && newest !== 'different') {
    return { kind: 'unknown', reason: newest, ...revisions };
  }
  const provenRevision = writes[0]?.modRevision ?? 0;
  if (provenRevision < seenRevision && raftTerm > 0 && raftTerm < seenTerm) {
    return { kind: 'unknown', reason: 'term', ...revisions };
  }
  const unproven = quietRanges.filter(({ after, until }) => until > Math.max(after, provenRevision));
  const changed = await Promise.all(
    unproven.slice(0, quiet.rangesMax).map((each) => hasChanged(range, each)),
  );
  return changed.includes(true) ? { kind: 'unknown', reason: 'undelivered', ...revisions } : undefined;
}

/**
 * Returns the revision up to which the history is proven to be the one in which another client saw `writes`, or 0.
 * @throws EtcdError as `findDiscontinuity` does
 */
export async function findProvenRevision(range: Range, writes: readonly SeenWrite[]): Promise<number> {
  const findNewest = (some: readonly SeenWrite[]) =>
    Math.max(0, ...some.map(({ modRevision }) => modRevision));
  const revision = findNewest(writes);
  const keys = writes.map(({ key }) => toBytes(key));
  if (revision === 0 || (await readHeader(range, keys, { revision, raftTerm: 0 })).revision < revision) {
    return 0;
  }
  const comparisons = await Promise.all(writes.map((write) => compareWrite(range, write, revision)));
  return comparisons.includes('different')
    ? 0
    : findNewest(writes.filter((_, at) => comparisons[at] === 'same'));
}

/** A member that only lags catches up before it serves a linearizable read. */
async function readHeader(
  range: Range,
  [key = healthKey, ...others]: readonly Uint8Array[],
  seen: Pick<ResponseHeader, 'revision' | 'raftTerm'>,
): Promise<ResponseHeader> {
  const read = async (serializable: boolean) =>
    (await range({ key, countOnly: true, serializable })).header ?? ResponseHeader.create();
  try {
    const local = await read(true);
    return local.revision < seen.revision || local.raftTerm < seen.raftTerm ? await read(false) : local;
  } catch (error) {
    return isDenied(error) && others.length > 0 ? readHeader(range, others, seen) : Promise.reject(error);
  }
}

/** A put survives a compaction until its key changes, so later revisions can show it too. */
export async function compareWrite(
  range: Range,
  write: SeenWrite,
  seenRevision: number,
): Promise<Comparison> {
  const request = { key: toBytes(write.key), keysOnly: write.checksum === 0 };
  for (const revision of new Set([write.modRevision, seenRevision, 0])) {
    const kvs = await readKeys(range, { ...request, revision });
    if (kvs === 'refused') {
      return kvs;
    }
    if (kvs === 'compacted') {
      continue;
    }
    if (kvs[0] !== undefined) {
      return compareKey(write, kvs[0]);
    }
    if (revision === 0 || revision > write.validUntil) {
      break;
    }
    return write.createRevision === 0 ? compareDeletion(range, write) : 'different';
  }
  return 'compacted';
}

/** @param kv the key at the revision of the write, or later */
function compareKey(write: SeenWrite, kv: KeyValue): Comparison {
  if (kv.createRevision <= write.modRevision && kv.createRevision !== write.createRevision) {
    return 'different';
  }
  if (kv.modRevision > write.modRevision) {
    // kine counts no versions, and a key from a scan may lack its version.
    const hasVersions = (write.version > 0 && kv.version > 1) || kv.createRevision !== write.createRevision;
    return hasVersions && findConflict(write, samplePut(kv, kv.modRevision)) !== undefined
      ? 'different'
      : 'compacted';
  }
  const hasSameValue = write.checksum === 0 || samplePut(kv, 0).checksum === write.checksum;
  return kv.modRevision === write.modRevision && hasSameValue ? 'same' : 'different';
}

async function compareDeletion(range: Range, { key, modRevision }: SeenWrite): Promise<Comparison> {
  const before = await readKeys(range, { key: toBytes(key), keysOnly: true, revision: modRevision - 1 });
  if (typeof before === 'string') {
    return before;
  }
  return before.length > 0 ? 'same' : 'different';
}

/** The watch itself reports a compaction of these revisions. */
async function hasChanged(range: Range, { key, rangeEnd, after, until }: QuietRange): Promise<boolean> {
  const kvs = await readKeys(range, { key, rangeEnd, revision: until, keysOnly: true, limit: quiet.keysMax });
  return typeof kvs !== 'string' && kvs.some(({ modRevision }) => modRevision > after);
}

async function readKeys(
  range: Range,
  request: Partial<RangeRequest>,
): Promise<readonly KeyValue[] | 'compacted' | 'refused'> {
  try {
    return (await range({ ...request, serializable: true })).kvs;
  } catch (error) {
    if (isCompacted(error)) {
      return 'compacted';
    }
    return isDenied(error) ? 'refused' : Promise.reject(error);
  }
}
