import { findRescuedRevision } from '../../../../node-core/formats/membership/rescued-cluster.js';
import { formatList } from '../../../base/text/format-list.js';
import { formatAge, formatNumber, hexId } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { etcdscopeCommand, hostCommand } from '../../../etcd/distributions/typed-command.js';
import { compareClusters, type Rescue } from '../../../etcd/identity/compare-clusters.js';
import { defineRule, listSteps, type Verdict } from '../../finding.js';
import { type EarlierData, findEarlierData } from '../earlier-data.js';
import type { ClusterEvidence, OlderData, SeenCluster } from '../evidence.js';
import { newestRevision } from '../responding-members.js';
import { findSurvivingSide, nameSide } from '../split-brain.js';
import { describeDirectory } from '../start-doubt.js';

/** Revisions that the cluster may be behind what was seen, because a member that lags may respond. */
const revisionSlack = 1_000;

export const isFarBelow = (revision: number, seen: number): boolean => revision + revisionSlack < seen;

/**
 * Says whether the cluster differs from the cluster that was seen before at the same members:
 * `re-initialized` when it has another id, `rolled-back` when a rescue has left out revisions that were seen,
 * and `older` when its data went back.
 */
export function findReplacement(
  evidence: ClusterEvidence,
  seen: Pick<SeenCluster, 'clusterId' | 'revision'> & Partial<Pick<SeenCluster, 'seenAtMs'>>,
): 're-initialized' | 'rolled-back' | 'older' | undefined {
  const { clusterId, isUndecided, quorumRead } = evidence;
  if (clusterId === undefined || isUndecided) {
    return undefined;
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

const codes = ['cluster-reinitialized', 'revision-went-back', 'rescue-dropped-writes'] as const;
type Code = (typeof codes)[number];
export const sameClusterRule = defineRule('same-cluster', 'members', codes, judgeSameCluster, {
  all: ['follows-other-data'],
});

/**
 * Reports a cluster that took the place of another cluster. An empty etcd is healthy by all other rules.
 * Returns nothing when nothing is known about the members' past.
 */
export function judgeSameCluster(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const seen = evidence.seenBefore;
  const replacement = seen && findReplacement(evidence, seen);
  if (seen === undefined || replacement === undefined) {
    return [];
  }
  const now = formatNumber(newestRevision(evidence));
  const before = formatNumber(seen.revision);
  const age = formatAge(evidence.probedAtMs - seen.seenAtMs);
  const earlier =
    seen.clusterId === undefined
      ? `this host has data of the same members at revision ${before}, written ${age} ago`
      : `cluster ${hexId(seen.clusterId)} at revision ${before}, seen ${age} ago`;
  if (replacement === 'rolled-back') {
    return [reportRollback(evidence, seen, earlier)];
  }
  const data = findEarlierData(evidence, seen);
  return [
    {
      severity: 'critical',
      code: replacement === 're-initialized' ? 'cluster-reinitialized' : 'revision-went-back',
      title:
        replacement === 're-initialized'
          ? `the cluster was re-initialized: the previous cluster had revision ${before}, this cluster has ${now}`
          : `the data went back from revision ${before} to ${now}`,
      why: 'if nobody did this on purpose, data is lost although etcd is healthy: Kubernetes no longer knows its objects, and kubelets terminate pods that it does not know',
      evidence: `${earlier}; now cluster ${hexId(evidence.clusterId ?? 0n)} at revision ${now}`,
      next: listSteps(
        ...adviseRecovery(evidence, seen, data),
        'if the cluster was restored or rebuilt on purpose, accept it with triage --accept-cluster',
      ),
      commands: [
        ...(data.directory === undefined ? [] : [hostCommand('etcdscope', 'open', data.directory.path)]),
        etcdscopeCommand('recover'),
        etcdscopeCommand('triage', '--accept-cluster'),
      ],
    },
  ];
}

function adviseRecovery(
  evidence: ClusterEvidence,
  { olderData, absentPeers = [] }: SeenCluster,
  data: EarlierData,
): readonly string[] {
  const surviving = findSurvivingSide(evidence);
  if (surviving !== undefined) {
    return [
      `restore nothing: the earlier cluster still runs on ${nameSide(surviving)}. The recover command shows how to join it`,
    ];
  }
  const condition =
    absentPeers.length === 0
      ? ''
      : `if the earlier cluster still runs at ${formatList(absentPeers.map(safeText))}, join it. Otherwise `;
  return [
    olderData.length === 0 ? adviseSearch(evidence) : describeOlderData(olderData, evidence.probedAtMs),
    `${condition}restore the newest data: the recover command shows how. ${describeEarlierBackup(data, evidence.probedAtMs)}`,
  ];
}

/** A rescue is no accident, so this is only a warning. */
const reportRollback = (
  { clusterId = 0n }: ClusterEvidence,
  seen: SeenCluster,
  earlier: string,
): Verdict<Code> => ({
  severity: 'warning',
  code: 'rescue-dropped-writes',
  title: `the cluster was rescued from revision ${formatNumber(findRescuedRevision(clusterId) ?? 0)}, without the later writes up to ${formatNumber(seen.revision)}`,
  why: 'these writes are only in the old data, which rescue and rejoin keep in the data directory of each host',
  evidence: `${earlier}; now cluster ${hexId(clusterId)}`,
  next: 'if that was intended, accept the rescued cluster',
  commands: [etcdscopeCommand('triage', '--accept-cluster')],
});

const adviseSearch = ({ host }: ClusterEvidence): string =>
  `stop the API servers, so that no more data is lost. Then look for the old data: ${
    host?.etcd?.dataDirectory === undefined
      ? 'run etcdscope triage as root on each host of a member, which names older data directories there'
      : 'this run has found none on this host, so search its other disks and the hosts of other members for a file snap/db'
  }`;

/** Safe text, without a final period. */
export function describeEarlierBackup({ backup, hasLaterBackup }: EarlierData, nowMs: number): string {
  if (backup === undefined) {
    return 'No backup is known to have the earlier data, and recent backups may lack it';
  }
  const later = hasLaterBackup ? '. Later backups may lack that data' : '';
  return `The last backup known to have the earlier data is ${safeText(backup.path)}, ${formatAge(nowMs - backup.savedAtMs)} old${later}`;
}

function describeOlderData(all: readonly OlderData[], nowMs: number): string {
  const places = all.map((data) => describeDirectory(data, nowMs));
  return `stop the API servers, so that no more data is lost. This host still has older data: ${places.join(', ')}`;
}
