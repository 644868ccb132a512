import { findRescuedRevision } from '../../../../node-core/formats/membership/rescued-cluster.js';
import { formatList } from '../../../base/text/format-list.js';
import { clockTime, formatAge, formatNumber, hexId } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { controlPlaneOf, supervisorOf } from '../../../etcd/distributions/registry.js';
import { toCommand } from '../../../etcd/distributions/steps/remedy-step.js';
import { stopUnits } from '../../../etcd/distributions/steps/units.js';
import { describeForeignCluster, type ForeignCluster } from '../../../etcd/identity/foreign-cluster.js';
import type { OlderData } from '../../../etcd/snapshots/older-data.js';
import { message, type Text } from '../../../messages/message.js';
import { onExamined, onOtherHost, withoutCluster } from '../../../messages/typed-command.js';
import type { ClusterEvidence, HistoryBreak, SeenCluster } from '../../evidence/cluster/evidence.js';
import { newestRevision } from '../../evidence/cluster/responding-members.js';
import {
  describeEarlierBackup,
  type EarlierData,
  findEarlierData,
  findLastDirectory,
  findReplacement,
  isRestored,
} from '../../evidence/data-directories/earlier-data.js';
import { findHostEtcd, findLocal } from '../../evidence/host/own-member.js';
import { findSurvivingSide, nameSide } from '../../evidence/split-brain/sides.js';
import { describeDirectory } from '../../evidence/start/start-doubt.js';
import { buildTitle } from '../../evidence/title.js';
import { type Advice, joinSteps, listSteps } from '../../result/finding.js';
import { buildStep, joinAdvice } from '../advice.js';
import { type Codes, defineRule, type Verdict } from '../rule.js';
import { explainWipe } from '../steps/prevent-wipe.js';

const codes = {
  'cluster-reinitialized': {
    severities: ['critical'],
    when: "The members have another cluster id than before, or this host's member has begun empty while its data lies below or above its data directory.",
    threshold:
      'Such data counts if it is at most three levels away, was written in the last 7 days, and the cluster is at most 1,000 revisions ahead of it. It is a warning after a [restore on kops](distributions.md#kops).',
  },
  'revision-went-back': {
    severities: ['critical'],
    when: "The cluster's revision is lower than in an earlier run of etcdscope, or lower than in an old data directory on this host.",
    threshold:
      'A data directory counts if it is more than 1,000 revisions ahead, and was written in the last 7 days. If only the open inspector has seen the lost writes, it is a warning, which stays until the inspector ends. It is also a warning after a [restore on kops](distributions.md#kops).',
  },
  'rescue-dropped-writes': {
    severities: ['warning'],
    when: 'A rescue has dropped revisions that etcdscope had seen in this cluster.',
  },
  'cluster-replaced': {
    severities: ['critical'],
    when: 'Another cluster id has appeared at the address of an open inspector.',
    threshold:
      'Only the inspector reports it, in place of all other findings. `ctrl+n` [connects to that cluster](../inspector.md#another-cluster-id).',
  },
} satisfies Codes;
type Code = keyof typeof codes;
export const sameClusterRule = defineRule({
  id: 'same-cluster',
  link: 'membership',
  subject: 'members',
  section: 'peers',
  traits: ['follows-other-data'],
  codes,
  judge: judgeSameCluster,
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
      ...(replacement === 're-initialized'
        ? buildTitle(
            'the cluster was re-initialized',
            `the previous cluster had revision ${before}, this cluster has ${now}`,
          )
        : buildTitle(`the data went back from revision ${before}, and is now at ${now}`)),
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
    // The links of a replaced cluster cannot be observed.
    link: 'none',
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

const adviseSearch = (evidence: ClusterEvidence): Text =>
  message`then look for the old data: ${
    findLocal(evidence)?.etcd?.dataDirectory === undefined
      ? message`run ${onOtherHost('triage')} as root on each host of a member, which names older data directories there`
      : 'this run has found none on this host, so search its other disks and the hosts of other members for a file snap/db'
  }`;

function describeOlderData(all: readonly OlderData[], nowMs: number): string {
  const places = all.map((data) => describeDirectory(data, nowMs));
  return `this host still has older data: ${places.join(', ')}`;
}
