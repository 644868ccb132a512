import { findUrlHost, isLoopback } from '../../../host/network/address-syntax.js';
import type { ClusterEvidence, LocalInstallation, MemberEvidence } from '../cluster/evidence.js';
import { findLocalOf, hasSeveralLocal } from './own-member.js';

/**
 * True if the member's peer URL leads to this host or into the network of a local container, although nothing here runs
 * the member. A removed container and an ended process leave no record.
 */
export function isMissingHere(evidence: ClusterEvidence, member: MemberEvidence): boolean {
  const hosts = member.peerUrls.map(findUrlHost);
  const isNeighbour = ({ etcd }: LocalInstallation): boolean => {
    const { peerUrls = [], container } = etcd ?? {};
    const own = peerUrls.map(findUrlHost);
    if (container?.hasOwnNetwork && own.some(isBareName) && hosts.some(isBareName)) {
      // A single container may advertise the name of its host.
      return hasSeveralLocal(evidence) || own.includes(container.compose?.service ?? '');
    }
    return hasSeveralLocal(evidence) && own.some((host) => hosts.includes(host));
  };
  return findLocalOf(evidence, member) === undefined && (evidence.installations ?? []).some(isNeighbour);
}

const isBareName = (host: string): boolean => /^[^.:]+$/u.test(host) && !isLoopback(host);
