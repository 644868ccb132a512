import { duration, formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { reportOk, type Verdict } from '../../finding.js';
import { etcdscopeCommand, type TypedCommand } from '../../typed-command.js';
import { findClusterTime, findOldLeases } from '../cluster-time.js';
import { type KubernetesEvidence, type LeaseEvidence, type NodeEvidence, nodesMax } from '../evidence.js';
import { formatNames } from '../finding.js';
import { showKubelet } from '../host-commands.js';

/** A node that joins is not ready until its network plugin runs. */
const startMs = 180_000;

/** Judges whether the kubelets renew their leases, and what they say about their nodes. */
export function judgeNodes(evidence: KubernetesEvidence): readonly Verdict[] {
  const { nodeLeases } = evidence;
  const silent = findSilentNodes(evidence);
  const verdicts = [...reportSilent(silent, evidence), ...judgeReadiness(silent, evidence)];
  const count = nodeLeases.items.length - findOldLeases(nodeLeases.items, evidence).length;
  return verdicts.length > 0 || count === 0
    ? verdicts
    : [reportOk(`${formatCount(count, 'node')} ${count === 1 ? 'reports' : 'report'}`)];
}

/** Leases of nodes that were removed stay for a while, so only those with a node count where nodes were read. */
export function findSilentNodes(evidence: KubernetesEvidence): readonly LeaseEvidence[] {
  const silent = findOldLeases(evidence.nodeLeases.items, evidence);
  const names = new Set(evidence.nodes.items.map(({ name }) => name));
  const isUnread = silent.length > nodesMax || evidence.nodes.problem !== undefined;
  return isUnread ? silent : silent.filter(({ name }) => names.has(name));
}

function reportSilent(silent: readonly LeaseEvidence[], evidence: KubernetesEvidence): readonly Verdict[] {
  if (silent.length === 0) {
    return [];
  }
  const { judgedAtMs, halt } = findClusterTime(evidence);
  const all = evidence.nodeLeases.items.length;
  const names = silent.map(({ name }) => safeText(name));
  const first = Math.max(...silent.map(({ renewedAtMs }) => judgedAtMs - renewedAtMs));
  const isAll = silent.length === all && all > 1;
  const masters = new Set(evidence.nodes.items.flatMap(({ name, isMaster }) => (isMaster ? [name] : [])));
  const verb = chooseVerb(halt !== undefined, isAll || silent.length === 1);
  const before =
    halt === undefined ? '' : ` when the API server ${halt === 'stopped' ? 'stopped' : 'was cut off'}`;
  return [
    {
      severity:
        isAll || silent.some(({ name }) => masters.has(name)) || 2 * silent.length >= all
          ? 'critical'
          : 'warning',
      subject: formatNames(names),
      title: isAll
        ? `no node ${verb} reported for ${duration(first)}${before}`
        : `${silent.length === 1 ? `node ${names[0]}` : `${silent.length} of ${all} nodes`} ${verb} not reported for ${duration(first)}${before}`,
      why: isAll
        ? 'Kubernetes does not know which pods run, and evicts none'
        : `${silent.length === 1 ? 'its' : 'their'} pods may be gone or cut off; after five minutes they are evicted and replaced on other nodes, if their volumes allow it`,
      evidence: `no new renewal of the ${silent.length === 1 ? 'lease' : 'leases'} of ${formatNames(names)} is in etcd`,
      next: isAll
        ? 'when all fail at once, the cause is rarely in the nodes: check the address and the certificate that kubelets use for the API server, then read the log of one'
        : `on ${silent.length === 1 ? names[0] : 'these hosts'}, see whether the machine and its kubelet run`,
      commands: showKubelet(evidence.host),
    },
  ];
}

interface NodeProblem {
  readonly node: NodeEvidence;
  readonly what: string;
  readonly severity: 'critical' | 'warning';
}

const pressures = {
  MemoryPressure: 'memory',
  DiskPressure: 'disk space',
  PIDPressure: 'process ids',
} as const;

/** Nodes with the same problem are one finding: a missing network plugin concerns all of them. */
function judgeReadiness(silent: readonly LeaseEvidence[], evidence: KubernetesEvidence): readonly Verdict[] {
  const { judgedAtMs } = findClusterTime(evidence);
  const silentNames = new Set(silent.map(({ name }) => name));
  const problems = evidence.nodes.items
    .filter(({ name, createdAtMs }) => !silentNames.has(name) && judgedAtMs - createdAtMs > startMs)
    .flatMap((node) => listProblems(node, judgedAtMs));
  const groups = Map.groupBy(problems, ({ what }) => what);
  return [...groups].map(([what, group]): Verdict => {
    const names = group.map(({ node }) => safeText(node.name));
    const isReady = group[0]?.severity === 'warning';
    return {
      severity: !isReady && group.length === evidence.nodes.items.length ? 'critical' : 'warning',
      subject: formatNames(names),
      title: `${group.length === 1 ? `node ${names[0]}` : `${group.length} nodes`} ${group.length === 1 ? 'is' : 'are'} ${isReady ? `short of ${what}` : 'not ready'}`,
      why: isReady
        ? 'pods are evicted from it, and no new ones are scheduled there'
        : 'no pods are scheduled on it, and Services send no traffic to its pods',
      evidence: isReady ? `reported by ${formatNames(names)}` : `${formatNames(names)}: ${what}`,
      ...(/network|cni/iu.test(what)
        ? {
            next: `see whether a pod of the network plugin (CNI) runs on ${names[0]}`,
            commands: [showPodsOn(group[0]?.node.name ?? '')],
          }
        : { next: `on ${names[0]}, read the log of the kubelet`, commands: showKubelet(evidence.host) }),
    };
  });
}

const showPodsOn = (node: string): TypedCommand =>
  etcdscopeCommand('kube', 'get', 'pods', '-A', '-o', 'wide', `--field-selector=spec.nodeName=${node}`);

function listProblems(node: NodeEvidence, nowMs: number): readonly NodeProblem[] {
  const ready = node.conditions.find(({ type }) => type === 'Ready');
  if (ready !== undefined && ready.status !== 'True' && nowMs - ready.sinceMs > startMs) {
    return [{ node, what: safeText(ready.message || ready.reason), severity: 'critical' }];
  }
  return Object.entries(pressures).flatMap(([type, what]) =>
    node.conditions.some((condition) => condition.type === type && condition.status === 'True')
      ? [{ node, what, severity: 'warning' as const }]
      : [],
  );
}

const chooseVerb = (isPast: boolean, isSingular: boolean): string =>
  isPast ? 'had' : isSingular ? 'has' : 'have';
