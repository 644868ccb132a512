import { ExpectedError } from '../../shared/expected-error.js';

export class LeaseNotFoundError extends ExpectedError {
  override readonly name = 'LeaseNotFoundError';

  constructor(id: bigint) {
    super(`There is no lease ${hex(id)}.`);
  }
}

export class LeaseExistsError extends ExpectedError {
  override readonly name = 'LeaseExistsError';

  constructor(id: bigint) {
    super(`Lease ${hex(id)} exists already.`);
  }
}

export class LeaseTtlTooLargeError extends ExpectedError {
  override readonly name = 'LeaseTtlTooLargeError';

  constructor(ttlSeconds: number, longestTtlSeconds: number) {
    super(`A lease of ${ttlSeconds} s is too long: the limit is ${longestTtlSeconds} s.`);
  }
}

/** Formats a lease id as etcdctl does. */
function hex(id: bigint): string {
  return BigInt.asUintN(64, id).toString(16).padStart(16, '0');
}
