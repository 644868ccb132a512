import { copyFaults } from './copy.js';
import { flagAndUnmountedDisk, flagAndWrongDirectory } from './crash-loops.js';
import { damageFaults } from './damage.js';
import type { Fault } from './fault.js';
import { firstStartFaults } from './first-starts.js';
import { hostFaults } from './host.js';
import { intermittentFaults } from './intermittent.js';
import { membershipFaults } from './membership.js';
import { mistakeFaults } from './mistakes.js';
import { outageFaults } from './outages.js';
import { interruptedRestore } from './restore.js';
import { spaceFaults } from './space.js';

/** The faults of seeds 1 to 12. */
const firstNames: readonly string[] = [
  'removed-member',
  'stale-database',
  'zeroed-page-on-survivor',
  'unmounted-disk',
  'majority-gone',
  'majority-wiped',
  'zombie-members',
  'lone-survivor-restarted',
  'uneven-survivors',
  'own-host-cut-off',
  'wal-crc',
  'peer-wrong-san',
];

const rank = ({ name }: Fault): number =>
  firstNames.includes(name) ? firstNames.indexOf(name) : firstNames.length;

export const faults: readonly Fault[] = [
  ...outageFaults,
  ...damageFaults,
  ...membershipFaults,
  ...hostFaults,
  ...copyFaults,
  ...mistakeFaults,
  ...spaceFaults,
].toSorted((one, other) => rank(one) - rank(other));

/** The choices of `--fault`. Seeds draw only from `faults`, because a longer list would change what each seed plays. */
export const namedFaults: readonly Fault[] = [
  ...faults,
  ...intermittentFaults,
  ...firstStartFaults,
  interruptedRestore,
  flagAndWrongDirectory,
  flagAndUnmountedDisk,
];
