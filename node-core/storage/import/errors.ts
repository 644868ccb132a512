import { ExpectedError } from '../../shared/expected-error.js';

/** A data directory of etcd that this server must not use. */
export class ImportError extends ExpectedError {
  override readonly name = 'ImportError';
}
