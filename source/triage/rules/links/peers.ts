import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { isRunning } from '../../evidence/cluster/responding-members.js';
import { isListComplete } from '../../evidence/host/down-member.js';
import { findMemberOnHost } from '../../evidence/host/own-member.js';
import { listReachedMembers } from '../../evidence/peers/answers.js';
import type { Proof } from '../../result/chain.js';
import { nothingToCheck, proven, unchecked } from '../link.js';
import { listConnections, peerConnectionsRule } from '../peers/peer-connections.js';
import { peerPathsRule } from '../peers/peer-paths.js';

export const peersLink = {
  id: 'peers',
  rules: [peerPathsRule, peerConnectionsRule],
  needs: ['peer-paths'],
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
  // Only the host of a member can try the peer URLs.
  return (own === undefined ? nothingToCheck : unchecked)(
    'neither this host nor the metrics show the connections between the members',
  );
}
