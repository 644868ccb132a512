import type { ClusterEvidence, MemberStatus } from './evidence.js';
import { entriesPerSecond, findRespondingLeader } from './responding-members.js';

/**
 * Entries behind the leader. etcd keeps 5,000 for slow followers. A follower further behind needs a Raft snapshot.
 */
export const raftLagWarning = 1_000;

/**
 * The number of entries that this member is certainly behind the leader. Undefined when the leader does not
 * respond. Members are read a few milliseconds apart, so entries that the leader may have committed in that
 * time are subtracted.
 */
export function raftLag(evidence: ClusterEvidence, status: MemberStatus): number | undefined {
  const leader = findRespondingLeader(evidence)?.status;
  if (leader === undefined) {
    return undefined;
  }
  const apartMs = Math.max(0, leader.respondedAtMs - status.respondedAtMs);
  const meanwhile = Math.ceil((entriesPerSecond(evidence) * apartMs) / 1000);
  return Math.max(0, leader.raftIndex - status.raftIndex - meanwhile);
}
