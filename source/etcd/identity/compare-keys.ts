/** Compares all keys of two snapshots, because after a compaction a single key may be the only trace of a fork. */

import type { VisitEntry } from '../../../node-core/formats/bbolt/page.js';
import type { ReadAt } from '../../../node-core/formats/bbolt/read-at.js';
import { type Database, openDatabase } from '../../../node-core/formats/bbolt/reader.js';
import { crc32c } from '../../../node-core/formats/checksum/crc32c.js';
import { decodeCompactRevision, metaKeys } from '../../../node-core/formats/schema/meta.js';
import { decodeRevisionKey } from '../../../node-core/formats/schema/revision-key.js';
import { KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import { findConflict, type SampledPut, samplePut } from './history-sample.js';

/** Counts of the later snapshot's puts to keys that existed at the revision of the earlier snapshot. */
export interface KeyComparison {
  /** The earlier snapshot has the same put. */
  readonly shared: number;
  /** The put cannot follow from the earlier snapshot. */
  readonly conflicting: number;
}

/** Limits the memory. More keys are compared in several passes. */
const passKeysMax = 250_000;

/** @throws CorruptDatabaseError, other errors for records that are not etcd's, and the reason of the signal */
export async function compareKeys(
  earlier: { readonly database: ReadAt; readonly revision: number },
  later: { readonly database: ReadAt; readonly keys: number },
  signal: AbortSignal,
): Promise<KeyComparison> {
  const { revision } = earlier;
  const before = await openDatabase(earlier.database, 'scan');
  const after = await openDatabase(later.database, 'scan');
  const meta = await after.findBucket('meta');
  const compacted = decodeCompactRevision(await meta?.get(metaKeys.finishedCompaction)) ?? 1;
  const passes = Math.ceil(later.keys / passKeysMax);
  const counts = { shared: 0, conflicting: 0 };
  for (let pass = 0; pass < passes; pass += 1) {
    const scan = { signal, includes: (key: Uint8Array) => passes === 1 || crc32c(key) % passes === pass };
    const living = new Map<ByteString, SampledPut>();
    await visitChanges(before, scan, (change, isDeletion) => {
      if (isDeletion) {
        living.delete(fromBytes(change.key));
      } else {
        const put = samplePut(change, revision);
        living.set(put.key, put);
      }
    });
    await visitChanges(after, scan, (change, isDeletion) => {
      // A put that has survived a compaction was still current then.
      const validUntil = Math.max(change.modRevision, compacted);
      if (isDeletion || change.createRevision > revision || validUntil < revision) {
        return;
      }
      const put = samplePut(change, validUntil);
      const old = living.get(put.key);
      if (old === undefined || findConflict(old, put) !== undefined) {
        counts.conflicting += 1;
      } else if (old.modRevision === put.modRevision) {
        counts.shared += 1;
      }
    });
  }
  return counts;
}

async function visitChanges(
  database: Database,
  { signal, includes }: { readonly signal: AbortSignal; includes(key: Uint8Array): boolean },
  visit: (change: KeyValue, isDeletion: boolean) => void,
): Promise<void> {
  const visitEntry: VisitEntry = (bytes, start, valueStart, end) => {
    const change = KeyValue.decode(bytes.subarray(valueStart, end));
    // A restore with `--bump-revision` writes a change without a key.
    if (end > valueStart && includes(change.key)) {
      visit(change, decodeRevisionKey(bytes, start, valueStart).tombstone);
    }
  };
  await (await database.findBucket('key'))?.visitEntries(visitEntry, () => signal.throwIfAborted());
}
