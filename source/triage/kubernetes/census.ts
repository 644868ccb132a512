/** Counts the unhealthy ones among all nodes and all pods. No rule needs that: they are no part of the control plane. */

import { formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { type KubeMap, textAt } from '../../kubernetes/codec/tree.js';
import type { StoredObject } from '../../kubernetes/objects/object-source.js';
import { podTable, summarizePod } from '../../kubernetes/objects/tables/pods.js';
import type { Census, UnhealthyNode, UnhealthyPod } from './check.js';
import { findClusterTime } from './cluster-time.js';
import { rangeOf } from './collect.js';
import { type KubernetesEvidence, type NodeEvidence, nodesMax, type Reading } from './evidence.js';
import { nodeFields, readNode } from './object-evidence.js';
import type { ObjectReader } from './read-objects.js';
import { findSilentNodes } from './rules/nodes.js';

/** Each limit is about 100 MB at most. */
const countedMax = { pods: 10_000, nodes: 2_000 } as const;
const worstMax = 20;

function createCensus<Item>(
  { read, total, undecoded = 0, problem }: Reading<unknown>,
  unhealthy: readonly Item[],
): Census<Item> {
  const reasons = [
    problem === undefined ? undefined : safeText(problem),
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

/** A pod that is unhealthy, or will be if it stays as it is. */
interface Suspect {
  readonly object: KubeMap;
  readonly pod: UnhealthyPod;
  /** Lower is worse. */
  readonly rank: number;
}

function readSuspect(object: KubeMap, { key, namespace, name }: StoredObject): readonly Suspect[] {
  if (podTable.isHealthy(object, Number.POSITIVE_INFINITY)) {
    return [];
  }
  const { status, restarts } = summarizePod(object);
  const pod = {
    key,
    namespace: safeText(namespace),
    name: safeText(name),
    status: status === 'Running' ? 'NotReady' : safeText(status),
    restarts,
  };
  // A pod that failed permanently is only a record.
  const hasEnded = textAt(object, 'status', 'phase') === 'Failed';
  return [{ object, pod, rank: hasEnded ? 2 : /Err|BackOff|OOM/u.test(status) ? 0 : 1 }];
}

export const readAllPods = (reader: ObjectReader): Promise<Reading<Suspect>> =>
  reader.read({ ...rangeOf('pods', [], countedMax.pods), selection: podTable.narrowSelection }, readSuspect);

/** The pods are those that the table of pods shows as unhealthy. */
export async function countPods(
  reader: ObjectReader,
  evidence: KubernetesEvidence,
): Promise<Census<UnhealthyPod>> {
  const reading = await readAllPods(reader);
  const { judgedAtMs } = findClusterTime(evidence);
  const unhealthy = reading.items
    .filter(({ object }) => !podTable.isHealthy(object, judgedAtMs))
    .toSorted((a, b) => a.rank - b.rank || b.pod.restarts - a.pod.restarts);
  return createCensus(
    reading,
    unhealthy.map(({ pod }) => pod),
  );
}

const faultConditions = ['MemoryPressure', 'DiskPressure', 'PIDPressure', 'NetworkUnavailable'];

function findNodeFault({ conditions }: NodeEvidence): string | undefined {
  const holding = conditions.filter(({ status }) => status === 'True').map(({ type }) => type);
  return holding.includes('Ready') ? faultConditions.find((type) => holding.includes(type)) : 'NotReady';
}

/** A silent node stays Ready in its object while no controller manager works. */
export async function countNodes(
  reader: ObjectReader,
  evidence: KubernetesEvidence,
): Promise<Census<UnhealthyNode>> {
  const { nodes, nodeLeases } = evidence;
  const reading =
    nodeLeases.total <= nodesMax && nodes.read === nodes.total
      ? nodes
      : await reader.read(rangeOf('nodes', nodeFields, countedMax.nodes), (object, stored) => [
          readNode(object, stored),
        ]);
  const faults = new Map(reading.items.map((node) => [node.name, findNodeFault(node)]));
  for (const { name } of findSilentNodes(evidence)) {
    faults.set(name, faults.get(name) === 'NotReady' ? 'NotReady' : 'silent');
  }
  const isDown = ({ status }: UnhealthyNode): boolean => !faultConditions.includes(status);
  const unhealthy = [...faults].flatMap(([name, status]) =>
    status === undefined ? [] : [{ name: safeText(name), status }],
  );
  return createCensus(
    reading,
    unhealthy.toSorted((a, b) => Number(isDown(b)) - Number(isDown(a))),
  );
}
