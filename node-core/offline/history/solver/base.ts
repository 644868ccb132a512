/** A complete state of the cluster after a known entry: its beginning, or a backup. */

import type { SyncDatabase } from '../../../formats/bbolt/sync-reader.js';
import { decodeLease } from '../../../formats/schema/lease-record.js';
import { decodeCompactRevision, metaKeys } from '../../../formats/schema/meta.js';
import { decodeRevisionKey } from '../../../formats/schema/revision-key.js';
import { decodeHead } from '../../../storage/mvcc/key-value-decoding.js';
import { FileBackend } from '../../open/file-backend.js';
import type { Names } from '../../salvage/names.js';
import { IntColumn, NumberColumn } from './column.js';
import { KeyList } from './key-list.js';

export interface Base {
  /** The last entry that it has. */
  readonly index: number;
  readonly revision: number;
  /** -1 before the first compaction. */
  readonly compactRevision: number;
  readonly keys: KeyList;
  readonly leases: ReadonlySet<number>;
  /** Undefined for the beginning. */
  readonly database: SyncDatabase | undefined;
}

/** @throws CorruptDatabaseError and others for a damaged file */
export function readBase(database: SyncDatabase | undefined, names: Names, index: number): Base {
  const backend = new FileBackend({ database });
  const compactRevision = Math.max(
    decodeCompactRevision(backend.get('meta', metaKeys.finishedCompaction)) ?? -1,
    decodeCompactRevision(backend.get('meta', metaKeys.scheduledCompaction)) ?? -1,
  );
  const keys = new KeyList();
  const newestMain = new NumberColumn();
  const newestSub = new IntColumn();
  let revision = Math.max(1, compactRevision);
  backend.scan('key', (at, value) => {
    const { main, sub, tombstone } = decodeRevisionKey(at.bytes, at.start, at.end);
    const head = decodeHead(value.bytes, value.start, value.end);
    const key = names.keys.idOf(value.bytes, head.keyStart, head.keyEnd);
    revision = Math.max(revision, main);
    if ((main - newestMain.get(key) || sub - newestSub.get(key)) > 0) {
      newestMain.set(key, main);
      newestSub.set(key, sub);
      keys.set(key, { ...head, modRevision: tombstone ? 0 : main }, names.leases.idOf(head.lease));
    }
  });
  const leases = [...backend.range('lease', {})].map(({ value }) => names.leases.idOf(decodeLease(value).id));
  return { index, revision, compactRevision, keys, leases: new Set(leases), database };
}
