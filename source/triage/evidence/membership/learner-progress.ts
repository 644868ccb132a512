import { formatNumber } from '../../../base/text/quantities.js';
import type { ClusterEvidence, MemberEvidence, MemberStatus } from '../cluster/evidence.js';
import { isOutOfReach } from '../cluster/member-state.js';
import { raftLag, raftLagWarning } from '../cluster/raft-lag.js';
import { findRespondingLeader, findRole } from '../cluster/responding-members.js';

/**
 * etcd promotes a learner only when its index has reached this share of the leader's (etcd:
 * readyPercentThreshold).
 */
const readyRatio = 0.9;

interface LearnerProgress {
  /** The number of entries that it is behind the leader. */
  readonly entries: number;
  /** The part of the leader's log that it has. */
  readonly ratio: number;
  /** Set if it lacks data that the rest of the log cannot bring. A clause with the proof. */
  readonly dataGap: string | undefined;
  /** True when it can be promoted. */
  readonly isReady: boolean;
}

/** Undefined when the learner or the leader does not respond. */
export function learnerProgress(
  evidence: ClusterEvidence,
  { status }: MemberEvidence,
): LearnerProgress | undefined {
  const leader = findRespondingLeader(evidence)?.status;
  if (!status.known || leader === undefined) {
    return undefined;
  }
  const entries = raftLag(evidence, status.value) ?? 0;
  const ratio = leader.raftIndex > 0 ? status.value.raftIndex / leader.raftIndex : 0;
  const dataGap = describeDataGap(status.value, leader);
  return {
    entries,
    ratio,
    dataGap,
    isReady: dataGap === undefined && ratio >= readyRatio && entries < raftLagWarning,
  };
}

/** Lists the learner and the leader, if they are behind a tunnel. The learner's progress cannot be read then. */
export const listUnreached = (
  evidence: ClusterEvidence,
  learner: MemberEvidence | undefined,
): readonly MemberEvidence[] =>
  evidence.members.filter(
    (each) => isOutOfReach(each) && (each === learner || findRole(evidence, each) === 'leader'),
  );

/**
 * etcd compares only Raft indexes. If the leader's database has keys that never were in its log, the learner replays that
 * log and gets no snapshot. An entry raises the revision by at most one, which limits what the learner can still reach.
 */
function describeDataGap(learner: MemberStatus, leader: MemberStatus): string | undefined {
  const unapplied = Math.max(0, leader.raftIndex - learner.appliedIndex);
  return learner.revision + unapplied < leader.revision
    ? `it is at revision ${formatNumber(learner.revision)}, the leader is at ${formatNumber(leader.revision)}, and the Raft log does not have the writes in between`
    : undefined;
}
