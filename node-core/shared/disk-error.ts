import { errorMessage } from './error-message.js';
import { ExpectedError } from './expected-error.js';

/** Returns the system's error code, such as `ENOSPC`, or undefined for other errors. */
export function errorCode(error: unknown): string | undefined {
  return error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : undefined;
}

/**
 * A sync has failed. The kernel now treats the pages as written, even if they never reached the medium, so
 * another sync does not help.
 */
export class SyncFailedError extends ExpectedError {
  override readonly name = 'SyncFailedError';

  constructor(cause: unknown) {
    super(errorMessage(cause), { cause });
  }
}

/** Converts an error of a sync to a SyncFailedError. */
export async function rethrowSyncFailure(sync: Promise<void>): Promise<void> {
  try {
    await sync;
  } catch (error) {
    throw new SyncFailedError(error);
  }
}
