import { AuthError } from '../../storage/auth/errors.js';
import { LeaseExistsError, LeaseNotFoundError, LeaseTtlTooLargeError } from '../../storage/lease/errors.js';
import { CompactedError, FutureRevisionError } from '../../storage/mvcc/errors.js';
import { RequestError } from '../errors.js';

const failures = [
  RequestError,
  AuthError,
  CompactedError,
  FutureRevisionError,
  LeaseExistsError,
  LeaseNotFoundError,
  LeaseTtlTooLargeError,
];

/**
 * Returns whether an error is the response to one request. Any other error means that the member itself is
 * broken.
 */
export function isRequestFailure(error: unknown): boolean {
  return failures.some((failure) => error instanceof failure);
}
