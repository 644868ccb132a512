import type { ClusterEvidence, MemberEvidence } from '../cluster/evidence.js';
import { isDown, isInState } from '../cluster/member-state.js';
import { findLocalOf } from '../host/own-member.js';

/**
 * Lists the members that may be too slow to return their status. This host's member may not even finish a handshake,
 * and then only its open port shows that it runs.
 */
export function listUnresponsive(evidence: ClusterEvidence): readonly MemberEvidence[] {
  return evidence.members.filter(
    (member) =>
      isInState(member, 'timeout') || (isDown(member) && findLocalOf(evidence, member)?.isListening === true),
  );
}

/** True when the member is unresponsive, or has failed a linearizable read. */
export function isFailing(evidence: ClusterEvidence, member: MemberEvidence): boolean {
  const { quorumRead, members, memberReads = [] } = evidence;
  const hasLeader = members.every(({ status }) => status.known && status.value.leader !== undefined);
  return (
    listUnresponsive(evidence).includes(member) ||
    memberReads.some(({ id, result }) => id === member.id && !result.known) ||
    // If the cluster-wide read times out, no member gets a read of its own, so that timeout counts for every member.
    (hasLeader && !quorumRead.known && quorumRead.why.reason === 'timeout')
  );
}
