import { ExpectedError } from '../../../node-core/ports/expected-error.js';

/** A snapshot file cannot be read or written, or is damaged. `message` is one sentence. */
export class ArchiveError extends ExpectedError {
  override readonly name = 'ArchiveError';
}

/** A compressed file cannot be unpacked, because it is damaged. */
export class DamagedPackingError extends ArchiveError {
  constructor(path: string, reason: string) {
    super(`${path} is damaged and cannot be unpacked: ${reason}; use another copy.`);
  }
}
