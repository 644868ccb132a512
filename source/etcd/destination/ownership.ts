/** Decides whether an older backup is of the cluster of a new one. Its name cannot, because cluster ids repeat. */

import { type ClusterIdentity, compareClusters, type Rescue } from '../identity/compare-clusters.js';
import { compareMembers } from '../identity/compare-members.js';
import { compareHistories } from '../identity/history-sample.js';

export type Ownership =
  | { readonly kind: 'own' }
  /** `reason` is a clause about the older backup and the new one. */
  | { readonly kind: 'unrelated' | 'diverged' | 'unknown'; readonly reason: string };

export interface OwnershipEvidence {
  readonly older: ClusterIdentity;
  readonly saved: ClusterIdentity;
  readonly rescues: readonly Rescue[];
  /** True if this host has saved the older backup, from the same endpoints. */
  readonly isRecorded: boolean;
}

export function judgeOwnership({ older, saved, rescues, isRecorded }: OwnershipEvidence): Ownership {
  const { relation, reason, rescuedRevision } = compareClusters(older, saved, rescues);
  if (relation === 'unrelated' || relation === 'diverged') {
    return { kind: relation, reason };
  }
  const { isGeneric, sharesPeerUrl } = compareMembers(older, saved);
  const overlap = older.history && saved.history && compareHistories(older.history, saved.history);
  // A compaction may have dropped every write that the two had in common.
  const isSameSource = isRecorded && (!isGeneric || overlap?.sharesCreation === true);
  if (older.clusterId === saved.clusterId) {
    return relation === 'same' || isSameSource ? { kind: 'own' } : { kind: 'unknown', reason };
  }
  if (relation !== 'ancestor' || rescuedRevision === undefined) {
    return { kind: 'unrelated', reason };
  }
  // A staging cluster that was seeded from production's backup also continues its data.
  return isSameSource || (sharesPeerUrl && !isGeneric && overlap?.sharesCreation === true)
    ? { kind: 'own' }
    : { kind: 'unknown', reason: `${reason}, but perhaps as a copy of a cluster that still exists` };
}
