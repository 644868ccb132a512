/** The judge's own reading of a log. It shares only the codecs with the code that it judges. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Compare, InternalRaftRequest, RequestOp } from '../../../../proto/generated/etcdserverpb.js';
import { Entry, EntryType } from '../../../../proto/generated/raftpb.js';
import { Record } from '../../../../proto/generated/walpb.js';
import { listSegments, readLogRecords } from '../../../support/etcd/damage/log-layout.js';

export interface SeenEntry {
  readonly index: number;
  readonly term: number;
  readonly user: string;
  /** The ids of leases. */
  readonly granted: bigint | undefined;
  readonly revoked: bigint | undefined;
  readonly compares: readonly Compare[];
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
  const { put, deleteRange, txn, header, leaseGrant, leaseRevoke } = request ?? {};
  const whole = RequestOp.create({ requestPut: put, requestDeleteRange: deleteRange, requestTxn: txn });
  const user = header?.username ?? '';
  return {
    index,
    term,
    user,
    granted: leaseGrant?.id,
    revoked: leaseRevoke?.id,
    compares: txn?.compare ?? [],
    operations: flatten(whole),
  };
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
