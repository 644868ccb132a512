import { errorCode } from '../../shared/disk-error.js';
import { errorMessage } from '../../shared/error-message.js';
import { ExpectedError } from '../../shared/expected-error.js';

/** The WAL has records that no writer wrote. A torn end, which a power cut leaves, is not an error. */
export class WalCorruptError extends ExpectedError {
  override readonly name = 'WalCorruptError';
  readonly file: string;
  /** Byte offset in the file where the damage was found. */
  readonly offset: number;
  readonly damage: string;

  constructor(file: string, offset: number, damage: string) {
    super(
      `write-ahead log ${file} is damaged at offset ${offset}: ${damage}; ` +
        'keep a copy of the data directory, then replace this member from its cluster or restore a snapshot',
    );
    this.file = file;
    this.offset = offset;
    this.damage = damage;
  }
}

export class WalNotFoundError extends ExpectedError {
  override readonly name = 'WalNotFoundError';

  constructor(directory: string) {
    super(
      `no write-ahead log in ${directory}: check the data directory, or let a new member create one there`,
    );
  }
}

export class WalExistsError extends ExpectedError {
  override readonly name = 'WalExistsError';

  constructor(directory: string) {
    super(`there is already a write-ahead log in ${directory}: open it, or choose an empty data directory`);
  }
}

/** The WAL begins after the state that it should continue. */
export class WalSnapshotMissingError extends ExpectedError {
  override readonly name = 'WalSnapshotMissingError';

  constructor(directory: string, index: number, oldestIndex: number | undefined) {
    const holds = oldestIndex === undefined ? 'it holds none' : `its oldest is at ${oldestIndex}`;
    super(
      `the write-ahead log in ${directory} has no snapshot record at or before index ${index} (${holds}): ` +
        'the log and the database come from different data directories; replace this member or restore a snapshot',
    );
  }
}

/** The disk refused a save. The WAL holds nothing of it and can still be used. */
export class WalWriteError extends ExpectedError {
  override readonly name = 'WalWriteError';
  readonly code: string | undefined;

  constructor(file: string, offset: number, cause: unknown) {
    super(
      `write-ahead log ${file} cannot be written at offset ${offset} (${errorMessage(cause)}): ${adviceFor(cause)}`,
      { cause },
    );
    this.code = errorCode(cause);
  }
}

/**
 * A sync failed. The content of the disk is unknown, and a second sync would not reveal it, so the WAL
 * accepts no more writes until it is opened again.
 */
export class WalBrokenError extends ExpectedError {
  override readonly name = 'WalBrokenError';
  readonly code: string | undefined;

  constructor(file: string, cause: unknown) {
    super(
      `write-ahead log ${file} cannot be trusted after a disk error (${errorMessage(cause)}): ` +
        'check the disk, then start this member again',
      { cause },
    );
    this.code = errorCode(cause);
  }
}

/** The caller skipped an index. This is a bug in this program, not a fault in the data. */
export class WalGapError extends Error {
  override readonly name = 'WalGapError';

  constructor(lastIndex: number, index: number) {
    super(`log entry ${index} cannot follow entry ${lastIndex}`);
  }
}

export class WalClosedError extends Error {
  override readonly name = 'WalClosedError';

  constructor(directory: string) {
    super(`the write-ahead log in ${directory} is closed`);
  }
}

function adviceFor(cause: unknown): string {
  const code = errorCode(cause);
  return code === 'ENOSPC' || code === 'EDQUOT' ? 'free space on that disk' : 'check that disk';
}
