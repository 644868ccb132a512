import { ExpectedError } from '../../../node-core/shared/expected-error.js';

/** A snapshot file cannot be read or written, or is damaged. `message` is one sentence. */
export class ArchiveError extends ExpectedError {
  override readonly name = 'ArchiveError';
}

/** The file itself is damaged, so that no other attempt can read it. */
export class DamagedFileError extends ArchiveError {}

/** A backup is encrypted, and no private key is given. */
export class EncryptedError extends ArchiveError {
  constructor(name: string, advice = 'name the file with its private key in --identity FILE') {
    super(`${name} is encrypted with age: ${advice}.`);
  }
}

/** A compressed file cannot be unpacked, because it is damaged. */
export class DamagedPackingError extends DamagedFileError {
  constructor(path: string, reason: string) {
    super(`${path} is damaged and cannot be unpacked: ${reason}`, { advice: 'use another copy.' });
  }
}

/** The file has another format that is known, so it is not damaged. */
export class ForeignFormatError extends ArchiveError {}

/** The file has no known format. No attempt can restore it, whether it ever was a database or not. */
export class NoDatabaseError extends DamagedFileError {}
