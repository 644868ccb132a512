import { findRescuedRevision } from '../../../../node-core/formats/membership/rescued-cluster.js';
import { formatList } from '../../../base/text/format-list.js';
import { clockTime, formatAge, formatNumber, hexId } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { locateInStore, noMarkerMessage } from '../../../etcd/distributions/manager-store.js';
import { controlPlaneOf, distributionOf, supervisorOf } from '../../../etcd/distributions/registry.js';
import { toCommand } from '../../../etcd/distributions/steps/remedy-step.js';
import { stopUnits } from '../../../etcd/distributions/steps/units.js';
import { isFarBelow } from '../../../etcd/identity/choose-side.js';
import { compareClusters, type Rescue } from '../../../etcd/identity/compare-clusters.js';
import { describeForeignCluster, type ForeignCluster } from '../../../etcd/identity/foreign-cluster.js';
import type { Text } from '../../../messages/message.js';
import { message } from '../../../messages/message.js';
import { onExamined, onOtherHost, withoutCluster } from '../../../messages/typed-command.js';
import {
  type Advice,
  buildStep,
  defineRule,
  joinAdvice,
  joinSteps,
  listSteps,
  type Verdict,
} from '../../result/finding.js';
import { type EarlierData, findEarlierData, findLastDirectory, isRestored } from '../../evidence/data-directories/earlier-data.js';
import type { ClusterEvidence, HistoryBreak, OlderData, SeenCluster } from '../../evidence/cluster/evidence.js';
import { findHostEtcd } from '../../evidence/host/own-member.js';
import { findValue } from '../../evidence/probe-result.js';
import { newestRevision } from '../../evidence/cluster/responding-members.js';
import { findSurvivingSide, nameSide } from '../../evidence/split-brain/sides.js';
import { describeDirectory } from '../../evidence/start/start-doubt.js';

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

const codes = [
  'cluster-reinitialized',
  'revision-went-back',
  'rescue-dropped-writes',
  'cluster-replaced',
] as const;
type Code = (typeof codes)[number];
export const sameClusterRule = defineRule('same-cluster', 'members', codes, judgeSameCluster, {
  all: ['follows-other-data'],
});

/**
 * Reports a cluster that took the place of another cluster. An empty etcd is healthy by all other rules.
 * Returns nothing when nothing is known about the members' past.
 */
