import { ExpectedError } from '../../../node-core/shared/expected-error.js';

/** The text of a request is wrong. The message is etcdctl's. */
export class RequestTextError extends ExpectedError {
  override readonly name = 'RequestTextError';
  /** etcdctl's exit code: 3 for wrong input, 4 for a wrong value of a flag, 128 for wrong arguments. */
  readonly exitCode: 3 | 4 | 128;
  /** The wrong line of a transaction, counted from 1. */
  readonly lineNumber: number | undefined;

  constructor(message: string, exitCode: 3 | 4 | 128 = 3, lineNumber?: number) {
    super(message);
    this.exitCode = exitCode;
    this.lineNumber = lineNumber;
  }
}
