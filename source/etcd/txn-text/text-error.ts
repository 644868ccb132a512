import { ExpectedError } from '../../../node-core/shared/expected-error.js';

/** The text of a request is wrong. The message is etcdctl's. */
export class RequestTextError extends ExpectedError {
  override readonly name = 'RequestTextError';
  /** etcdctl's exit code: 3 for wrong input, 4 for a wrong value of a flag, 128 for wrong arguments. */
  readonly exitCode: 3 | 4 | 128;

  constructor(message: string, exitCode: 3 | 4 | 128 = 3) {
    super(message);
    this.exitCode = exitCode;
  }
}
