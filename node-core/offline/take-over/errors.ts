import { ExpectedError } from '../../shared/expected-error.js';

/** The data of an etcd cannot be taken over, or nobody has asked for it. The message is for the operator. */
export class TakeOverError extends ExpectedError {
  override readonly name = 'TakeOverError';
}
