/** Counts unhealthy nodes, pods and workloads. No rule uses these counts, because the rules judge only the control plane. */

import { compareTexts } from '../../../base/collections.js';
import { visitInTurns } from '../../../base/steps.js';
import { formatNumber } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { ratePod } from '../../../kubernetes/objects/tables/pods.js';
import type {
  Census,
  UnhealthyNode,
  UnhealthyPod,
  UnreadyWorkload,
} from '../../evidence/kubernetes/census.js';
import type { KubernetesEvidence, NodeEvidence, ReadObjects } from '../../evidence/kubernetes/evidence.js';
import { findSilentNodes } from '../../evidence/kubernetes/node-lifecycle.js';
import { Ranking } from '../../evidence/kubernetes/ranking.js';
import { readUnreadyWorkloads } from './collect.js';
import { findSuperseded, type NotReadyPod } from './not-ready-pods.js';
import type { ObjectReader } from './read-objects.js';

const worstMax = 20;

function createCensus<Item>(
  { read, total, undecoded = 0, problem, isUnfinished }: ReadObjects<unknown>,
  unhealthy: readonly Item[],
): Census<Item> {
  const reasons = [
    problem === undefined ? undefined : safeText(problem),
    isUnfinished === true ? 'still reading' : undefined,
    read < total ? `only ${formatNumber(read)} of ${formatNumber(total)} were read` : undefined,
    undecoded > 0 ? `${formatNumber(undecoded)} cannot be decoded` : undefined,
  ];
  return {
    total,
    read: read - undecoded,
    unhealthy: unhealthy.length,
    worst: unhealthy.slice(0, worstMax),
    problem: reasons.find((reason) => reason !== undefined),
  };
}

/** Lower is worse. A pod in the phase Failed comes last, because it is only a record of the past. */
const rank = ({ phase, severity }: NotReadyPod): number =>
  phase === 'Failed' ? 2 : severity === 'critical' ? 0 : 1;

const compareWorstFirst = (one: NotReadyPod, other: NotReadyPod): number =>
  rank(one) - rank(other) || other.restarts - one.restarts || compareTexts(one.key, other.key);

/** A container that keeps crashing alternates between these states. */
const crashStatus = /(?<=^|:)(?:Error|OOMKilled)$/u;

function identifyCause({ status, restarts, loopEndMs }: NotReadyPod): string {
  if (loopEndMs !== undefined) {
    return 'CrashLoopBackOff';
  }
  return restarts > 0 ? status.replace(crashStatus, 'CrashLoopBackOff') : status;
}

function identifyGroup(pod: NotReadyPod): string {
  const { key, namespace, workload } = pod;
  return workload === undefined
    ? key
    : `${namespace} ${workload.kind} ${workload.name} ${identifyCause(pod)}`;
}

interface PodGroup {
  readonly id: string;
  worst: NotReadyPod;
  pods: number;
}

function describeGroup({ id, worst, pods }: PodGroup): UnhealthyPod {
  const { key, namespace, name, status, severity, restarts, workload } = worst;
  const pod = { key, namespace, name, status, severity, restarts };
  return workload && pods > 1 ? { ...pod, group: { id, workload: safeText(workload.name), pods } } : pod;
}

/** Counts the pods that the table of pods shows as unhealthy, except failed pods that other pods have replaced. */
export async function countPods(
  reading: ReadObjects<NotReadyPod>,
  nowMs: number,
): Promise<Census<UnhealthyPod>> {
  const isSuperseded = await findSuperseded(reading.items);
  const groups = new Map<string, PodGroup>();
  let [unhealthy, superseded, starting] = [0, 0, 0];
  await visitInTurns(reading.items, (pod) => {
    if (isSuperseded(pod)) {
      superseded += 1;
    } else if (ratePod(pod, nowMs) !== undefined) {
      unhealthy += 1;
      const id = identifyGroup(pod);
      const group = groups.get(id) ?? { id, worst: pod, pods: 0 };
      group.worst = compareWorstFirst(pod, group.worst) < 0 ? pod : group.worst;
      group.pods += 1;
      groups.set(id, group);
    } else if (pod.fromMs !== undefined && pod.loopEndMs === undefined && pod.status !== 'Terminating') {
      starting += 1;
    }
  });
  const ranking = new Ranking<PodGroup>(worstMax, (one, other) => compareWorstFirst(one.worst, other.worst));
  await visitInTurns(groups.values(), (group) => ranking.add(group));
  return { ...createCensus(reading, ranking.items.map(describeGroup)), unhealthy, superseded, starting };
}

/** Counts as the READY column of kubectl does, so a rollout can lower the count. */
export async function countWorkloads(reader: ObjectReader): Promise<Census<UnreadyWorkload>> {
  const reading = await readUnreadyWorkloads(reader);
  const unready = reading.items
    .filter(({ ready, desired }) => ready < desired)
    .toSorted((a, b) => a.ready / a.desired - b.ready / b.desired)
    .map(({ kind, namespace, name, ready, existing, desired, failure }) => ({
      kind,
      namespace: safeText(namespace),
      name: safeText(name),
      lacksPods: existing < desired || failure !== undefined,
      status: `${formatNumber(ready)}/${formatNumber(desired)} ready${failure ? `, ${safeText(failure.reason)}` : ''}`,
    }));
  return createCensus(reading, unready);
}

const faultConditions = ['MemoryPressure', 'DiskPressure', 'PIDPressure', 'NetworkUnavailable'];

function findNodeFault({ conditions }: NodeEvidence): string | undefined {
  const holding = conditions.filter(({ status }) => status === 'True').map(({ type }) => type);
  return holding.includes('Ready') ? faultConditions.find((type) => holding.includes(type)) : 'NotReady';
}

/** Also counts nodes with an old lease, because a Node stays Ready while no controller manager works. */
export async function countNodes(evidence: KubernetesEvidence): Promise<Census<UnhealthyNode>> {
  const reading = evidence.nodes;
  const faults = new Map(reading.items.map((node) => [node.name, findNodeFault(node)]));
  for (const { name } of findSilentNodes(evidence)) {
    faults.set(name, faults.get(name) === 'NotReady' ? 'NotReady' : 'silent');
  }
  const isDown = ({ status }: UnhealthyNode): boolean => !faultConditions.includes(status);
  const ranking = new Ranking<UnhealthyNode>(
    worstMax,
    (one, other) => Number(isDown(other)) - Number(isDown(one)) || compareTexts(one.name, other.name),
  );
  let unhealthy = 0;
  await visitInTurns(faults, ([name, status]) => {
    if (status !== undefined) {
      unhealthy += 1;
      ranking.add({ name: safeText(name), status });
    }
  });
  return { ...createCensus(reading, ranking.items), unhealthy };
}
