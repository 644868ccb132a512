import type { DroppedLeases } from '../../actions/keys/former-leases.js';
import { type FlagSpec, type FlagValues, UsageError } from '../shared/command.js';

/** The flags of a command that writes keys from a file or from the past. */
export const leaseFlags: readonly FlagSpec[] = [
  {
    name: 'drop-ended-leases',
    type: 'boolean',
    description:
      'write keys whose lease has ended without a lease, so that they never expire; by default, they are skipped',
  },
  {
    name: 'drop-leases',
    type: 'boolean',
    description: 'write all keys without a lease, also released locks and keys whose lease is alive',
  },
];

/** @throws UsageError */
export function parseLeaseFlags(flags: FlagValues): DroppedLeases {
  if (!flags.has('drop-ended-leases')) {
    return flags.has('drop-leases') ? 'all' : 'none';
  }
  if (flags.has('drop-leases')) {
    throw new UsageError(
      '--drop-ended-leases keeps live leases, and --drop-leases removes them; give only one',
    );
  }
  return 'ended';
}
