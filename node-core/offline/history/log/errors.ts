import { ExpectedError } from '../../../shared/expected-error.js';

/** Entries that were scanned are gone. The WAL must be opened again. */
export class LogChangedError extends ExpectedError {
  override readonly name = 'LogChangedError';

  constructor(path: string) {
    super(`${path} was removed or replaced while it was read: try again`);
  }
}
