/** Compares the data of this host's member with the cluster that it is to join. */

import { findRescuedRevision } from '../../../node-core/formats/membership/rescued-cluster.js';
import { sharesUrl } from '../../etcd/connect/members/member-urls.js';
import {
  type ClusterIdentity,
  compareClusters,
  findUnusedRescue,
  type Rescue,
} from '../../etcd/identity/compare-clusters.js';
import { compareMembers } from '../../etcd/identity/compare-members.js';
import { explainOtherCluster } from '../../etcd/identity/other-cluster.js';
import type { LocalMember } from './local-member.js';

/** The texts are clauses. */
export interface RejoinRelation {
  /** Set if the member is of another cluster. */
  readonly otherCluster: string | undefined;
  /** Set if the member has writes that the cluster lacks. */
  readonly divergence: string | undefined;
  /** True if both histories were sampled, and nothing connects them. */
  readonly isUnproven: boolean;
  /** True if the cluster has a member that this host's files name. */
  readonly hasKnownMember: boolean;
  /** Set if the member was rescued, and has taken no write since: the revision of its data without the bump. */
  readonly unbumpedRevision?: number | undefined;
}

interface Sides {
  readonly member: LocalMember;
  readonly own: ClusterIdentity;
  readonly cluster: ClusterIdentity;
  /** True if the operator has typed a peer URL of the cluster. */
  readonly isNamed: boolean;
  readonly isDamaged: boolean;
}

export function relateToCluster(
  { member, own: stored, cluster, isNamed, isDamaged }: Sides,
  rescues: readonly Rescue[],
): RejoinRelation {
  const unused = isDamaged ? undefined : findUnusedRescue(stored, rescues);
  const own = unused === undefined ? stored : describeSource(stored, unused);
  const { relation, reason, conflictRevision } = compareClusters(own, cluster, rescues);
  const { sharesPeerUrl, hasDefaultUrl } = compareMembers(own, cluster);
  const knowsNoCluster =
    own.history === undefined &&
    (own.members ?? []).every(({ peerUrls }) => sharesUrl(peerUrls, member.peerUrls));
  // A rescue on a new host makes a cluster without any of the old members.
  const mayBeRescued = relation !== 'unrelated' && findRescuedRevision(cluster.clusterId) !== undefined;
  // Within one cluster, the end of a WAL may have entries that were never committed, and damage may change a value.
  const isCommitted =
    Math.min(conflictRevision ?? Infinity, own.revision ?? 0) <= (member.stored?.revision ?? 0);
  const isCertain = own.clusterId !== cluster.clusterId || (isCommitted && !isDamaged);
  return {
    otherCluster:
      isNamed && (knowsNoCluster || mayBeRescued) ? undefined : explainOtherCluster(own, cluster, rescues),
    divergence: relation === 'diverged' && isCertain ? reason : undefined,
    isUnproven:
      relation === 'unknown' && (own.history?.puts.length ?? 0) > 0 && cluster.history !== undefined,
    hasKnownMember: sharesPeerUrl && !hasDefaultUrl,
    unbumpedRevision: unused?.revision,
  };
}

/** Returns the identity that the data had before its rescue. Its sample says nothing about later revisions. */
function describeSource({ history }: ClusterIdentity, { previous, revision }: Rescue): ClusterIdentity {
  const puts = history?.puts.map((put) => ({ ...put, validUntil: Math.min(put.validUntil, revision) }));
  return { ...previous, revision, history: puts && { puts, listings: [], spans: [] } };
}
