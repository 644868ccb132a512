/**
 * Locks and elections as etcd's clients make them: each candidate puts the key `NAME/LEASE` with that lease, and the
 * oldest key holds.
 */

import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import type { Discovery, FoundKey } from '../tree/discovery.js';

/** Returns the lease that a key is named after. The key is a candidate only if it has that lease. */
export function parseLockKey(key: ByteString): bigint | undefined {
  const digits = /\/([1-9a-f][0-9a-f]{0,15})$/u.exec(key.slice(-17))?.[1];
  return digits === undefined ? undefined : BigInt(`0x${digits}`);
}

/** A directory with more keys is not shown as a lock. */
export const candidatesMax = 1_000;

/** Leases that etcd numbers itself have 13 to 16 digits, which ordinary numbered keys seldom have. */
const generatedLeaseMin = 1n << 48n;

/** A directory with more keys that lack their lease is not shown as a lock: its keys may have any hexadecimal ids. */
const orphansMax = 3;

/** An orphan is named like a candidate, but has no lease. It blocks the younger candidates until it is deleted. */
const mayBeOrphan = ({ key, lease }: FoundKey): boolean =>
  lease === 0n && (parseLockKey(key) ?? 0n) >= generatedLeaseMin;

/**
 * Adds the lease to listed keys that are named like candidates, because etcd leaves it out of a listing from 3.7 on.
 * The reading ends as soon as the directory cannot be a lock.
 */
export async function addLockLeases(
  discoveries: readonly Discovery[],
  readKey: (key: Uint8Array) => Promise<KeyValue | undefined>,
): Promise<readonly Discovery[]> {
  const completed = [...discoveries];
  let orphans = 0;
  for (const [index, each] of discoveries.entries()) {
    if (each.kind !== 'leaf' || !mayBeOrphan(each.found) || orphans > orphansMax) {
      break;
    }
    const lease = (await readKey(toBytes(each.found.key)))?.lease;
    const known = lease === undefined ? { isLeaseUnknown: true } : { lease };
    completed[index] = { ...each, found: { ...each.found, ...known } };
    if (lease === 0n) {
      orphans += 1;
    } else if (lease !== parseLockKey(each.found.key)) {
      break;
    }
  }
  return completed;
}

export interface Candidate {
  /** 0 for the holder. */
  readonly place: number;
  readonly hasLease: boolean;
}

export type LockQueue = ReadonlyMap<ByteString, Candidate>;

/**
 * Orders the keys of a lock. Undefined unless all are candidates, because a client waits for every older key below
 * the name.
 * @param keys all keys of the directory
 */
export function buildLockQueue(keys: readonly FoundKey[]): LockQueue | undefined {
  const others = keys.filter(({ key, lease }) => parseLockKey(key) !== lease);
  if (
    keys.length > candidatesMax ||
    others.length > Math.min(orphansMax, keys.length - 1) ||
    others.some((each) => !mayBeOrphan(each) || each.isLeaseUnknown) ||
    keys.filter(({ version }) => version !== 1).length > 1
  ) {
    return undefined;
  }
  // The tree keeps no creation revisions. A candidate that waits was written once, and only a leader proclaims again.
  const ageOf = ({ version, modRevision }: FoundKey): number => (version === 1 ? modRevision : 0);
  return new Map(
    keys
      .toSorted((one, other) => ageOf(one) - ageOf(other))
      .map(({ key, lease }, place) => [key, { place, hasLease: lease !== 0n }]),
  );
}

export function describeCandidate({ place, hasLease }: Candidate): string {
  return `${place === 0 ? 'holder' : `waits #${place}`}${hasLease ? '' : ', no lease'}`;
}
