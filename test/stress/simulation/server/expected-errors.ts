import { RequestError } from '../../../../node-core/server/errors.js';
import { AuthError } from '../../../../node-core/storage/auth/errors.js';
import { LeaseNotFoundError } from '../../../../node-core/storage/lease/errors.js';
import {
  CompactedError,
  FutureRevisionError,
  StoreClosedError,
} from '../../../../node-core/storage/mvcc/errors.js';

/** Accepts the errors that the server has for clients. @throws any other error, which is a fault of the server */
export function requireExpected(error: unknown): void {
  const isExpected = [
    RequestError,
    AuthError,
    CompactedError,
    FutureRevisionError,
    LeaseNotFoundError,
    StoreClosedError,
  ].some((type) => error instanceof type);
  if (!isExpected) {
    throw error;
  }
}
