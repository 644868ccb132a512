import { isUpgradeUnderWay } from '../../triage/result/consequences.js';
import { hasChoice } from './choices.js';
import { findAddressRemedy } from './remedies/address.js';
import { findCertificateRemedy } from './remedies/certificates.js';
import { findChangeRemedy } from './remedies/changes.js';
import { findClockRemedy } from './remedies/clock.js';
import { findManifestRemedy } from './remedies/manifests.js';
import { findMemberRemedy } from './remedies/member.js';
import { findNewClusterRemedy } from './remedies/new-cluster.js';
import { findServiceRemedy } from './remedies/services.js';
import { findSpaceRemedy } from './remedies/space.js';
import { findUnitRemedy } from './remedies/units.js';
import type { FindRemedy } from './remedy.js';

/** The restarts during an upgrade need no remedy. An explicit flag, such as `--from` or `--revert`, still gets its plan. */
const refuseDuringUpgrade: FindRemedy = (finding, { choices }) =>
  finding?.link !== undefined &&
  (isUpgradeUnderWay(finding) || finding.followsUpgrade) &&
  !hasChoice(choices) &&
  choices.change === undefined
    ? { reason: 'an upgrade is under way, and a repair would disturb it', options: [] }
    : undefined;

/** The first function that returns a remedy or a refusal decides. */
export const remedyFinders: readonly FindRemedy[] = [
  refuseDuringUpgrade,
  findClockRemedy,
  findChangeRemedy,
  findAddressRemedy,
  findCertificateRemedy,
  findServiceRemedy,
  findManifestRemedy,
  findUnitRemedy,
  findMemberRemedy,
  findNewClusterRemedy,
  findSpaceRemedy,
];
