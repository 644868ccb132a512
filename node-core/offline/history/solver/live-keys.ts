/** Reads the names and revisions of the live keys, and ties them to entries of the WAL. */

import type {
  RangeRequest,
  RangeResponse,
  StatusResponse,
} from '../../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { toBytes } from '../../../formats/schema/byte-string.js';
import { ExpectedError } from '../../../shared/expected-error.js';
import type { Names } from '../../salvage/names.js';
import type { LivePorts } from '../log-history.js';
import { type Column, NumberColumn } from './column.js';
import { KeyList } from './key-list.js';

export interface Cluster extends LivePorts {
  readonly id: bigint;
}

/** The store had a revision at some entry from `fromIndex` to `toIndex`. */
export interface Bracket {
  readonly revision: number;
  readonly fromIndex: number;
  readonly toIndex: number;
  readonly hasAlarm: boolean;
  readonly version: string;
  /** The last entry that the member has applied. */
  readonly applied: { readonly index: number; readonly term: number };
}

export interface LiveKeys {
  /** etcd 3.7 leaves out the leases. */
  readonly keys: KeyList;
  /** By key: the revision of its page. Pages are read at the current revision, which no compaction takes away. */
  readonly seenAt: Column;
  readonly lowestRevision: number;
  readonly highestRevision: number;
  /** Undefined if the member refuses its status, or if another member took over meanwhile. */
  readonly brackets: { readonly first: Bracket; readonly last: Bracket } | undefined;
  /** True if authentication was seen to be off between the brackets. */
  readonly isAuthOff: boolean;
  /** The keys that were written last and first, with their values. */
  readonly samples: ReadonlyMap<number, KeyValue>;
}

/** All other errors of a status are alarms. */
const noLeader = 'etcdserver: no leader';
const everyKey = Uint8Array.of(0);
/** etcd walks over the rest of the range for each page, so the pages of a large keyspace are larger. */
const pageKeys = { least: 2_000, most: 10_000, share: 1 / 50 };
const spareKeys = 4096;
/** The count comes from the server, so it must not decide about gigabytes. */
const reservedKeysMax = 16_000_000;
const sampleCounts = { newest: 24, oldest: 8 };

export async function readLiveKeys(
  cluster: Cluster,
  names: Names,
  asksAuth: boolean,
  signal: AbortSignal | undefined,
): Promise<LiveKeys> {
  const first = await readBracket(cluster);
  const revisions: number[] = [];
  const members = new Set([first.memberId]);
  const ids: number[] = [];
  let limit = pageKeys.least;
  const readPage = (key: Uint8Array) =>
    readRange(cluster, { key, rangeEnd: everyKey, limit, keysOnly: true });
  const firstPage = readPage(everyKey);
  // Tables that grow leave copies behind, which take as much memory again.
  const capacity = Math.max(names.keys.count, Math.min((await firstPage).count, reservedKeysMax)) + spareKeys;
  names.keys.reserve(capacity);
  const keys = new KeyList(capacity);
  const seenAt = new NumberColumn(capacity);
  for (let page: Promise<RangeResponse> | undefined = firstPage; page !== undefined;) {
    const { header, kvs, more, count }: RangeResponse = await page;
    signal?.throwIfAborted();
    const last = kvs.at(-1);
    limit = Math.min(pageKeys.most, Math.max(limit, Math.floor(count * pageKeys.share)));
    // etcd makes the next page while this one is indexed.
    page = more && last !== undefined ? readPage(Buffer.concat([last.key, everyKey])) : undefined;
    revisions.push(header?.revision ?? 0);
    members.add(header?.memberId);
    for (const kv of kvs) {
      const id = names.keys.idOf(kv.key);
      ids.push(id);
      keys.set(id, kv, names.leases.idOf(kv.lease));
      seenAt.set(id, header?.revision ?? 0);
    }
    keepSamples(ids, keys);
  }
  const samples = await readSamples(cluster, names, keys, ids);
  const isAuthOff = asksAuth && (await cluster.isAuthOff());
  const last = await readBracket(cluster);
  const isOneMember = members.add(last.memberId).size === 1;
  return {
    keys,
    seenAt,
    lowestRevision: Math.min(...revisions),
    highestRevision: Math.max(...revisions),
    brackets:
      isOneMember && first.bracket && last.bracket ? { first: first.bracket, last: last.bracket } : undefined,
    isAuthOff,
    samples,
  };
}

/** A status does not read its revision and its indexes atomically, so the revision is read between two status calls. */
export async function readBracket(cluster: Cluster): Promise<{
  readonly memberId: bigint | undefined;
  readonly revision: number;
  readonly bracket: Bracket | undefined;
}> {
  const readStatus = (): Promise<StatusResponse | undefined> => cluster.readStatus().catch(() => undefined);
  const before = await readStatus();
  const { header } = await readRange(cluster, { key: everyKey, countOnly: true });
  const after = before && (await readStatus());
  if (
    header === undefined ||
    before?.header?.memberId !== header.memberId ||
    after?.header?.memberId !== header.memberId
  ) {
    return { memberId: header?.memberId, revision: header?.revision ?? 0, bracket: undefined };
  }
  const bracket = {
    revision: header.revision,
    fromIndex: before.raftAppliedIndex,
    toIndex: Math.max(after.raftIndex, after.raftAppliedIndex),
    hasAlarm: after.errors.some((error) => error !== noLeader),
    version: after.version,
    applied: { index: after.raftAppliedIndex, term: after.raftTerm },
  };
  return {
    memberId: header.memberId,
    revision: header.revision,
    bracket: bracket.fromIndex > 0 ? bracket : undefined,
  };
}

/** Leaves only the keys that were written first and last, in that order. */
function keepSamples(ids: number[], { mod }: KeyList): void {
  ids.sort((one, other) => mod.get(one) - mod.get(other));
  ids.splice(sampleCounts.oldest, ids.length - sampleCounts.oldest - sampleCounts.newest);
}

async function readSamples(
  cluster: Cluster,
  names: Names,
  { mod }: KeyList,
  ids: readonly number[],
): Promise<Map<number, KeyValue>> {
  const samples = new Map<number, KeyValue>();
  const chosen = new Set([...ids.slice(-sampleCounts.newest), ...ids.slice(0, sampleCounts.oldest)]);
  await Promise.all(
    [...chosen].map(async (id) => {
      const [kv] = (await readRange(cluster, { key: toBytes(names.keys.at(id)) })).kvs;
      if (kv?.modRevision === mod.get(id)) {
        samples.set(id, kv);
      }
    }),
  );
  return samples;
}

export async function readRange(
  { id, readLive }: Cluster,
  request: Partial<RangeRequest>,
): Promise<RangeResponse> {
  const response = await readLive({ ...request, serializable: true });
  const liveId = response.header?.clusterId ?? id;
  if (liveId !== id) {
    throw new ExpectedError(
      `the WAL belongs to cluster ${id.toString(16)}, and the endpoint to cluster ${liveId.toString(16)}: run this on a host of that cluster`,
    );
  }
  return response;
}
