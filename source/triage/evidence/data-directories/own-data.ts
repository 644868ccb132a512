/** Weighs the data directory of this host against a cluster that runs without it, for triage, `repair` and `recover`. */

import { chooseSide, hasNoKeys, type Side, type SideChoice } from '../../../etcd/identity/choose-side.js';
import type { StoredCluster } from '../../../host/member-data/stored-cluster.js';
import { findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../cluster/evidence.js';
import { newestRevision } from '../cluster/responding-members.js';
import { findLocal } from '../host/own-member.js';

/** True if a member on this data is a quorum by itself. */
export function isOnlyVoter({ members, memberId }: StoredCluster): boolean {
  const voters = members.filter(({ isLearner }) => !isLearner);
  return voters.length === 1 && voters[0]?.id === memberId;
}

export function describeOwnSide(evidence: ClusterEvidence): Side {
  const local = findLocal(evidence);
  const stored = findValue(local?.stored);
  return {
    clusterId: stored?.clusterId,
    revision: stored?.revision,
    mayHaveMore: local?.start?.causes.some(({ concerns }) => concerns === 'data'),
    // A member needs a leader to publish its client URLs.
    hadLeader: stored?.members.some(({ clientUrls }) => clientUrls.length > 0),
  };
}

/**
 * True if this host's database is undamaged and has no key, so that it is no reason to stop another cluster. `rejoin`
 * also reads the WAL, and refuses to give up writes that it finds there.
 */
export const hasNoWrites = (evidence: ClusterEvidence): boolean => hasNoKeys(describeOwnSide(evidence));

/** Undefined unless this host's data is known to belong to another cluster than the cluster that responds. */
export function weighOwnData(evidence: ClusterEvidence): SideChoice | undefined {
  const { clusterId, quorumRead } = evidence;
  const own = describeOwnSide(evidence);
  const cluster = { clusterId, revision: newestRevision(evidence) || undefined, isServing: quorumRead.known };
  return (own.clusterId ?? clusterId) === clusterId ? undefined : chooseSide(own, cluster);
}
