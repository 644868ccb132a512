/**
 * Judges whether the network lets this host's member join the working voters. A "call" is a connection to a peer port.
 */

import { safeText } from '../../../base/text/safe-text.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import { hostCommand } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findHostEtcd, findLocal, findMemberOnHost } from '../../evidence/host/own-member.js';
import type { Correction } from '../../evidence/start/cause.js';
import { describeRejection, listWorkingVoters } from '../../evidence/start/join-obstacle.js';
import type { Advice } from '../../result/finding.js';
import { buildStep, joinAdvice } from '../advice.js';
import { removalCommand } from './advised-commands.js';

/**
 * Returns the cause if the peers reject this host's connections, because their source address is not the advertised
 * address.
 */
export function findRejection(evidence: ClusterEvidence, isNew: boolean): Correction | undefined {
  const calls = findLocal(evidence)?.start?.paths?.calls;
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
