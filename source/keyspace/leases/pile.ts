/** Judges and describes a large number of leases. */

import { byteSize, formatCount } from '../../base/text/quantities.js';
import { onExamined } from '../../messages/typed-command.js';

export interface LeaseCount {
  readonly count: number;
  /** An estimate of the leases with a long TTL and no keys. 0 if `count` is below `notableLeases`. */
  readonly unused: number;
}

export const notableLeases = 1_000;

/**
 * A lease is a record of about 38 bytes. bbolt leaves its pages half empty, and a defragmentation fills them to 90 %.
 */
export const leaseBytes = { min: 40, max: 80 };

export const revokeUnusedCommand = onExamined('lease', 'revoke', '--without-keys');

/** True if the leases may take this share of the bytes in use. */
export const fillsDatabase = ({ count }: LeaseCount, usedBytes: number, share = 0.5): boolean =>
  count >= notableLeases && count * leaseBytes.max >= usedBytes * share;

export const isMostlyUnused = ({ count, unused }: LeaseCount): boolean => unused > count / 2;

export function describeLeaseSpace(leases: LeaseCount, usedBytes: number): string {
  const sizes = Object.values(leaseBytes).map((bytes) => byteSize(Math.min(usedBytes, bytes * leases.count)));
  return `${formatCount(leases.count, 'lease')}${isMostlyUnused(leases) ? ', most without keys,' : ''} take ${[...new Set(sizes)].join(' to ')}, which no compaction frees`;
}
