/**
 * Reports a cause that stops many workloads, or all. The problem of a single workload is left to its owner, and is only
 * counted.
 */

import { formatAge, formatCount, minuteMs } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { etcdscopeCommand, hostCommand } from '../../../etcd/distributions/typed-command.js';
import { quoteLine } from '../../../host/logs/quote.js';
import { buildStep, defineRule, joinAdvice, type Verdict } from '../../finding.js';
import { isProblem } from '../../severity.js';
import { findClusterTime } from '../cluster-time.js';
import type { BlockedGroup, BlockedPod, KubernetesEvidence, PodCount } from '../evidence.js';
import { formatNames } from '../finding.js';
import { isEtcdOut } from './etcd.js';
import { judgeNodes } from './nodes.js';
import { judgeRejectedPods } from './rejected-pods.js';

const code = 'workloads-blocked';
type Blockage = Verdict<typeof code>;

export const workloadsRule = defineRule(
  'workloads',
  'nodes',
  [code],
  (evidence: KubernetesEvidence): readonly Blockage[] => [
    ...judgeRejectedPods(evidence, many),
    ...judgeWorkloads(evidence),
  ],
  {
    all: ['blames-no-file'],
  },
);

/** Any large cluster has a few workloads with the same mistake, so the share of all pods counts too. */
const many = { workloads: 3, share: 0.25 } as const;
/** The pods of a drain that works have another node within seconds. */
const cordonGraceMs = minuteMs;
/** A workload floods the cluster with failed pods if it has this many, and this many of them are recent. */
const flood = { pods: 50, recent: 10 } as const;

const blockage = { code, severity: 'warning' } as const;

function judgeWorkloads(evidence: KubernetesEvidence): readonly Blockage[] {
  const { judgedAtMs, halt } = findClusterTime(evidence);
  const groups = evidence.podTally?.items ?? [];
  if (groups.length === 0 || halt !== undefined || isEtcdOut(evidence)) {
    return [];
  }
  const failed = groups.filter(({ first }) => first.stage === 'failed');
  // A node that is down explains the pods that wait.
  const hasNodeFault = judgeNodes(evidence).some(
    ({ severity, isInGrace }) => isProblem(severity) || isInGrace,
  );
  const waiting = hasNodeFault ? [] : groups.filter(({ first }) => first.stage !== 'failed');
  return [
    ...waiting.map(
      (group) =>
        judgeUnschedulableNodes(group, evidence, judgedAtMs) ?? judgeShared(group, evidence, judgedAtMs),
    ),
    ...failed.map(judgeFlood),
  ].filter((verdict) => verdict !== undefined);
}

const nameWorkloads = ({ workloadNames, workloads }: PodCount): string =>
  formatNames(workloadNames, workloads);

function describeWait({ first, oldestMs, all }: BlockedGroup, nowMs: number): string {
  const waited = all.pods === 1 ? 'has waited for' : 'have waited for up to';
  return `${first.sharedCause}; ${formatCount(all.pods, 'pod')} of ${nameWorkloads(all)} ${waited} ${formatAge(nowMs - oldestMs)}`;
}

/** `0/2 nodes are available: 1 node(s) had untolerated taint {…}, 1 node(s) were unschedulable` */
const listReasons = (pod: BlockedPod): readonly string[] =>
  pod.stage === 'pending' ? pod.sharedCause.split(/[:,] \d+ /u).slice(1) : [];

const cordonReason = 'node(s) were unschedulable';
const isTaint = (reason: string): boolean => /^node\(s\) had (?:untolerated )?taint/u.test(reason);

/** Reports pods that no node accepts because of a cordon or a taint. */
function judgeUnschedulableNodes(
  group: BlockedGroup,
  { nodes }: KubernetesEvidence,
  nowMs: number,
): Blockage | undefined {
  const reasons = listReasons(group.first);
  const isOverdue = nowMs - group.oldestMs > cordonGraceMs;
  if (
    !isOverdue ||
    reasons.length === 0 ||
    !reasons.every((each) => each === cordonReason || isTaint(each))
  ) {
    return undefined;
  }
  const pending = {
    ...blockage,
    why: 'new and evicted pods stay Pending until a node accepts them',
    evidence: describeWait(group, nowMs),
  };
  if (!reasons.includes(cordonReason)) {
    // Workers may be tainted on purpose, and then the pod lacks a toleration.
    const hasOnlyMasters = nodes.items.length > 0 && nodes.items.every(({ isMaster }) => isMaster);
    return hasOnlyMasters ? { ...pending, ...taintedMasters } : undefined;
  }
  const cordoned = nodes.items.filter(({ isCordoned }) => isCordoned).map(({ name }) => name);
  const [first] = cordoned;
  if (first === undefined) {
    return undefined;
  }
  const names = formatNames(cordoned.map((name) => safeText(name)));
  return {
    ...pending,
    subject: names,
    title: `pods have no node to run on: ${names} ${cordoned.length === 1 ? 'is' : 'are'} cordoned`,
    next: 'if the maintenance of a node is over, uncordon it',
    commands: [hostCommand('kubectl', 'uncordon', first)],
  };
}

const taintedMasters = {
  title: 'pods have no node to run on: each node is a tainted master',
  ...joinAdvice(
    buildStep(
      'list the taints',
      hostCommand('kubectl', 'get', 'nodes', '-o', 'custom-columns=NAME:.metadata.name,TAINTS:.spec.taints'),
    ),
    buildStep(
      'join a worker. If the masters are meant to run workloads, remove kubeadm’s taint instead',
      hostCommand('kubectl', 'taint', 'nodes', '--all', 'node-role.kubernetes.io/control-plane-'),
    ),
  ),
};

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
    title: `pods of ${formatCount(all.workloads, 'workload')} do not start: ${safeText(first.cause)}`,
    why: 'these workloads share one cause, so it probably lies outside them',
    evidence: describeWait(group, nowMs),
    next: 'fix this cause. The pods then start by themselves',
    commands: [etcdscopeCommand('kube', 'get', 'pods', '-A', '--unhealthy')],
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
    title: `${workloadName} keeps creating pods that fail: ${safeText(cause)}`,
    why: 'each failed pod is replaced at once and stays in etcd, which loads the whole control plane',
    evidence: `${quoteLine(first)}; at least ${formatCount(all.pods, 'pod')} have failed`,
    ...joinAdvice(
      buildStep(
        `correct the ${workload.kind}, so that its pods fit their node. A pod with spec.nodeName bypasses the scheduler`,
        hostCommand('kubectl', 'edit', '-n', namespace, name),
      ),
      buildStep(
        'list the failed pods, and delete them when you no longer need them',
        hostCommand('kubectl', 'get', 'pods', '-n', namespace, '--field-selector=status.phase=Failed'),
      ),
    ),
  };
}
