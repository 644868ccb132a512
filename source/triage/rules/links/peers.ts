import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { isRunning } from '../../evidence/cluster/member-state.js';
import { findVoters } from '../../evidence/cluster/responding-members.js';
import { isListComplete } from '../../evidence/host/down-member.js';
import { findHostEtcd, findMemberOnHost, hasSeveralLocal } from '../../evidence/host/own-member.js';
import { listReachedMembers } from '../../evidence/peers/responses.js';
import type { Proof } from '../../result/chain.js';
import { nothingToCheck, proven, unchecked } from '../link.js';
import { listConnections } from '../peers/peer-connections.js';

export const peersLink = {
  id: 'peers',
  prove: provePeers,
} as const;

function provePeers(evidence: ClusterEvidence): Proof {
  const { members } = evidence;
  if (!isListComplete(evidence)) {
    return unchecked('the members are not known');
  }
  if (members.length === 1) {
    return { state: 'not-applicable', detail: 'the cluster has a single member' };
  }
  if (!members.every(isRunning)) {
    return unchecked('not every member responds');
  }
  const own = findMemberOnHost(evidence);
  const reached = listReachedMembers(evidence);
  if (members.every((member) => member === own || reached.includes(member))) {
    return proven('this host reaches the peer URL of each member');
  }
  if (listConnections(evidence).length > 0) {
    return proven('the metrics show that the members are connected to each other');
  }
  // The peer ports of containers with their own network are not probed, and the metrics of a new member do not count.
  const servesReads = ({ id }: MemberEvidence) =>
    evidence.memberReads?.some((read) => read.id === id && read.result.known);
  if (
    hasSeveralLocal(evidence) &&
    findHostEtcd(evidence)?.container?.hasOwnNetwork &&
    findVoters(evidence).every(servesReads)
  ) {
    return proven('each voting member reaches the leader');
  }
  // Only the host of a member can try the peer URLs.
  return (own === undefined ? nothingToCheck : unchecked)(
    'neither this host nor the metrics show the connections between the members',
  );
}
