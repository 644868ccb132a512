import type { ClusterEvidence, MemberEvidence } from '../cluster/evidence.js';
import { findVoters, namesOf } from '../cluster/responding-members.js';
import { findLocal, findMemberOnHost } from '../host/own-member.js';
import type { OwnCalls } from '../peers/evidence.js';

export const listWorkingVoters = (evidence: ClusterEvidence): readonly MemberEvidence[] =>
  findVoters(evidence).filter((each) => each.status.known && each !== findMemberOnHost(evidence));

/**
 * Says why a join is certain to fail: a new member gets no entries until it has connected to the leader. A path that is
 * broken only towards this host does not count, because the leader connects to a member only to send a snapshot.
 */
export function describeJoinObstacle(evidence: ClusterEvidence): string | undefined {
  const { broken = [], calls } = findLocal(evidence)?.start?.paths ?? {};
  const voters = listWorkingVoters(evidence);
  const isBlocked = (voter: MemberEvidence): boolean =>
    broken.some(({ name, fault }) => name === voter.name && (fault.step === 'tcp' || fault.step === 'route'));
  if (calls?.isRejected === true) {
    return describeRejection(voters, calls);
  }
  return voters.length > 0 && voters.every(isBlocked)
    ? `this host cannot reach the peer port of ${namesOf(voters)}`
    : undefined;
}

export const describeRejection = (voters: readonly MemberEvidence[], calls: OwnCalls): string =>
  calls.isReached
    ? `${namesOf(voters)} ${voters.length === 1 ? 'rejects' : 'reject'} its calls from ${calls.source}`
    : `${namesOf(voters)} cannot reach its address ${calls.advertised}`;
