/**
 * Reports a cause that stops many workloads, or all. The problem of a single workload is left to its owner, and is only
 * counted.
 */

import { compareTexts, type Group, listGroups, sumOf } from '../../../base/collections.js';
import { dayMs, formatAge, formatCount, minuteMs } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { quoteLine } from '../../../host/logs/quote.js';
import { changeWithKubectl } from '../../../messages/kubectl.js';
import { hostCommand } from '../../../messages/typed-command.js';
import { findClusterTime } from '../../evidence/kubernetes/cluster-time.js';
import { isHalted } from '../../evidence/kubernetes/etcd-outage.js';
import type {
  BlockedGroup,
  KubernetesEvidence,
  PodCount,
  WorkloadEvidence,
} from '../../evidence/kubernetes/evidence.js';
import { formatNames } from '../../evidence/kubernetes/names.js';
import { buildTitle } from '../../evidence/title.js';
import { isProblem } from '../../result/severity.js';
import { buildStep, joinAdvice } from '../advice.js';
import { defineRule, reportInGrace, reportOk, type Verdict } from '../rule.js';
import { showObjects } from '../steps/view-commands.js';
import { explainClosedNodes, hasAutoscaler, scaleUpMaxMs } from './closed-nodes.js';
import { judgeNodes } from './nodes.js';
import { judgeWebhooks } from './webhooks.js';

const code = 'workloads-blocked';
type Blockage = Verdict<typeof code>;

export const workloadsRule = defineRule({
  id: 'workloads',
  link: 'essentials',
  subject: 'nodes',
  section: 'workloads',
  traits: ['blames-no-file'],
  codes: {
    'workloads-blocked': {
      severities: ['warning'],
      when: 'One cause keeps many pods from running, or a workload keeps creating pods that fail.',
      threshold: '[Blocked workloads](#blocked-workloads) lists the limits of each case.',
    },
  },
  judge: judgeWorkloads,
});

/**
 * The number of workloads, and the share of all pods, from which a cause concerns the cluster. Any large cluster has a
 * few workloads with the same mistake, so the share counts too.
 */
const many = { workloads: 3, share: 0.25 } as const;
/** The pods of a drain that works have another node within seconds. */
const cordonGraceMs = minuteMs;
/** A workload floods the cluster with failed pods if it has this many, and this many of them are recent. */
const flood = { pods: 50, recent: 10 } as const;

const blockage = { code, severity: 'warning' } as const;

function judgeWorkloads(evidence: KubernetesEvidence): readonly Blockage[] {
  return isHalted(evidence) ? [] : [...judgeRejectedPods(evidence), ...judgeBlockedPods(evidence)];
}

function judgeBlockedPods(evidence: KubernetesEvidence): readonly Blockage[] {
  const { judgedAtMs } = findClusterTime(evidence);
  const groups = evidence.podTally?.items ?? [];
  if (groups.length === 0) {
    return [];
  }
  const failed = groups.filter(({ first }) => first.stage === 'failed');
  // A node that is down explains the pods that wait for a node.
  const hasNodeFault = judgeNodes(evidence).some(
    ({ severity, isInGrace }) => isProblem(severity) || isInGrace,
  );
  const waiting = groups.filter(
    ({ first }) => first.stage === 'starting' || (first.stage === 'pending' && !hasNodeFault),
  );
  return [
    ...waiting.map((group) => judgeWaiting(group, evidence, judgedAtMs)),
    ...failed.map(judgeFlood),
  ].filter((verdict) => verdict !== undefined);
}

const nameWorkloads = ({ workloadNames, workloads }: PodCount): string =>
  formatNames(workloadNames, workloads);

function describeWait({ first, oldestMs, all }: BlockedGroup, nowMs: number): readonly string[] {
  const waited = all.pods === 1 ? 'has waited for' : 'have waited for up to';
  return [
    first.sharedCause,
    `${formatCount(all.pods, 'pod')} of ${nameWorkloads(all)} ${waited} ${formatAge(nowMs - oldestMs)}`,
  ];
}

function judgeWaiting(
  group: BlockedGroup,
  evidence: KubernetesEvidence,
  nowMs: number,
): Blockage | undefined {
  const waitedMs = nowMs - group.oldestMs;
  const shared = judgeShared(group, evidence, nowMs);
  const closed =
    waitedMs > cordonGraceMs ? explainClosedNodes(group, evidence, shared !== undefined) : undefined;
  const why = 'new and evicted pods stay Pending until a node accepts them';
  const verdict = closed ? { ...blockage, why, evidence: describeWait(group, nowMs), ...closed } : shared;
  const mayGetNode = group.first.cause === 'FailedScheduling' && waitedMs <= scaleUpMaxMs;
  if (verdict === undefined || !mayGetNode || !hasAutoscaler(group, evidence)) {
    return verdict;
  }
  const title = `pods of ${nameWorkloads(group.all)} have waited ${formatAge(waitedMs)} for a node from the autoscaler`;
  const recent = reportInGrace(title, scaleUpMaxMs);
  // A cluster is not called healthy while a large share of its pods waits.
  return { ...(shared ? recent : reportOk(title)), why: recent.why, evidence: verdict.evidence };
}

