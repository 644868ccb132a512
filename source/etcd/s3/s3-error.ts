import { ExpectedError } from '../../../node-core/shared/expected-error.js';

/** A request to S3 failed, or could not be made. `message` is one sentence, without credentials. */
export class S3Error extends ExpectedError {
  override readonly name = 'S3Error';
  /** S3's code, such as `AccessDenied` or `NoSuchBucket`. Empty if the server gave none. */
  readonly code: string;
  /** The HTTP status. Undefined if no response came. */
  readonly status: number | undefined;
  /** The cause of a failed request, without the object's URL. */
  readonly reason: string;

  constructor(message: string, code = '', status?: number, reason = message) {
    super(message);
    this.code = code;
    this.status = status;
    this.reason = reason;
  }
}
