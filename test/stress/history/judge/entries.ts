/** The judge's own reading of a log. It shares only the codecs with the code that it judges. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { InternalRaftRequest, RequestOp } from '../../../../proto/generated/etcdserverpb.js';
import { Entry, EntryType } from '../../../../proto/generated/raftpb.js';
import { Record } from '../../../../proto/generated/walpb.js';
import { listSegments, readLogRecords } from '../../../support/etcd/damage/log-layout.js';
import { type TrueChange, type Truth, textOf } from '../truth.js';

export interface SeenEntry {
  readonly index: number;
  readonly term: number;
  readonly user: string;
  readonly isLeaseEnd: boolean;
  /** The operations of all branches. */
  readonly operations: readonly RequestOp[];
}

export const logDirectoryOf = (dataDirectory: string): string => join(dataDirectory, 'member', 'wal');

/** Reads the newest entries that follow each other without a gap. */
export function readEntries(directory: string): readonly SeenEntry[] {
  const entries: SeenEntry[] = [];
  for (const path of listSegments(directory)) {
    const segment = readFileSync(path);
    for (const { start, end, index } of readLogRecords(segment)) {
      if (index !== undefined) {
        const at = index - (entries[0]?.index ?? index);
        entries.length = at > entries.length ? 0 : Math.max(0, at);
        entries.push(describe(Entry.decode(Record.decode(segment.subarray(start + 8, end)).data)));
      }
    }
  }
  return entries;
}

function describe({ index, term, type, data }: Entry): SeenEntry {
  const request = type === EntryType.EntryNormal ? decodeRequest(data) : undefined;
  const { put, deleteRange, txn, header, leaseRevoke } = request ?? {};
  const whole = RequestOp.create({ requestPut: put, requestDeleteRange: deleteRange, requestTxn: txn });
  const user = header?.username ?? '';
  return { index, term, user, isLeaseEnd: leaseRevoke !== undefined, operations: flatten(whole) };
}

/** Returns undefined for a request of etcd's version 2. */
function decodeRequest(data: Uint8Array): InternalRaftRequest | undefined {
  try {
    return InternalRaftRequest.decode(data);
  } catch {
    return undefined;
  }
}

function flatten(operation: RequestOp): readonly RequestOp[] {
  const { requestTxn } = operation;
  return requestTxn === undefined
    ? [operation]
    : [...requestTxn.success, ...requestTxn.failure].flatMap(flatten);
}

/** The part of the truth that a log can give. */
export interface Knowable {
  /** The first revision that is certainly in the log. */
  readonly fromRevision: number;
  has(change: TrueChange): boolean;
}

/** Larger values are fillers. */
const comparedBytesMax = 100_000;

/**
 * The log gives each put since its first entry, and each deletion of a key that one of its entries names. The first
 * put whose bytes occur once in the log and once in the truth shows the revision at which the log begins.
 */
export function findKnowable(entries: readonly SeenEntry[], truth: Truth, firstIndex = 0): Knowable {
  const nameOf = (put: { key: Uint8Array; value: Uint8Array }) => `${textOf(put.key)}\n${textOf(put.value)}`;
  const logged = entries.flatMap(({ index, operations }) =>
    operations.flatMap(({ requestPut: put }) =>
      put && put.value.length < comparedBytesMax ? [{ index, put }] : [],
    ),
  );
  const truePuts = Map.groupBy(
    truth.changes.filter(({ isDeletion }) => !isDeletion),
    ({ kv }) => nameOf(kv),
  );
  const first = [...Map.groupBy(logged, ({ put }) => nameOf(put))].find(
    ([name, same]) =>
      same.length === 1 && (same[0]?.index ?? 0) >= firstIndex && truePuts.get(name)?.length === 1,
  );
  const fromRevision = truePuts.get(first?.[0] ?? '')?.[0]?.kv.modRevision ?? truth.revision + 1;
  const deletedByName = new Set(
    entries
      .flatMap(({ index, operations }) => (index >= firstIndex ? operations : []))
      .flatMap(({ requestDeleteRange: range }) => (range?.rangeEnd.length === 0 ? [textOf(range.key)] : [])),
  );
  const isNamed = ({ kv, previous }: TrueChange) =>
    (previous?.modRevision ?? 0) >= fromRevision || deletedByName.has(textOf(kv.key));
  return {
    fromRevision,
    has: (change) => change.kv.modRevision >= fromRevision && (!change.isDeletion || isNamed(change)),
  };
}
