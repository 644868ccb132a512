/** Rebuilds the store's memory when a member starts. */

import type { Backend } from '../backend/types.js';
import { LeaseNotFoundError } from '../lease/errors.js';
import type { Lessor } from '../lease/types.js';
import { decodeCompactRevision, metaKeys } from '../schema/meta.js';
import { decodeRevisionKey } from '../schema/revision-key.js';
import { ChangeTable } from './change-table.js';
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
export function readChanges(backend: Backend): ChangeTable {
  const changes = new ChangeTable();
  backend.scan('key', (key, value) => {
    const at = decodeRevisionKey(key.bytes, key.start, key.end);
    changes.add(at, value.bytes, value.start, value.end);
  });
  return changes;
}

/** Builds the index from the changes of the backend, and attaches the keys to their leases. */
export function restoreStore(backend: Backend, lessor: Lessor, changes: ChangeTable): RestoredStore {
  const index = new KeyIndex();
  changes.forEachKey((bytes, start, end, record, lease) => {
    index.append(bytes, start, end, record);
    if (lease !== 0n) {
      attachLease(lessor, lease, bytes.slice(start, end));
    }
  });
  const finished = decodeCompactRevision(backend.get('meta', metaKeys.finishedCompaction)) ?? -1;
  const scheduled = decodeCompactRevision(backend.get('meta', metaKeys.scheduledCompaction)) ?? -1;
  return {
    index,
    // The newest revisions may be missing on disk, because a compaction removes deletions before its
    // revision.
    revision: Math.max(firstRevision, changes.newestRevision, finished, scheduled),
    compactRevision: Math.max(finished, scheduled),
    unfinishedCompaction: scheduled > finished ? scheduled : undefined,
  };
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
