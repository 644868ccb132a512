/** Counts unhealthy nodes, pods and workloads. No rule uses these counts, because the rules judge only the control plane. */

import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { podTable } from '../../kubernetes/objects/tables/pods.js';
import type { Census, ShortWorkload, UnhealthyNode, UnhealthyPod } from './check.js';
import { findClusterTime } from './cluster-time.js';
import { readShortWorkloads } from './collect.js';
import { type KubernetesEvidence, type NodeEvidence, nodesMax, type ReadObjects } from './evidence.js';
import { nodeFields, readNode } from './object-evidence.js';
import { type ObjectReader, rangeOf } from './read-objects.js';
import { findSilentNodes } from './rules/nodes.js';
import { findSuperseded, readAllPods } from './suspect-pods.js';

/** About 100 MB at most. */
const countedNodesMax = 2_000;
const worstMax = 20;

function createCensus<Item>(
  { read, total, undecoded = 0, problem }: ReadObjects<unknown>,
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

/** The pods are those that the table of pods shows as unhealthy, without the failures that are over. */
export async function countPods(
  reader: ObjectReader,
  evidence: KubernetesEvidence,
): Promise<Census<UnhealthyPod>> {
  const reading = await readAllPods(reader);
  const { judgedAtMs } = findClusterTime(evidence);
  const superseded = findSuperseded(reading.items);
  const unhealthy = reading.items
    .filter((each) => !superseded.has(each) && !podTable.isHealthy(each.object, judgedAtMs))
    .toSorted((a, b) => a.rank - b.rank || b.pod.restarts - a.pod.restarts)
    .map(({ pod }) => pod);
  return { ...createCensus(reading, unhealthy), superseded: superseded.size };
}

/** A controller that works creates a pod within a moment. */
const creationMaxMs = 10_000;

export async function countWorkloads(
  reader: ObjectReader,
  evidence: KubernetesEvidence,
): Promise<Census<ShortWorkload>> {
  const reading = await readShortWorkloads(reader);
  const { judgedAtMs } = findClusterTime(evidence);
  const short = reading.items
    .filter(({ sinceMs, failure }) => failure !== undefined || judgedAtMs - sinceMs > creationMaxMs)
    .toSorted((a, b) => a.existing / a.desired - b.existing / b.desired)
    .map(({ kind, namespace, name, existing, desired, failure }) => ({
      kind,
      namespace: safeText(namespace),
      name: safeText(name),
      status: `${formatNumber(existing)} of ${formatCount(desired, 'pod')}${failure ? `, ${safeText(failure.reason)}` : ''}`,
    }));
  return createCensus(reading, short);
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
      : await reader.read(rangeOf('nodes', nodeFields, countedNodesMax), readNode);
  const faults = new Map(reading.items.map((node) => [node.name, findNodeFault(node)]));
  for (const { name } of findSilentNodes(evidence)) {
    faults.set(name, faults.get(name) === 'NotReady' ? 'NotReady' : 'silent');
  }
  const isDown = ({ status }: UnhealthyNode): boolean => !faultConditions.includes(status);
  const unhealthy = [...faults].flatMap(([name, status]) =>
    status === undefined ? [] : [{ name: safeText(name), status }],
  );
  const worstFirst = unhealthy.toSorted((a, b) => Number(isDown(b)) - Number(isDown(a)));
  return createCensus(reading, worstFirst);
}