function judgeShared(
  group: BlockedGroup,
  { podTally }: KubernetesEvidence,
  nowMs: number,
): Blockage | undefined {
  const { first, all, overdue } = group;
  const { wanted = 0, total = 0, read = 0 } = podTally ?? {};
  if (overdue.workloads < many.workloads || overdue.pods < many.share * (wanted + total - read)) {
    return undefined;
  }
  return {
    ...blockage,
    subject: nameWorkloads(overdue),
    ...buildTitle(`pods of ${formatCount(all.workloads, 'workload')} do not start`, safeText(first.cause)),
    why: 'these workloads share one cause, so it probably lies outside them',
    evidence: describeWait(group, nowMs),
    next: 'fix this cause. The pods then start by themselves',
    commands: [showObjects('pods', { isEverywhere: true, onlyUnhealthy: true })],
  };
}

function judgeFlood({ firstRecent: first, all, overdue }: BlockedGroup): Blockage | undefined {
  if (first === undefined || all.pods < flood.pods || all.pods - overdue.pods < flood.recent) {
    return undefined;
  }
  const { namespace, workload, workloadName, cause } = first;
  const name = `${workload.kind.toLowerCase()}/${workload.name}`;
  return {
    ...blockage,
    subject: workloadName,
    ...buildTitle(`${workloadName} keeps creating pods that fail`, safeText(cause)),
    why: 'each failed pod is replaced at once and stays in etcd, which loads the whole control plane',
    evidence: [quoteLine(first), `at least ${formatCount(all.pods, 'pod')} have failed`],
    ...joinAdvice(
      buildStep(
        `correct the ${workload.kind}, so that its pods fit their node. A pod with spec.nodeName bypasses the scheduler`,
        changeWithKubectl('edit', '-n', namespace, name),
      ),
      buildStep(
        'list the failed pods, and delete them when you no longer need them',
        hostCommand('kubectl', 'get', 'pods', '-n', namespace, '--field-selector=status.phase=Failed'),
      ),
    ),
  };
}

/** An installer may create a Deployment shortly before the ServiceAccount or the webhook that its pods need. */
const graceMs = minuteMs;

/** The messages of a ResourceQuota and a LimitRange, which limit one tenant on purpose. */
const tenantLimit = /^(?:exceeded|failed) quota|(?:usage|ratio) per (?:Pod|Container) is/u;

/** Removes the name of the rejected object. */
const findReason = ({ failure }: WorkloadEvidence): string =>
  (failure?.message ?? '').replace(
    /^(?:Failed to create new replica set "[^"]*": )?(?:\S+ "[^"]*" is forbidden: |Internal error occurred: )?/u,
    '',
  );

/** The first clause names the policy or webhook, and Gatekeeper adds its constraint in brackets. */
const identifyCause = (workload: WorkloadEvidence): string | undefined =>
  /^.*?(?:: \[[^\]]*\]|: |$)/su.exec(findReason(workload))?.[0];

const countMissing = (workloads: readonly WorkloadEvidence[]): number =>
  sumOf(workloads, ({ desired, existing }) => desired - existing);

/**
 * Reports a policy or webhook that rejects the pods of many workloads. No pod shows that, because none is created.
 * A new policy leaves running pods alone, so it blocks only a small share of a large cluster at first. It counts anyway
 * if it has recently begun to block several namespaces.
 */
function judgeRejectedPods(evidence: KubernetesEvidence): readonly Blockage[] {
  const { rejected = [], wanted = 0, total = 0, read = 0 } = evidence.podTally ?? {};
  const { judgedAtMs } = findClusterTime(evidence);
  if (rejected.length === 0) {
    return [];
  }
  const hasDeadWebhook = judgeWebhooks(evidence).some(({ severity }) => isProblem(severity));
  const overdue = rejected
    .filter((each) => judgedAtMs - each.sinceMs > graceMs && !tenantLimit.test(findReason(each)))
    .filter((each) => !(hasDeadWebhook && findReason(each).includes('failed calling webhook')))
    .toSorted((a, b) => compareTexts(a.namespace, b.namespace) || compareTexts(a.name, b.name));
  const isWidespread = (group: Group<WorkloadEvidence>): boolean => {
    // Each namespace has its own level of Pod Security, so equal messages do not show a new policy.
    const recent = group.filter(
      (each) => judgedAtMs - each.sinceMs < dayMs && !findReason(each).startsWith('violates PodSecurity'),
    );
    return (
      new Set(recent.map(({ namespace }) => namespace)).size >= many.workloads ||
      (group.length >= many.workloads && countMissing(group) >= many.share * (wanted + total - read))
    );
  };
  return listGroups(overdue, identifyCause).filter(isWidespread).map(reportRejected);
}

function reportRejected(group: Group<WorkloadEvidence>): Blockage {
  const names = formatNames(group.map(({ namespace, name }) => safeText(`${namespace}/${name}`)));
  return {
    ...blockage,
    subject: names,
    title: `the API server rejects the pods of ${formatCount(group.length, 'workload')}`,
    why: 'these workloads cannot start, scale up or replace a pod, all for one cause',
    evidence: [
      quoteLine({ message: findReason(group[0]) }),
      `${names} lack ${formatCount(countMissing(group), 'pod')}`,
    ],
    next: 'correct whatever rejects the pods, or make the pods comply. The controller tries again within 17 minutes',
    commands: [showObjects('deployments', { isEverywhere: true, onlyUnhealthy: true })],
  };
}
