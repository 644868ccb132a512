import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { isUnstarted } from '../../evidence/cluster/member-state.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { findOwnLog } from '../../evidence/host/own-member.js';
import { findPeerRow } from '../../evidence/peers/responses.js';
import { buildTitle } from '../../evidence/title.js';
import { type Finding, isAbout } from '../../result/finding.js';

/** The members that were added within the last minute, as far as this host's log shows. */
export const listJoining = (evidence: ClusterEvidence): readonly MemberEvidence[] =>
  evidence.members.filter(
    ({ id }) => id !== undefined && findOwnLog(evidence)?.addedIds?.includes(id.toString(16)),
  );

/** Downgrades the warnings that every normal join causes to `ok`, for a minute after the member was added. */
export function downgradeJoinWarning<F extends Finding>(evidence: ClusterEvidence, finding: F): F {
  const isExcused = listJoining(evidence).some((member) => {
    const isOfMember =
      finding.code === 'member-unreachable' ||
      finding.code === 'learner-down' ||
      (finding.code === 'member-never-started' &&
        member.isLearner &&
        isUnstarted(member) &&
        findPeerRow(evidence, member)?.rejected === undefined);
    return isOfMember
      ? isAbout(finding, memberLabel(member)) && (finding.members?.length ?? 1) === 1
      : finding.code === 'even-member-count';
  });
  return isExcused && finding.severity === 'warning'
    ? { ...finding, severity: 'ok', link: undefined, ...buildTitle('a member is joining', finding.title) }
    : finding;
}
