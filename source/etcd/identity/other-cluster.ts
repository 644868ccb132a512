import { type ClusterIdentity, compareClusters, type Rescue } from './compare-clusters.js';
import { compareMembers } from './compare-members.js';
import { bootstrap } from './history-sample.js';

/**
 * Decides whether data may go into a cluster without `--allow-other-cluster`. The backup of a twin can pass once every
 * value has been overwritten and compacted, because the histories then no longer conflict.
 * @param data a backup, or the data of a member that is to join
 * @returns undefined if it may, or else a predicate such as "is of another cluster (their histories differ…)"
 */
export function explainOtherCluster(
  data: ClusterIdentity,
  cluster: ClusterIdentity,
  rescues: readonly Rescue[],
): string | undefined {
  const { relation, reason, rescuedRevision, conflictRevision, mayBeTwin } = compareClusters(
    data,
    cluster,
    rescues,
  );
  const { isKnown, sharesId, sharesName, sharesPeerUrl, hasDefaultUrl } = compareMembers(data, cluster);
  const isSamePlace =
    sharesId || sharesPeerUrl || (data.clusterId !== undefined && data.clusterId === cluster.clusterId);
  const suspicion = `seems to be of another cluster (${reason})`;
  switch (relation) {
    case 'same':
    case 'ancestor':
      return undefined;
    case 'unrelated':
      return `is of another cluster (${reason})`;
    case 'diverged': {
      // The cluster only lacks later writes of the data, as after a restore of an older backup.
      if (conflictRevision === undefined) {
        return undefined;
      }
      // A restored cluster conflicts with its own backups. So does a clone on other hosts, such as staging, or a twin.
      if (!isSamePlace || mayBeTwin) {
        return suspicion;
      }
      // Two installations with etcd's default URL look like one place, and their first few writes can be equal.
      const isEarlyFork = rescuedRevision === undefined && conflictRevision <= bootstrap.revisionsMax;
      return hasDefaultUrl && isEarlyFork ? suspicion : undefined;
    }
    case 'unknown': {
      // Members speak against the data only if both sides list some, and have neither an id nor a URL in common.
      if (!isKnown || isSamePlace) {
        return undefined;
      }
      // A host without data that replaces a lost one often has only its name.
      const mayBeReplacement = sharesName && cluster.history === undefined;
      return mayBeReplacement ? undefined : suspicion;
    }
  }
}
