import { ExpectedError } from '../../shared/expected-error.js';

/** A file or data directory cannot be shown. The message is a sentence for the operator. */
export class OfflineError extends ExpectedError {
  override readonly name = 'OfflineError';
}
