/**
 * Locks and elections as etcd's clients make them: each candidate puts the key `NAME/LEASE` with that lease, and the
 * oldest key holds.
 */

import type { ByteString } from '../../base/bytes/byte-string.js';

/** Returns the lease that a key is named after. The key is a candidate only if it has that lease. */
export function parseLockKey(key: ByteString): bigint | undefined {
  const digits = /\/([1-9a-f][0-9a-f]{0,15})$/u.exec(key.slice(-17))?.[1];
  return digits === undefined ? undefined : BigInt(`0x${digits}`);
}
