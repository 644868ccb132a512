import { Lease } from '../../../proto/generated/leasepb.js';

/** The key of a lease in the `lease` bucket: its id as 8 bytes, big-endian. */
export function leaseKey(id: bigint): Uint8Array {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(id);
  return bytes;
}

/** A lease as stored in the database. Times are in whole seconds. */
export interface LeaseRecord {
  readonly id: bigint;
  readonly ttlSeconds: number;
  /** Remaining time at the last checkpoint. 0 if there was none, and the whole TTL counts. */
  readonly remainingTtlSeconds: number;
}

export function encodeLease({ id, ttlSeconds, remainingTtlSeconds }: LeaseRecord): Uint8Array {
  return Lease.encode({ id, ttl: ttlSeconds, remainingTTL: remainingTtlSeconds });
}

/** @throws MalformedMessageError */
export function decodeLease(bytes: Uint8Array): LeaseRecord {
  const { id, ttl, remainingTTL } = Lease.decode(bytes);
  return { id, ttlSeconds: ttl, remainingTtlSeconds: remainingTTL };
}
