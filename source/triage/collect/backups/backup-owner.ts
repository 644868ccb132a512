import {
  type ClusterIdentity,
  compareClusters,
  type Rescue,
} from '../../../etcd/identity/compare-clusters.js';
import { explainOtherCluster } from '../../../etcd/identity/other-cluster.js';

/** The cluster whose backups count, and the rescues that led to it. */
export interface BackupOwner {
  readonly cluster: ClusterIdentity;
  readonly rescues: readonly Rescue[];
}

/** A backup from before a rescue counts, unless it has writes that the rescue left out. */
export function isOwnBackup(backup: ClusterIdentity, { cluster, rescues }: BackupOwner): boolean {
  const { relation, rescuedRevision } = compareClusters(backup, cluster, rescues);
  if (relation === 'same' || relation === 'ancestor') {
    return true;
  }
  const hasOtherId =
    backup.clusterId !== undefined &&
    cluster.clusterId !== undefined &&
    backup.clusterId !== cluster.clusterId;
  return (
    !hasOtherId &&
    rescuedRevision === undefined &&
    explainOtherCluster(backup, cluster, rescues) === undefined
  );
}
