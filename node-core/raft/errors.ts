/** The log no longer holds the entry; a snapshot replaces it. */
export class CompactedError extends Error {
  override readonly name = 'CompactedError';

  constructor(index: number, firstIndex: number) {
    super(`entry ${index} was compacted: the log starts at ${firstIndex}`);
  }
}

/** The index lies after the end of the log, or there is no snapshot yet. */
export class UnavailableError extends Error {
  override readonly name = 'UnavailableError';
}

/** The snapshot is not newer than the current snapshot. */
export class SnapshotOutOfDateError extends Error {
  override readonly name = 'SnapshotOutOfDateError';

  constructor(index: number, current: number) {
    super(`snapshot at ${index} is not newer than the one at ${current}`);
  }
}

/** The current configuration does not allow the change. */
export class ConfChangeError extends Error {
  override readonly name = 'ConfChangeError';
}
