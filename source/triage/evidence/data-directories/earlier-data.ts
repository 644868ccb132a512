/** Finds the newest data of a cluster that another cluster has replaced. */

import { findRescuedRevision } from '../../../../node-core/formats/membership/rescued-cluster.js';
import { formatAge } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { chooseSide, isFarBelow } from '../../../etcd/identity/choose-side.js';
import { compareClusters, type Rescue } from '../../../etcd/identity/compare-clusters.js';
import type { OlderData } from '../../../etcd/snapshots/older-data.js';
import type { UploadedBackup } from '../backups/stores.js';
import type { ClusterEvidence, SeenCluster } from '../cluster/evidence.js';
import { isFromSnapshot, newestRevision } from '../cluster/responding-members.js';

/** A cluster that has run without its earlier data for a week was rebuilt on purpose. */
export const ageOfDataMaxMs = 7 * 86_400_000;

/** The directory with the highest revision may be from an incident long ago, because a restore can lower the revision. */
export const findLastDirectory = ({
  lastCopy,
  olderData,
  revision,
  seenAtMs,
}: SeenCluster): OlderData | undefined =>
  lastCopy ??
  olderData.find((data) =>
    ['own', 'either'].includes(chooseSide(data, { revision, writtenAtMs: seenAtMs }).keep),
  ) ??
  olderData
    .filter(({ writtenAtMs }) => writtenAtMs < seenAtMs)
    .toSorted((a, b) => b.writtenAtMs - a.writtenAtMs)[0] ??
  olderData[0];

/** True if somebody has restored the present cluster, so that another restore would give up its writes since then. */
export const isRestored = (evidence: ClusterEvidence, { restoredData }: SeenCluster): boolean =>
  restoredData !== undefined || isFromSnapshot(evidence);

export type EarlierCheck = (backup: {
  readonly savedAtMs: number;
  readonly revision?: number | undefined;
  readonly clusterId?: bigint | undefined;
}) => boolean;

/**
 * Backup jobs continue with the new cluster, which has the same members. So a backup counts only if its time, its
 * revision or its cluster id rules the new cluster out.
 */
export function createEarlierCheck(evidence: ClusterEvidence, seen: SeenCluster): EarlierCheck {
  const last = findLastDirectory(seen);
  const aliveAtMs = Math.max(
    seen.seenAtMs,
    last && (last === seen.lastCopy || last.revision >= seen.revision) ? last.writtenAtMs : 0,
  );
  return ({ savedAtMs, revision = 0, clusterId }) =>
    savedAtMs <= aliveAtMs ||
    (savedAtMs < evidence.probedAtMs && revision >= seen.revision && revision > newestRevision(evidence)) ||
    (clusterId !== undefined && clusterId === seen.clusterId && clusterId !== evidence.clusterId);
}

export interface EarlierData {
  /** Undefined if this host has no directory, or if the backup is newer. */
  readonly directory: OlderData | undefined;
  readonly backup: UploadedBackup | undefined;
  /** True if there is a later backup, which is not known to be of the earlier cluster. */
  readonly hasLaterBackup: boolean;
}

export function findEarlierData(evidence: ClusterEvidence, seen: SeenCluster): EarlierData {
  const { backups = [], stores = [], lastSnapshot } = evidence;
  const places = [...backups, ...stores.flatMap(({ isMain, contents }) => (isMain && contents) || [])];
  const newest = places.flatMap<UploadedBackup>((place) => place.newest ?? []);
  const isEarlier = createEarlierCheck(evidence, seen);
  const [backup] = [
    ...places.flatMap(({ ofEarlierCluster }) => ofEarlierCluster ?? []),
    ...newest.filter(isEarlier),
    ...(lastSnapshot && isEarlier({ ...lastSnapshot, clusterId: seen.clusterId }) ? [lastSnapshot] : []),
  ].toSorted((a, b) => b.savedAtMs - a.savedAtMs);
  const savedAtMs = backup?.savedAtMs ?? 0;
  const last = findLastDirectory(seen);
  // An idle cluster writes nothing, so a directory with the revision that was seen was still current at that time.
  const currentAtMs = last && Math.max(last.writtenAtMs, last.revision === seen.revision ? seen.seenAtMs : 0);
  return {
    directory: (currentAtMs ?? 0) >= savedAtMs ? last : undefined,
    backup,
    hasLaterBackup: newest.some((each) => each.savedAtMs > savedAtMs),
  };
}

/**
 * Says whether the cluster differs from the cluster that was seen before at the same members:
 * `re-initialized` when it has another id, `rolled-back` when a rescue has left out revisions that were seen,
 * and `older` when its data went back.
 */
export function findReplacement(
  evidence: ClusterEvidence,
  seen: Pick<SeenCluster, 'clusterId' | 'revision'> & Partial<Pick<SeenCluster, 'seenAtMs' | 'isDisjoint'>>,
): 're-initialized' | 'rolled-back' | 'older' | undefined {
  const { clusterId, isUndecided, quorumRead } = evidence;
  if (clusterId === undefined || isUndecided) {
    return undefined;
  }
  if (seen.isDisjoint === true) {
    return 're-initialized';
  }
  if (seen.clusterId !== undefined && clusterId !== seen.clusterId) {
    const { relation } = compareClusters(seen, { clusterId }, assumeRescue(clusterId, seen.clusterId));
    return relation === 'ancestor' ? undefined : relation === 'diverged' ? 'rolled-back' : 're-initialized';
  }
  // Without a quorum, the members with the newest data may be silent.
  if (!quorumRead.known) {
    return undefined;
  }
  // A linearizable read is never behind a revision that was seen before it began.
  const wasSeenBefore = seen.seenAtMs !== undefined && seen.seenAtMs < evidence.probedAtMs;
  const { revision } = quorumRead.value;
  const isBehind =
    wasSeenBefore && revision !== undefined
      ? Math.max(revision, newestRevision(evidence)) < seen.revision
      : isFarBelow(newestRevision(evidence), seen.revision);
  return isBehind ? 'older' : undefined;
}

/**
 * Reconstructs the record of a rescue from the cluster id, because only the host and the user that ran the rescue have
 * that record. It assumes that a rescued cluster continues the cluster that had the same members before.
 */
export function assumeRescue(
  clusterId: bigint | undefined,
  previousId: bigint | undefined,
): readonly Rescue[] {
  const revision = findRescuedRevision(clusterId);
  return clusterId === undefined || revision === undefined || (previousId ?? clusterId) === clusterId
    ? []
    : [{ clusterId, revision, previous: { clusterId: previousId, members: [] }, atMs: 0 }];
}

/** The text has no final period. */
export function describeEarlierBackup({ backup, hasLaterBackup }: EarlierData, nowMs: number): string {
  if (backup === undefined) {
    return 'No backup is known to have the earlier data, and recent backups may lack it';
  }
  const later = hasLaterBackup ? '. Later backups may lack that data' : '';
  return `The last backup known to have the earlier data is ${safeText(backup.path)}, ${formatAge(nowMs - backup.savedAtMs)} old${later}`;
}
