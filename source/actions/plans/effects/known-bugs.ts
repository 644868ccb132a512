/** Refuses requests that damage a cluster on some releases of etcd. The numbers refer to etcd's pull requests. */

import { parseVersion, type Version } from '../../../../node-core/shared/etcd-version.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { ClusterEvidence } from '../../../triage/evidence/cluster/evidence.js';
import { memberLabel } from '../../../triage/evidence/cluster/responding-members.js';
import type { PlanCheck, PlanMember } from '../plan.js';
import { failCheck } from '../plan-checks.js';

/** 21432: only the member that was asked runs a transaction's reads. If one fails, all other members still write. */
export const checkReadAtRevision = (evidence: ClusterEvidence): readonly PlanCheck[] =>
  refuseAffected(
    evidence,
    ({ minor }) => minor < 7,
    'before 3.7, a transaction that writes and also reads with --rev can leave the members with different data: send the read separately',
  );

/** 21736, 21737: the update clears the learner's mark in the member list, while Raft still has a learner. */
export function checkLearnerUpdate(
  evidence: ClusterEvidence,
  { id, name }: PlanMember,
): readonly PlanCheck[] {
  return evidence.members.some((member) => member.id === id && member.isLearner)
    ? refuseAffected(
        evidence,
        ({ minor, patch }) => minor < 5 || (minor === 5 && patch < 31) || (minor === 6 && patch < 12),
        `before 3.5.31 and 3.6.12, an updated learner is listed as a voter but cannot vote: remove ${name}, and add it again with the new URL`,
      )
    : [];
}

/** A silent voter may run any release, and applies the request when it is back. */
function refuseAffected(
  { members }: ClusterEvidence,
  isAffected: (version: Version) => boolean,
  harm: string,
): readonly PlanCheck[] {
  const [affected] = members.flatMap((member) => {
    const { status, isLearner } = member;
    const version = status.known ? parseVersion(status.value.version) : undefined;
    if (!status.known || version === undefined) {
      return isLearner ? [] : [`the etcd version of ${memberLabel(member)} is not known`];
    }
    return version.major === 3 && isAffected(version)
      ? [`${memberLabel(member)} runs etcd ${safeText(status.value.version)}`]
      : [];
  });
  return affected === undefined ? [] : [failCheck(`${affected}, and ${harm}`)];
}
