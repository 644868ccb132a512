import { ExpectedError } from '../../shared/expected-error.js';

/** The snapshot cannot be restored, or not to this place. */
export class RestoreError extends ExpectedError {
  override readonly name = 'RestoreError';
}
