/**
 * Judges whether the network lets this host's member join the working voters. A "call" is a connection to a peer port.
 */

import { safeText } from '../../../base/text/safe-text.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import { hostCommand } from '../../../messages/typed-command.js';
import { type Advice, buildStep, joinAdvice } from '../../result/finding.js';
import type { ClusterEvidence, MemberEvidence } from '../cluster/evidence.js';
import { findHostEtcd, findMemberOnHost } from '../host/own-member.js';
import type { OwnCalls } from '../peers/evidence.js';
import { findVoters, namesOf } from '../cluster/responding-members.js';
import { removalCommand } from '../../rules/steps/advised-commands.js';
import type { Correction } from './cause.js';

export const listWorkingVoters = (evidence: ClusterEvidence): readonly MemberEvidence[] =>
  findVoters(evidence).filter((each) => each.status.known && each !== findMemberOnHost(evidence));

/**
 * Says why a join is certain to fail: a new member gets no entries until it has connected to the leader. A path that is
 * broken only towards this host does not count, because the leader connects to a member only to send a snapshot.
 */
export function describeJoinObstacle(evidence: ClusterEvidence): string | undefined {
  const { broken = [], calls } = evidence.start?.paths ?? {};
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
 * address.
 */
export function findRejection(evidence: ClusterEvidence, isNew: boolean): Correction | undefined {
  const calls = evidence.start?.paths?.calls;
  if (calls?.isRejected !== true) {
    return undefined;
  }
  const { advertised, source, isReached } = calls;
  const voters = listWorkingVoters(evidence);
  const isJoinOfMaster = isNew && distributionOf(findHostEtcd(evidence)?.installation).canIssueCertificates;
  const correction = isReached
    ? `make a new peer certificate with ${source} among its SANs, or route the calls to the peers from ${advertised}`
    : `repair the routes between ${advertised} and the other members, or give the member ${source} in its flags, its peer certificate and the member list`;
  return {
    id: 'peers-unreachable',
    concerns: 'configuration',
    title: describeRejection(voters, calls),
    evidence: [
      ...(isReached ? [] : [`a connection from ${advertised} gets no response`]),
      `calls from ${source} are closed, because the peer certificate lacks that address`,
    ],
    ...(isJoinOfMaster ? { ...adviseNewJoin(evidence, source), isLastStep: true } : { next: correction }),
  };
}

/** kubeadm has written the address into the certificates, the kubeconfigs and all manifests. */
function adviseNewJoin(evidence: ClusterEvidence, address: string): Required<Advice> {
  const id = findMemberOnHost(evidence)?.id;
  const [voter] = listWorkingVoters(evidence);
  return joinAdvice(
    buildStep(
      'undo the failed join on this host',
      ...(id === undefined ? [] : [removalCommand(id)]),
      hostCommand('kubeadm', 'reset'),
    ),
    buildStep(
      `on ${safeText(voter?.name ?? 'another master')}, print a certificate key and a join command`,
      hostCommand('kubeadm', 'init', 'phase', 'upload-certs', '--upload-certs'),
      hostCommand('kubeadm', 'token', 'create', '--print-join-command'),
    ),
    `run that join command here, with --control-plane --certificate-key KEY --apiserver-advertise-address=${address}`,
  );
}
