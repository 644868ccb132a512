import type { BucketName } from '../../formats/schema/buckets.js';
import { errorMessage } from '../../shared/error-message.js';
import { ExpectedError } from '../../shared/expected-error.js';

/** The file format cannot hold a key of this length. */
export class KeyTooLongError extends ExpectedError {
  override readonly name = 'KeyTooLongError';

  constructor(bucket: BucketName, length: number, longest: number) {
    super(`A key of ${length} bytes does not fit into bucket ${bucket}: the limit is ${longest} bytes.`);
  }
}

/** The disk refused a write. The data is still in memory and in the write-ahead log. */
export class BackendWriteError extends ExpectedError {
  override readonly name = 'BackendWriteError';

  constructor(path: string, cause: unknown) {
    const reason = errorMessage(cause);
    super(`Cannot write the database ${path}: ${reason}. Check the disk's space and health.`, { cause });
  }
}

/** A bucket does not have the number of entries that its root states. */
export class BackendDamagedError extends ExpectedError {
  override readonly name = 'BackendDamagedError';

  constructor(bucket: BucketName, found: number, stated: number) {
    super(
      `the database in member/backend is damaged, because bucket ${bucket} has ${found} entries instead of ${stated}`,
      { advice: "use another member's data, or a backup" },
    );
  }
}

/** A backend or a snapshot was used after its `close`. */
export class BackendClosedError extends Error {
  override readonly name = 'BackendClosedError';

  constructor(path: string) {
    super(`The database ${path} is closed.`);
  }
}
