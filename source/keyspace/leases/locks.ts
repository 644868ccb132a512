/**
 * Locks and elections as etcd's clients make them: each candidate puts the key `NAME/LEASE` with that lease, and the
 * oldest key holds.
 */

import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import type { Discovery } from '../tree/discovery.js';

/** Returns the lease that a key is named after. The key is a candidate only if it has that lease. */
export function parseLockKey(key: ByteString): bigint | undefined {
  const digits = /\/([1-9a-f][0-9a-f]{0,15})$/u.exec(key.slice(-17))?.[1];
  return digits === undefined ? undefined : BigInt(`0x${digits}`);
}

/** A directory with more keys is not shown as a lock. */
export const candidatesMax = 1_000;

/** Leases that etcd numbers itself have 13 to 16 digits, which ordinary numbered keys seldom have. */
const generatedLeaseMin = 1n << 48n;

/**
 * Adds the lease to listed keys that are named like candidates, because etcd leaves it out of a listing from 3.7 on.
 * The first such key that is no candidate ends the reading.
 */
export async function addLockLeases(
  discoveries: readonly Discovery[],
  readKey: (key: Uint8Array) => Promise<KeyValue | undefined>,
): Promise<readonly Discovery[]> {
  const completed = [...discoveries];
  for (const [index, each] of discoveries.entries()) {
    const named = each.kind === 'leaf' && each.found.lease === 0n ? parseLockKey(each.found.key) : undefined;
    if (each.kind !== 'leaf' || named === undefined || named < generatedLeaseMin) {
      break;
    }
    if ((await readKey(toBytes(each.found.key)))?.lease !== named) {
      break;
    }
    completed[index] = { ...each, found: { ...each.found, lease: named } };
  }
  return completed;
}
