import type { Entropy } from '../../ports/entropy.js';
import type { RunBcrypt } from './bcrypt-job.js';
import { bcryptThread } from './bcrypt-thread.js';
import { AuthError } from './errors.js';

/** Limits of bcrypt's cost. Each step doubles the time. */
export const smallestBcryptCost = 4;
export const largestBcryptCost = 31;

const runOnThread: RunBcrypt = (job) => bcryptThread.run(job);

export const saltBytes = 16;
/** bcrypt ignores the bytes of a password after this length. */
const longestPasswordBytes = 72;

/**
 * Hashes a password as etcd does: with the prefix `2a`, and only up to 72 bytes. A longer password is
 * refused, not cut.
 * @returns the hash in base64, as requests in the log contain it
 * @throws AuthError
 */
export async function hashPassword(
  password: string,
  cost: number,
  entropy: Entropy,
  run = runOnThread,
): Promise<string> {
  if (Buffer.byteLength(password) > longestPasswordBytes) {
    throw new AuthError('password-too-long');
  }
  const salt = entropy.drawBytes(saltBytes);
  const { hash = '' } = await run({ kind: 'hash', password, cost, salt });
  return Buffer.from(hash).toString('base64');
}

/** Compares a password with a stored hash. Returns false if the stored text is not a hash. */
export async function matchesPassword(
  password: string,
  stored: Uint8Array,
  run = runOnThread,
): Promise<boolean> {
  const hash = Buffer.from(stored).toString('latin1');
  const { matches = false } = await run({ kind: 'compare', password, hash });
  return matches;
}

const base64 = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;

/** Converts the hash of a request to its stored form. @throws AuthError if it is not base64 */
export function decodePasswordHash(hashedPassword: string): Uint8Array {
  if (!base64.test(hashedPassword)) {
    throw new AuthError('password-not-wanted');
  }
  return Buffer.from(hashedPassword, 'base64');
}
