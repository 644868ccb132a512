/** The hashes by which members compare their keys. */

import { crc32c } from '../../formats/checksum/crc32c.js';
import { fromBytes } from '../../formats/schema/byte-string.js';
import { decodeRevisionKey, encodeRevisionKey } from '../../formats/schema/revision-key.js';
import { pause } from '../../ports/pause.js';
import { runToEnd } from '../../ports/turns.js';
import type { BackendEntry, BackendReader } from '../backend/types.js';
import type { BackgroundScope } from './background-scope.js';
import { StoreClosedError } from './errors.js';
import type { KeyIndex } from './key-index.js';
import { decodeKeyValue } from './key-value-decoding.js';

/** Bytes to hash between two pauses. They take about a millisecond. */
const sliceBytes = 512 * 1024;
const costPerEntryBytes = 1024;

/**
 * Computes etcd's HashKV: a CRC-32C over the bucket's name, then over key and value of every change up to
 * `revision`. No compaction may run meanwhile.
 * Up to the compacted revision it includes only the changes that a compaction at `revision` would keep, even
 * if the disk still holds others. It always leaves out a deletion at the compacted revision itself, because
 * etcd before 3.4.34 and 3.5.16 removed such deletions.
 */
export async function hashKeyBucket(
  scope: BackgroundScope,
  revision: number,
  compactRevision: number,
): Promise<number> {
  const anyKept = isAnyAlive(scope.index, revision);
  return hashSnapshot(scope, { index: scope.index, revision, compactRevision, anyKept });
}

/**
 * Returns whether equal members have the same hash at `revision`. As in etcd, HashKV can differ from the hash that a
 * compaction there stores, if no key lives and the compaction keeps a deletion.
 */
export function isHashComparable(index: KeyIndex, revision: number): boolean {
  return isAnyAlive(index, revision) || !index.isAnyDeletedAt(revision);
}

/**
 * Computes the HashKV that a compaction at `revision` stores. Call it before the compaction removes anything.
 * @param compactRevision revision of the previous compaction
 */
export async function hashForCompaction(
  scope: BackgroundScope,
  revision: number,
  compactRevision: number,
): Promise<{ readonly hash: number; readonly isComparable: boolean }> {
  const { index } = scope;
  const isAlive = isAnyAlive(index, revision);
  const anyKept = isAlive || index.isAnyDeletedAt(revision);
  const hash = await hashSnapshot(scope, { index, revision, compactRevision, anyKept });
  return { hash, isComparable: isAlive || !anyKept };
}

async function hashSnapshot(scope: BackgroundScope, selection: Selection): Promise<number> {
  const snapshot = await scope.backend.snapshot();
  try {
    return await hashEntries(scope, snapshot, selection);
  } finally {
    snapshot.close();
  }
}

interface Selection {
  readonly index: KeyIndex;
  readonly revision: number;
  readonly compactRevision: number;
  /** True if a compaction at `revision` would keep any change. If not, etcd hashes all changes. */
  readonly anyKept: boolean;
}

async function hashEntries(
  scope: BackgroundScope,
  reader: BackendReader,
  selection: Selection,
): Promise<number> {
  let hash = crc32c(Buffer.from('key'));
  if (selection.revision < 0) {
    return hash;
  }
  let sliceLeft = sliceBytes;
  for (const entry of reader.range('key', { end: encodeRevisionKey(selection.revision + 1, 0, false) })) {
    if (isHashed(selection, entry)) {
      hash = crc32c(entry.value, crc32c(entry.key, hash));
    }
    sliceLeft -= costPerEntryBytes + entry.value.length;
    if (sliceLeft <= 0) {
      sliceLeft = sliceBytes;
      await pause(scope.clock, 0);
      if (scope.isClosed()) {
        throw new StoreClosedError('The store was closed while its keys were hashed.');
      }
    }
  }
  return hash;
}

function isHashed(selection: Selection, entry: BackendEntry): boolean {
  const { main, sub, tombstone } = decodeRevisionKey(entry.key);
  const { index, revision, compactRevision, anyKept } = selection;
  if (main > compactRevision) {
    return true;
  }
  if (tombstone && main === compactRevision) {
    return false;
  }
  if (!anyKept) {
    return true;
  }
  const kept = index.find(fromBytes(decodeKeyValue(entry.value).key))?.findPutAt(revision);
  return kept?.main === main && kept.sub === sub;
}

const everything = { start: fromBytes(new Uint8Array(0)), end: undefined, single: false };

function isAnyAlive(index: KeyIndex, revision: number): boolean {
  return runToEnd(index.count(everything, revision)) > 0;
}
