import { findAddressRemedy } from './remedies/address.js';
import { findCertificateRemedy } from './remedies/certificates.js';
import { findChangeRemedy } from './remedies/changes.js';
import { findClockRemedy } from './remedies/clock.js';
import { findManifestRemedy } from './remedies/manifests.js';
import { findMemberRemedy } from './remedies/member.js';
import { findNewClusterRemedy } from './remedies/new-cluster.js';
import { findServiceRemedy } from './remedies/services.js';
import { findSpaceRemedy } from './remedies/space.js';
import { refuseDuringUpgrade } from './remedies/upgrade.js';
import type { FindRemedy } from './remedy.js';

/** The first function that returns a remedy or a refusal decides. */
export const remedyFinders: readonly FindRemedy[] = [
  refuseDuringUpgrade,
  findClockRemedy,
  findChangeRemedy,
  findAddressRemedy,
  findCertificateRemedy,
  findServiceRemedy,
  findManifestRemedy,
  findMemberRemedy,
  findNewClusterRemedy,
  findSpaceRemedy,
];
