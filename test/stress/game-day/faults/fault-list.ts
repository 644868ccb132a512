import { damageFaults } from './damage.js';
import type { Fault } from './fault.js';
import { hostFaults } from './host.js';
import { membershipFaults } from './membership.js';
import { outageFaults } from './outages.js';

/** The faults of seeds 1 to 12, which CI plays. */
const firstNames: readonly string[] = [
  'stale-database',
  'majority-wiped',
  'wrong-owner',
  'uneven-survivors',
  'peer-wrong-san',
  'zeroed-page-on-survivor',
  'own-host-cut-off',
  'lone-survivor-restarted',
  'removed-member',
  'wal-crc',
  'wiped-member',
  'unmounted-disk',
];

const rank = ({ name }: Fault): number =>
  firstNames.includes(name) ? firstNames.indexOf(name) : firstNames.length;

export const faults: readonly Fault[] = [
  ...outageFaults,
  ...damageFaults,
  ...membershipFaults,
  ...hostFaults,
].toSorted((one, other) => rank(one) - rank(other));
