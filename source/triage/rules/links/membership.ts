import { formatCount } from '../../../base/text/quantities.js';
import { findFailure } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findHostEtcd, findLocal, findServingOnHost } from '../../evidence/host/own-member.js';
import type { Proof } from '../../result/chain.js';
import { proven, unchecked } from '../link.js';
import { explainMissingMember } from './without-member.js';

export const membershipLink = {
  id: 'membership',
  prove: proveMembership,
} as const;

function proveMembership(evidence: ClusterEvidence): Proof {
  const { membership, members, split, otherClusters, hostFiles } = evidence;
  const local = findLocal(evidence);
  if (findHostEtcd(evidence) === undefined) {
    return explainMissingMember(evidence);
  }
  if (!membership.known) {
    return unchecked(`the member list was not read: ${findFailure(membership)}`);
  }
  if (findServingOnHost(evidence) === undefined || split === undefined || split.unfinished !== undefined) {
    return unchecked(findFailure(hostFiles) ?? 'no search for a second cluster was made');
  }
  if (split.rivals.length + otherClusters.length > 0) {
    return unchecked('a second cluster responds');
  }
  // Only etcd's log shows connection attempts from a member of another cluster.
  return local?.log?.known === true && local?.leftOver?.known !== false
    ? proven(`${formatCount(members.length, 'member')}, no second cluster found`)
    : unchecked(findFailure(local?.log, local?.leftOver) ?? 'the log of etcd was not read');
}