export function judgeSameCluster(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  if (evidence.replacedBy !== undefined) {
    return [reportReplaced(evidence.replacedBy)];
  }
  const seen = evidence.seenBefore;
  const replacement = seen && findReplacement(evidence, seen);
  if (seen === undefined || replacement === undefined) {
    const { lastBreak } = evidence.history;
    return lastBreak === undefined ? [] : [reportBreak(lastBreak)];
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
  const advice = adviseRecovery(evidence, seen, data);
  return [
    {
      severity: 'critical',
      code: replacement === 're-initialized' ? 'cluster-reinitialized' : 'revision-went-back',
      title:
        replacement === 're-initialized'
          ? `the cluster was re-initialized: the previous cluster had revision ${before}, this cluster has ${now}`
          : `the data went back from revision ${before} to ${now}`,
      why: 'if nobody did this on purpose, data is lost although etcd is healthy: Kubernetes no longer knows its objects, and kubelets terminate pods that it does not know',
      evidence: [earlier, `now cluster ${hexId(evidence.clusterId ?? 0n)} at revision ${now}`],
      next: advice.next,
      commands: [
        ...(advice.commands ?? []),
        ...(data.directory === undefined ? [] : [withoutCluster('open', data.directory.path)]),
        onExamined('recover'),
      ],
      ...describeCopy(seen, `from ${before} to ${now}`),
    },
  ];
}

/** A copy of the newest earlier data is only a warning: its revision is lower even if no key is missing. */
const describeCopy = (seen: SeenCluster, revisions: string) =>
  seen.restoredData !== undefined &&
  seen.restoredData.path === findLastDirectory(seen)?.path &&
  ({
    severity: 'warning',
    title: `the cluster was restored, and its revision went ${revisions}`,
    why: `it has most of the keys that were sampled in ${safeText(seen.restoredData.path)}. If an older backup was restored, the later writes are only in that directory`,
  } as const);

/** Only a warning, because it stays for the whole connection, and must not hide a later outage. */
function reportReplaced(foreign: ForeignCluster): Verdict<Code> {
  return {
    severity: 'critical',
    code: 'cluster-replaced',
    title: 'another cluster responds at this address',
    why: 'etcd was rescued, restored or re-initialized, or the address leads elsewhere now. This session neither reads nor changes that cluster',
    evidence: describeForeignCluster(foreign),
    next: 'press ctrl+n to connect to it. This session continues if the earlier cluster returns',
    commands: [],
  };
}

function reportBreak({ atMs, seenRevision, revision }: HistoryBreak): Verdict<Code> {
  const what = revision < seenRevision ? 'went back' : 'was replaced, and went';
  return {
    severity: 'warning',
    code: 'revision-went-back',
    title: `the data ${what} from revision ${formatNumber(seenRevision)} to ${formatNumber(revision)}`,
    why: 'etcd was restored or lost data, or another etcd has this address. Clients that kept running may miss changes',
    evidence: `at ${clockTime(atMs)}, etcd no longer had writes that this connection had seen`,
    next: listSteps(
      'check that the address leads to the cluster that you mean',
      'after a restore, restart the clients that watch etcd, such as API servers',
      'start etcdscope again to clear this finding',
    ),
    commands: [],
  };
}

function adviseRecovery(evidence: ClusterEvidence, seen: SeenCluster, data: EarlierData): Advice {
  const { olderData, absentPeers = [] } = seen;
  const acceptance = message`accept it on each host that reports this: ${onExamined('triage', '--accept-cluster')}`;
  const alternative = message`If the cluster was restored or rebuilt on purpose, do none of this, and ${acceptance}`;
  const surviving = findSurvivingSide(evidence);
  if (surviving !== undefined) {
    return buildStep([
      message`restore nothing: the earlier cluster still runs on ${nameSide(surviving)}. The recover command shows how to join it. ${alternative}`,
    ]);
  }
  if (isRestored(evidence, seen)) {
    return buildStep([
      ...explainWipe(evidence, seen),
      message`check that the cluster has the data that you want: it runs on restored data, and another restore gives up its later writes. If data is missing, the recover command names the earlier data. Otherwise ${acceptance}`,
    ]);
  }
  const condition =
    absentPeers.length === 0
      ? ''
      : `if the earlier cluster still runs at ${formatList(absentPeers.map(safeText))}, join it. Otherwise `;
  const place =
    olderData.length === 0 ? adviseSearch(evidence) : describeOlderData(olderData, evidence.probedAtMs);
  return joinAdvice(
    adviseApiStop(evidence, place),
    explainWipe(evidence, seen),
    message`${condition}restore the newest data: the recover command shows how. ${describeEarlierBackup(data, evidence.probedAtMs)}. ${alternative}`,
  );
}

function adviseApiStop(evidence: ClusterEvidence, place: Text): Advice {
  const etcd = findHostEtcd(evidence);
  const { apiServer } = controlPlaneOf(etcd?.installation);
  const stop = 'stop the API servers, so that no more data is lost';
  if (apiServer !== undefined) {
    return joinAdvice(
      buildStep(
        message`on every control plane host, ${stop}. To start them later: ${apiServer.start}`,
        ...apiServer.stop,
      ),
      place,
    );
  }
  const units = etcd?.controlPlaneUnits;
  if (units !== undefined) {
    return joinAdvice(buildStep(`on every master, ${stop}`, ...stopUnits(units).map(toCommand)), place);
  }
  return buildStep(
    joinSteps(
      supervisorOf(etcd).stopsApiServer
        ? 'run the recover command before you stop the API servers, because their service also runs etcd. Its steps stop them'
        : stop,
      place,
    ),
  );
}

/** Returns a step that keeps etcd-manager from emptying the cluster again. The text has no final period. */
export function explainWipe(evidence: ClusterEvidence, seen: SeenCluster): readonly string[] {
  const [cluster] = distributionOf(findHostEtcd(evidence)?.installation).managedClusters ?? [];
  const isLogged = findValue(evidence.hostLog)?.hasLoggedWipe === true;
  if (cluster === undefined || (!isLogged && isRestored(evidence, seen))) {
    return [];
  }
  const files = `the control files in ${safeText(locateInStore(cluster.store, 'control/'))}`;
  const cause = isLogged
    ? `etcd-manager started an empty cluster because ${files} were lost: ${cluster.log} says`
    : `etcd-manager starts an empty cluster if ${files} are lost. That is not proven here: see whether ${cluster.log} on any control plane host says`;
  return [
    `prevent a second wipe: check that no lifecycle rule of the bucket and no cleanup job deletes files in control/. ${cause} "${noMarkerMessage}"`,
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
  evidence: [earlier, `now cluster ${hexId(clusterId)}`],
  next: 'if that was intended, accept the rescued cluster',
  commands: [onExamined('triage', '--accept-cluster')],
});

const adviseSearch = ({ host }: ClusterEvidence): Text =>
  message`then look for the old data: ${
    host?.etcd?.dataDirectory === undefined
      ? message`run ${onOtherHost('triage')} as root on each host of a member, which names older data directories there`
      : 'this run has found none on this host, so search its other disks and the hosts of other members for a file snap/db'
  }`;

/** The text has no final period. */
export function describeEarlierBackup({ backup, hasLaterBackup }: EarlierData, nowMs: number): string {
  if (backup === undefined) {
    return 'No backup is known to have the earlier data, and recent backups may lack it';
  }
  const later = hasLaterBackup ? '. Later backups may lack that data' : '';
  return `The last backup known to have the earlier data is ${safeText(backup.path)}, ${formatAge(nowMs - backup.savedAtMs)} old${later}`;
}

function describeOlderData(all: readonly OlderData[], nowMs: number): string {
  const places = all.map((data) => describeDirectory(data, nowMs));
  return `this host still has older data: ${places.join(', ')}`;
}
