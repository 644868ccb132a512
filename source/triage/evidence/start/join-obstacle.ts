import { distributionOf } from '../../../etcd/distributions/registry.js';
import type { ClusterEvidence, MemberEvidence } from '../cluster/evidence.js';
import { findVoters, namesOf } from '../cluster/responding-members.js';
import { findHostEtcd, findLocal, findMemberOnHost } from '../host/own-member.js';
import type { OwnCalls } from '../peers/evidence.js';
import type { StartCause } from './cause.js';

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

const describeRejection = (voters: readonly MemberEvidence[], calls: OwnCalls): string =>
  calls.isReached
    ? `${namesOf(voters)} ${voters.length === 1 ? 'rejects' : 'reject'} its calls from ${calls.source}`
    : `${namesOf(voters)} cannot reach its address ${calls.advertised}`;

/**
 * Returns the cause if the peers reject this host's connections, because their source address is not the advertised
 * address. A "call" is a connection to a peer port.
 */
export function findRejection(evidence: ClusterEvidence, isNew: boolean): StartCause | undefined {
  const calls = findLocal(evidence)?.start?.paths?.calls;
  if (calls?.isRejected !== true) {
    return undefined;
  }
  const { advertised, source, isReached } = calls;
  const voters = listWorkingVoters(evidence);
  const isJoinOfMaster = isNew && distributionOf(findHostEtcd(evidence)?.installation).canIssueCertificates;
  return {
    id: 'peers-unreachable',
    concerns: 'configuration',
    title: describeRejection(voters, calls),
    evidence: [
      ...(isReached ? [] : [`a connection from ${advertised} gets no response`]),
      `calls from ${source} are closed, because the peer certificate lacks that address`,
    ],
    details: isJoinOfMaster
      ? { kind: 'rejected-join', source, memberId: findMemberOnHost(evidence)?.id, voter: voters[0]?.name }
      : { kind: 'rejected-calls', calls },
  };
}
