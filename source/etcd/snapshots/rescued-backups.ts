import { findRescuedRevision } from '../../../node-core/formats/membership/rescued-cluster.js';
import { type ClusterIdentity, compareClusters, type Rescue } from '../identity/compare-clusters.js';
import { readSnapshotIdentity } from '../identity/snapshot-identity.js';
import type { ListedSnapshot } from './listed-file.js';
import { openSnapshotFile } from './snapshot-file.js';

/** The cluster that a rescue has made from an earlier cluster, from its data up to `revision`. */
export type Successor = Pick<Rescue, 'clusterId' | 'revision'>;

/**
 * Finds the clusters in a list that were rescued since, by this host's record and by the listed backups.
 * @param files the newest first
 * @returns the successors by the id before the rescue
 */
export async function findSuccessors(
  files: readonly ListedSnapshot[],
  rescues: readonly Rescue[],
): Promise<ReadonlyMap<bigint, Successor>> {
  const newest = new Map(
    files
      .toReversed()
      .flatMap((file) =>
        'clusterId' in file && file.clusterId !== undefined ? [[file.clusterId, file] as const] : [],
      ),
  );
  const listedIds = [...newest.keys()].filter((id) => findRescuedRevision(id) !== undefined);
  const successors = new Map<bigint, Successor>();
  for (const clusterId of new Set([...listedIds, ...rescues.toReversed().map((each) => each.clusterId)])) {
    const atMs = newest.get(clusterId)?.savedAtMs ?? Infinity;
    const later = { ...(await readIdentity(newest.get(clusterId))), clusterId };
    for (const [id, file] of [...newest].filter(([, { savedAtMs }]) => savedAtMs < atMs)) {
      const earlier = { revision: file.revision, ...(await readIdentity(file)), clusterId: id };
      const { rescuedRevision } = compareClusters(earlier, later, rescues);
      if (rescuedRevision !== undefined && !descendsFrom(earlier, later, rescues)) {
        successors.set(id, { clusterId, revision: rescuedRevision });
      }
    }
  }
  return successors;
}

/** `compareClusters` follows rescues in both directions. Without the rescue that made `ancestor`, one direction is left. */
function descendsFrom(
  { clusterId }: ClusterIdentity,
  ancestor: ClusterIdentity,
  rescues: readonly Rescue[],
): boolean {
  const others = rescues.filter((each) => each.clusterId !== ancestor.clusterId);
  return compareClusters(ancestor, { clusterId }, others).rescuedRevision !== undefined;
}

/** Only plain files of this host are read. */
const readIdentity = async (listed: ListedSnapshot | undefined): Promise<ClusterIdentity | undefined> =>
  listed?.kind === 'snapshot'
    ? openSnapshotFile(listed.path)
        .then((file) => readSnapshotIdentity(file).finally(file.close))
        .catch(() => undefined)
    : undefined;
