/** Rebuilds the store's memory when a member starts. */

import { decodeCompactRevision, metaKeys } from '../../formats/schema/meta.js';
import { decodeRevisionKey } from '../../formats/schema/revision-key.js';
import type { Backend } from '../backend/types.js';
import { LeaseNotFoundError } from '../lease/errors.js';
import type { Lessor } from '../lease/types.js';
import { ChangeTable, type PackedIndex } from './change-table.js';
import type { PackedChunk } from './chunk-packer.js';
import { KeyIndex } from './key-index.js';

/** Revision of a new store. */
const firstRevision = 1;

export interface RestoredStore {
  readonly index: KeyIndex;
  readonly revision: number;
  /** −1 when nothing was compacted. */
  readonly compactRevision: number;
  /** Revision of a compaction that was interrupted. Its old revisions may still be on disk. */
  readonly unfinishedCompaction: number | undefined;
}

/** Reads all changes that a backend has. @throws DamagedStoreError, MalformedRevisionKeyError */
export function readChanges(backend: Backend, { isShared = false } = {}): ChangeTable {
  const changes = new ChangeTable(isShared);
  backend.scan('key', (key, value) => {
    const at = decodeRevisionKey(key.bytes, key.start, key.end);
    changes.add(at, value.bytes, value.start, value.end);
  });
  return changes;
}

/** Takes the index of the backend's changes, and attaches the keys to their leases. */
export function restoreStore(
  backend: Backend,
  lessor: Lessor,
  { chunks, newestRevision }: PackedIndex,
): RestoredStore {
  for (const chunk of chunks) {
    attachLeases(lessor, chunk);
  }
  const finished = decodeCompactRevision(backend.get('meta', metaKeys.finishedCompaction)) ?? -1;
  const scheduled = decodeCompactRevision(backend.get('meta', metaKeys.scheduledCompaction)) ?? -1;
  return {
    index: new KeyIndex(chunks),
    // The newest revisions may be missing on disk, because a compaction removes deletions before its
    // revision.
    revision: Math.max(firstRevision, newestRevision, finished, scheduled),
    compactRevision: Math.max(finished, scheduled),
    unfinishedCompaction: scheduled > finished ? scheduled : undefined,
  };
}

function attachLeases(lessor: Lessor, { keys, ends, leases }: PackedChunk): void {
  const bytes = Buffer.from(keys);
  leases?.forEach((lease, place) => {
    if (lease !== 0n) {
      attachLease(lessor, lease, bytes.subarray(ends[place - 1] ?? 0, ends[place]));
    }
  });
}

/**
 * A missing lease is no error: it was revoked, and a compaction has removed the deletion of its keys.
 */
function attachLease(lessor: Lessor, lease: bigint, key: Uint8Array): void {
  try {
    lessor.attach(lease, key);
  } catch (error) {
    if (!(error instanceof LeaseNotFoundError)) {
      throw error;
    }
  }
}
