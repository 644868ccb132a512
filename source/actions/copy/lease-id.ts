/**
 * The ids of a copy's leases on the target. Each begins with a hash of the source's id and the target's prefix, so any
 * later run recognizes them without a record, and no other client's lease is taken for one. The source's own ids would
 * let its clients keep locks on the target, although a copy does not keep the order of a lock's waiters.
 */

import { hash, randomInt } from 'node:crypto';
import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';

/** etcd cannot change the TTL of a lease, so one lease of the source needs several ids over time. */
const serialBits = 20n;

function hashLease(sourceLease: bigint, targetPrefix: ByteString): bigint {
  const digest = hash('sha256', toBytes(`${sourceLease} ${targetPrefix}`), 'buffer');
  return digest.readBigUInt64BE() >> (serialBits + 1n);
}

export const createLeaseId = (sourceLease: bigint, targetPrefix: ByteString): bigint =>
  (hashLease(sourceLease, targetPrefix) << serialBits) | BigInt(randomInt(1, 2 ** Number(serialBits)));

export const isLeaseCopy = (lease: bigint, sourceLease: bigint, targetPrefix: ByteString): boolean =>
  lease >> serialBits === hashLease(sourceLease, targetPrefix);
