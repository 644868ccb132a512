import { listGroups } from '../../../base/collections.js';
import { byteSize, formatAge, formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { restartKubeletCommand } from '../../../etcd/distributions/steps/pods.js';
import { message, type Text } from '../../../messages/message.js';
import { hostCommand, onOtherHost, type TypedCommand } from '../../../messages/typed-command.js';
import { findClusterTime, findOldLeases } from '../../evidence/kubernetes/cluster-time.js';
import type {
  DiskShortage,
  KubernetesEvidence,
  LeaseEvidence,
  NodeEvidence,
} from '../../evidence/kubernetes/evidence.js';
import {
  findComponent,
  findOwnNodeName,
  hasJustStarted,
  leaseTakeoverMs,
} from '../../evidence/kubernetes/host-state.js';
import { formatNames, thisHost } from '../../evidence/kubernetes/names.js';
import {
  absenceMaxMs,
  findJoiningNodes,
  findPlannedAbsences,
  findSilentNodes,
  hasBeenReady,
  nodeStartMs,
} from '../../evidence/kubernetes/node-lifecycle.js';
import { buildLastingTitle, buildTitle } from '../../evidence/title.js';
import { buildStep, joinAdvice } from '../advice.js';
import { type Codes, defineRule, reportInGrace, reportOk, type Verdict } from '../rule.js';
import { showKubelet } from '../steps/host-commands.js';
import { showObjects } from '../steps/view-commands.js';
import { blameNetworkPods } from './network-pods.js';

const codes = {
  'node-not-reporting': {
    severities: ['warning', 'critical'],
    when: 'A node does not renew its lease.',
    threshold:
      'Warning: the lease has not been renewed for 60 s. The limit is an hour for a worker that was cordoned beforehand, is shutting down, or is being removed.<br>Critical: a master is affected, or half of all nodes are.',
    traits: ['follows-restart'],
  },
  'all-nodes-not-reporting': {
    severities: ['critical'],
    when: 'No node renews its lease.',
    threshold: "No node's lease has been renewed for 60 s.",
    traits: ['follows-restart'],
  },
  'node-not-ready': {
    severities: ['warning', 'critical'],
    when: 'A node is not ready. It is critical if all nodes are not ready for the same reason.',
    threshold: 'The node has not been ready for 3 minutes.',
    traits: ['follows-restart'],
  },
  'node-pressure': {
    severities: ['warning'],
    when: 'A node reports memory, disk or PID pressure.',
  },
  'node-not-registered': {
    severities: ['warning'],
    when: "This host's kubelet runs, but the API server does not find its Node.",
  },
} satisfies Codes;
type Code = keyof typeof codes;

export const nodesRule = defineRule({
  id: 'nodes',
  link: 'essentials',
  subject: 'nodes',
  section: 'workloads',
  codes,
  judge: judgeNodes,
});

/** Judges whether the kubelets renew their leases, and what they say about their nodes. */
export function judgeNodes(evidence: KubernetesEvidence): readonly Verdict<Code>[] {
  const { nodeLeases } = evidence;
  const absent = findPlannedAbsences(evidence);
  const silent = findSilentNodes(evidence).filter(({ name }) => !absent.has(name));
  const joining = listAwaitingNetwork(evidence);
  const explained = new Set([...absent, ...joining, ...silent.map(({ name }) => name)]);
  const verdicts = [
    ...(silent.length === 0 ? [] : [reportSilent(silent, evidence)]),
    ...judgeReadiness(explained, evidence),
    ...reportRecent(explained, evidence),
    ...remarkOnNodes([...absent], 'down for removal or maintenance', absenceMaxMs),
    ...remarkOnNodes(joining, 'joining, and not ready yet', nodeStartMs),
    ...judgeRegistration(evidence),
  ];
  const count = nodeLeases.items.length - findOldLeases(nodeLeases.items, evidence).length;
  return verdicts.length > 0 || count === 0
    ? verdicts
    : [reportOk(`${formatCount(count, 'node')} ${count === 1 ? 'reports' : 'report'}`)];
}

function listAwaitingNetwork(evidence: KubernetesEvidence): readonly string[] {
  const joining = findJoiningNodes(evidence);
  return evidence.nodes.items
    .filter((node) => joining.has(node.name) && !hasBeenReady(node))
    .map(({ name }) => name);
}

function remarkOnNodes(nodes: readonly string[], state: string, maxMs: number): readonly Verdict<Code>[] {
  const names = formatNames(nodes.map((name) => safeText(name)));
  const title = `${nodes.length === 1 ? `node ${names} is` : `nodes ${names} are`} ${state}`;
  const why = `this is expected for a while. It is a warning after ${formatAge(maxMs)}`;
  return nodes.length === 0 ? [] : [{ ...reportOk(title, names), why }];
}

/**
 * Reports a running kubelet without a Node, if the read with the kubelet's kubeconfig has not found the Node. No other
 * host can detect this: the lease is deleted with the Node, and the kubelet creates neither again until its next start.
 */
export function judgeRegistration(evidence: KubernetesEvidence): readonly Verdict<Code>[] {
  const { identity = '', isNotFound } = evidence.kubeconfigs?.find(({ user }) => user === 'kubelet') ?? {};
  const name = /^system:node:(.+)/u.exec(identity)?.[1];
  const isSettled =
    findComponent(evidence, 'kubelet')?.state === 'healthy' &&
    !hasJustStarted(evidence, 'kubelet', leaseTakeoverMs);
  return name === undefined || isNotFound !== true || !isSettled
    ? []
    : [
        {
          code: 'node-not-registered',
          severity: 'warning',
          subject: thisHost,
          title: 'the kubelet runs, but this host has no Node',
          why: 'this host gets no pods. If a Node is deleted, its kubelet registers again only at its next start',
          evidence: `the API server does not find the Node ${safeText(name)}`,
          ...joinAdvice(
            buildStep('unless this host was removed on purpose, restart the kubelet', restartKubeletCommand),
            'restore the labels and taints of the Node. If no Node appears, the kubelet’s log says why',
          ),
        },
      ];
}

/** A node that has been dead for months must not date today's outage. */
function formatAges(agesMs: readonly number[]): string {
  const [shortest, longest] = [Math.min(...agesMs), Math.max(...agesMs)];
  return `${longest > 2 * shortest ? `${formatAge(shortest)} to ` : ''}${formatAge(longest)}`;
}

function reportSilent(silent: readonly LeaseEvidence[], evidence: KubernetesEvidence): Verdict<Code> {
  const { judgedAtMs, halt } = findClusterTime(evidence);
  const all = evidence.nodeLeases.items.length;
  const names = silent.map(({ name }) => safeText(name));
  const ages = silent.map(({ renewedAtMs }) => judgedAtMs - renewedAtMs);
  const isAll = silent.length === all && all > 1;
  const masters = new Set(evidence.nodes.items.flatMap(({ name, isMaster }) => (isMaster ? [name] : [])));
  const verb = halt !== undefined ? 'had' : isAll || silent.length === 1 ? 'has' : 'have';
  const nodes = silent.length === 1 ? `node ${names[0]}` : `${silent.length} of ${all} nodes`;
  const statement = isAll ? `no node ${verb} reported` : `${nodes} ${verb} not reported`;
  const duration = isAll ? formatAge(Math.min(...ages)) : formatAges(ages);
  const haltVerb = halt === 'stopped' ? 'stopped' : 'was cut off';
  return {
    code: isAll ? 'all-nodes-not-reporting' : 'node-not-reporting',
    severity:
      isAll || silent.some(({ name }) => masters.has(name)) || 2 * silent.length >= all
        ? 'critical'
        : 'warning',
    subject: formatNames(names),
    objectNames: names,
    ...(halt === undefined
      ? buildLastingTitle(statement, duration)
      : buildTitle(`${statement} for ${duration} when the API server ${haltVerb}`)),
    why: isAll
      ? 'Kubernetes does not know which pods run, and does not evict any'
      : `${silent.length === 1 ? 'its' : 'their'} pods may be gone or cut off; after five minutes they are evicted and replaced on other nodes, if their volumes allow it`,
    evidence: `etcd has no recent renewal of the ${silent.length === 1 ? 'lease' : 'leases'} of ${formatNames(names)}`,
    next: isAll
      ? [
          'when all nodes fail at once, the cause is rarely on the nodes. Check the address and the certificate that the kubelets use for the API server',
          'read the log of one kubelet',
        ]
      : adviseSilent(names, evidence),
    commands: showKubelet(
      evidence.host,
      names.find((name) => name === findOwnNodeName(evidence)) ?? names[0],
    ),
    object: silent.map(({ name }) => ({ kind: 'nodes', name }))[0],
  };
}

function adviseSilent([name = '', ...others]: readonly string[], evidence: KubernetesEvidence): Text {
  return others.length === 0 && name === findOwnNodeName(evidence)
    ? 'read the log of the kubelet of this host'
    : message`on ${others.length === 0 ? name : 'these hosts'}, check whether the machine and its kubelet are running. ${onOtherHost('triage')} works there too`;
}

interface NodeProblem {
  readonly node: NodeEvidence;
  readonly what: string;
  readonly code: 'node-not-ready' | 'node-pressure';
}

const pressures = {
  MemoryPressure: 'memory',
  DiskPressure: 'disk space',
  PIDPressure: 'process ids',
} as const;

/** Nodes with the same problem are one finding: a missing network plugin, for example, affects all nodes. */
function judgeReadiness(
  explained: ReadonlySet<string>,
  evidence: KubernetesEvidence,
): readonly Verdict<Code>[] {
  const { judgedAtMs } = findClusterTime(evidence);
  const problems = evidence.nodes.items
    .filter(({ name, createdAtMs }) => !explained.has(name) && judgedAtMs - createdAtMs > nodeStartMs)
    .flatMap((node) => listProblems(node, judgedAtMs));
  // A message can have a duration that differs between nodes: `pleg was last seen active 3m5.2s ago`.
  return listGroups(problems, ({ what }) => what.replaceAll(/\d[\d.hms]*/gu, '')).map(
    (group): Verdict<Code> => {
      const [{ code, what }] = group;
      const names = group.map(({ node }) => safeText(node.name));
      const isOwnDisk =
        what === pressures.DiskPressure &&
        group.length === 1 &&
        group[0].node.name === findOwnNodeName(evidence);
      const isReady = code === 'node-pressure';
      return {
        code,
        severity: !isReady && group.length === evidence.nodes.items.length ? 'critical' : 'warning',
        subject: formatNames(names),
        objectNames: names,
        title: `${group.length === 1 ? `node ${names[0]}` : `${group.length} nodes`} ${group.length === 1 ? 'is' : 'are'} ${isReady ? `short of ${what}` : 'not ready'}`,
        why: isReady
          ? 'the kubelet evicts pods from such a node, and no new pods are scheduled on it'
          : 'no pods are scheduled on such a node, and Services send no traffic to its pods',
        evidence: isReady ? `reported by ${formatNames(names)}` : `${formatNames(names)}: ${what}`,
        ...(/network|cni/iu.test(what)
          ? {
              next: `check whether a pod of the network plugin (CNI) runs on ${names[0]}`,
              commands: [showPodsOn(group[0].node.name)],
              ...blameNetworkPods(
                group.map(({ node }) => ({ node: node.name })),
                evidence,
              ),
            }
          : {
              next: `on ${names[0]}, read the log of the kubelet`,
              commands: showKubelet(evidence.host, names[0]),
            }),
        object: { kind: 'nodes', name: group[0].node.name },
        ...(isOwnDisk &&
          evidence.diskShortage && { ...describeShortage(evidence.diskShortage), link: 'host' }),
      };
    },
  );
}

export function describeShortage({ directory, threshold, resource, free, total }: DiskShortage) {
  const format = resource === 'inodes' ? String : byteSize;
  return {
    title: `the disk of ${safeText(directory)} is short of ${resource}`,
    why: 'the kubelet evicts pods from this node, and no new pods are scheduled on it',
    evidence: `${format(free)} of ${format(total)} are free, and the kubelet evicts at ${threshold}`,
    next: 'delete files that are not needed on that file system, or enlarge it',
    commands: [hostCommand('df', resource === 'inodes' ? '-i' : '-h', directory)],
    traits: ['blames-no-file'],
  } as const;
}

/** Reports the nodes that are not ready, but are still within the grace period of `judgeReadiness`. */
function reportRecent(
  explained: ReadonlySet<string>,
  evidence: KubernetesEvidence,
): readonly Verdict<Code>[] {
  const { judgedAtMs } = findClusterTime(evidence);
  const recent = evidence.nodes.items.flatMap(({ name, createdAtMs, conditions }) => {
    const ready = conditions.find(({ type, status }) => type === 'Ready' && status !== 'True');
    const ageMs = Math.max(0, judgedAtMs - Math.max(createdAtMs, ready?.sinceMs ?? 0));
    return ready !== undefined && ageMs <= nodeStartMs && !explained.has(name)
      ? [{ name: safeText(name), ageMs, reason: safeText(ready.message || ready.reason) }]
      : [];
  });
  const [first] = recent.toSorted((a, b) => b.ageMs - a.ageMs);
  if (first === undefined) {
    return [];
  }
  const names = formatNames(recent.map(({ name }) => name));
  const title = `${recent.length === 1 ? `node ${names} has` : `nodes ${names} have`} not been ready for ${recent.length === 1 ? '' : 'up to '}${formatAge(first.ageMs)}`;
  return [
    { ...reportInGrace(title, nodeStartMs), subject: names, evidence: `${first.name}: ${first.reason}` },
  ];
}

const showPodsOn = (node: string): TypedCommand =>
  showObjects('pods', { isEverywhere: true, isWide: true, field: ['spec.nodeName', node] });

function listProblems(node: NodeEvidence, nowMs: number): readonly NodeProblem[] {
  const ready = node.conditions.find(({ type }) => type === 'Ready');
  if (ready !== undefined && ready.status !== 'True' && nowMs - ready.sinceMs > nodeStartMs) {
    return [{ node, what: safeText(ready.message || ready.reason), code: 'node-not-ready' }];
  }
  return Object.entries(pressures).flatMap(([type, what]) =>
    node.conditions.some((condition) => condition.type === type && condition.status === 'True')
      ? [{ node, what, code: 'node-pressure' as const }]
      : [],
  );
}
