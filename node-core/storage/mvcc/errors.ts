import { ExpectedError } from '../../shared/expected-error.js';

/** The requested revision was compacted. */
export class CompactedError extends ExpectedError {
  override readonly name = 'CompactedError';
  readonly revision: number;
  readonly compactRevision: number;

  constructor(revision: number, compactRevision: number) {
    super(`Revision ${revision} is not available: the history up to ${compactRevision} was compacted.`);
    this.revision = revision;
    this.compactRevision = compactRevision;
  }
}

/** The requested revision does not exist yet. */
export class FutureRevisionError extends ExpectedError {
  override readonly name = 'FutureRevisionError';
  readonly revision: number;
  readonly currentRevision: number;

  constructor(revision: number, currentRevision: number) {
    super(`Revision ${revision} does not exist yet: the store is at ${currentRevision}.`);
    this.revision = revision;
    this.currentRevision = currentRevision;
  }
}

/** The index and the database disagree. The database was damaged, or another program changed it. */
export class DamagedStoreError extends ExpectedError {
  override readonly name = 'DamagedStoreError';
}

/** Closing the store interrupted background work. The next start resumes it. */
export class StoreClosedError extends Error {
  override readonly name = 'StoreClosedError';
}
