/** Finds the objects of all namespaces that a controller, the scheduler or a kubelet has not handled yet. */

import { compareTexts, sumOf } from '../../../base/collections.js';
import { visitInTurns } from '../../../base/steps.js';
import { type KubeMap, listAt, textAt } from '../../../kubernetes/codec/tree.js';
import { findClusterTime, type Heartbeats } from '../../evidence/kubernetes/cluster-time.js';
import {
  type KubernetesEvidence,
  type ObjectName,
  type PendingWork,
  type ReadObjects,
  stepMaxMs,
} from '../../evidence/kubernetes/evidence.js';
import { readConditions, timeAt } from './parse-objects.js';
import { eventNamespacesMax, type PodEvent, readPodEvents } from './pod-events.js';
import type { ObjectReader } from './read-objects.js';
import { readWorkloads } from './workloads.js';

export type WaitingObject = Omit<PendingWork, 'count' | 'isOverdue'>;

type ClusterState = Heartbeats & Pick<KubernetesEvidence, 'pods'>;

/** Events are read only for pods that have waited for `waitMs`. The kubelet repeats a failed attempt within `retryMs`. */
const sandbox = { waitMs: 15_000, retryMs: 30_000 } as const;

/** @param limit the most Deployments to read. Without it, the range is shared with the census. */
export async function readPendingWork(
  reader: ObjectReader,
  pods: ReadObjects<{ readonly work: WaitingObject | undefined }>,
  evidence: ClusterState,
  limit?: number,
): Promise<NonNullable<KubernetesEvidence['work']>> {
  const deployments = await readWorkloads(reader, 'Deployment', undefined, limit);
  const waiting = deployments.items
    .filter(({ isUnobserved }) => isUnobserved)
    .map(
      ({ namespace, name, sinceMs, undatedRevision = 0 }): WaitingObject => ({
        step: 'observe',
        namespace,
        name,
        node: '',
        sinceMs: Math.max(sinceMs, findRenewalBefore(undatedRevision, evidence)),
      }),
    );
  const withoutSandbox: WaitingObject[] = [];
  await visitInTurns(pods.items, ({ work }) => {
    if (work !== undefined) {
      (work.step === 'sandbox' ? withoutSandbox : waiting).push(work);
    }
  });
  const { failed, hasUnreadEvents } = await keepFailedSandboxes(
    reader,
    withoutSandbox,
    findClusterTime(evidence).judgedAtMs,
  );
  return {
    items: await mergeAlike(waiting.concat(failed), evidence),
    read: pods.read + deployments.read,
    total: pods.total + deployments.total,
    undecoded: (pods.undecoded ?? 0) + (deployments.undecoded ?? 0),
    problem: pods.problem ?? deployments.problem,
    ...(hasUnreadEvents && { hasUnreadEvents }),
  };
}

/** Dates a write by the last lease that was renewed before it. 0 once all leases were renewed again. */
const findRenewalBefore = (revision: number, { systemLeases }: Heartbeats): number =>
  systemLeases.items
    .filter((lease) => lease.revision < revision)
    .reduce((lastMs, { renewedAtMs }) => Math.max(lastMs, renewedAtMs || 0), 0);

/** Returns the step that a pod in the phase Pending waits for. */
export function readPodWork(
  object: KubeMap,
  { namespace, name }: ObjectName,
  status: string,
): WaitingObject | undefined {
  const node = textAt(object, 'spec', 'nodeName');
  const conditions = readConditions(object);
  const scheduled = conditions.find(({ type }) => type === 'PodScheduled');
  const sinceMs = scheduled?.sinceMs || timeAt(object, 'metadata', 'creationTimestamp');
  const waitFor = (step: WaitingObject['step']) => ({ step, namespace, name, node, sinceMs });
  if (node === '') {
    // The scheduler writes the condition also if it finds no node.
    return scheduled === undefined && isForDefaultScheduler(object) ? waitFor('schedule') : undefined;
  }
  if (listAt(object, 'status', 'containerStatuses').length === 0) {
    return waitFor('start');
  }
  const hasSandbox = conditions.some(
    (each) => each.type === 'PodReadyToStartContainers' && each.status === 'True',
  );
  return status === 'ContainerCreating' && !hasSandbox ? waitFor('sandbox') : undefined;
}

const identify = ({ namespace, name }: ObjectName): string => `${namespace}/${name}`;

const compareAges = (one: WaitingObject, other: WaitingObject): number =>
  one.sinceMs - other.sinceMs ||
  compareTexts(one.namespace, other.namespace) ||
  compareTexts(one.name, other.name);

/**
 * Merges the objects that no rule distinguishes, so that the rules need not iterate over all pods. The oldest come
 * first.
 */
async function mergeAlike(
  waiting: readonly WaitingObject[],
  evidence: ClusterState,
): Promise<readonly PendingWork[]> {
  const counts = { observe: 0, schedule: 0, start: 0, sandbox: 0 };
  await visitInTurns(waiting, ({ step }) => {
    counts[step] += 1;
  });
  // The masters write the times of objects and of these leases, so the clock of this machine does not matter.
  const nowMs = Math.min(
    findClusterTime(evidence).judgedAtMs,
    Math.max(...evidence.systemLeases.items.map(({ renewedAtMs }) => renewedAtMs || 0)),
  );
  const systemPods = new Set(evidence.pods.items.map(identify));
  const groups = new Map<string, { oldest: WaitingObject; count: number; readonly isOverdue: boolean }>();
  await visitInTurns(waiting, (each) => {
    const { step, node, sinceMs, message } = each;
    const isOverdue = nowMs - sinceMs > stepMaxMs.first + counts[step] * stepMaxMs.each;
    const isApart = message !== undefined || (node !== '' && systemPods.has(identify(each)));
    const id = `${step} ${isOverdue} ${node} ${isApart ? identify(each) : ''}`;
    const group = groups.get(id) ?? { oldest: each, count: 0, isOverdue };
    groups.set(id, group);
    group.count += 1;
    group.oldest = compareAges(each, group.oldest) < 0 ? each : group.oldest;
  });
  return [...groups.values()]
    .map(({ oldest, count, isOverdue }) => ({ ...oldest, count, isOverdue }))
    .toSorted(compareAges);
}

const isForDefaultScheduler = (pod: KubeMap): boolean =>
  textAt(pod, 'spec', 'schedulerName') === 'default-scheduler' &&
  ['schedulingGates', 'resourceClaims'].every((field) => listAt(pod, 'spec', field).length === 0);

/** A pod may wait for its own image or volume. Only an event shows that the node cannot create its sandbox. */
async function keepFailedSandboxes(reader: ObjectReader, pods: readonly WaitingObject[], nowMs: number) {
  const newestMs = new Map<string, number>();
  await visitInTurns(pods, ({ namespace, sinceMs }) => {
    if (nowMs - sinceMs > sandbox.waitMs) {
      newestMs.set(namespace, Math.max(sinceMs, newestMs.get(namespace) ?? 0));
    }
  });
  // Pods that have lacked a volume for months must not hide the pods of today's outage.
  const namespaces = [...newestMs]
    .toSorted(([, one], [, other]) => other - one)
    .slice(0, eventNamespacesMax)
    .map(([namespace]) => namespace);
  const { events: all, whole } = await readPodEvents(reader, namespaces);
  const events = Map.groupBy(all, identify);
  const failed: WaitingObject[] = [];
  await visitInTurns(pods, (pod) => {
    const message = findSandboxFailure(pod, events.get(identify(pod)) ?? [], nowMs);
    if (message !== undefined) {
      failed.push({ ...pod, message });
    }
  });
  return { failed, hasUnreadEvents: whole.length < newestMs.size };
}

/** Returns the last error, unless a later attempt has succeeded, or the first retry is still to come. */
function findSandboxFailure(
  { sinceMs }: WaitingObject,
  events: readonly PodEvent[],
  nowMs: number,
): string | undefined {
  // A StatefulSet gives a new pod the name of the old pod, whose events stay.
  const own = events.filter(({ createdAtMs }) => !(createdAtMs < sinceMs));
  const failures = own
    .slice(own.findLastIndex(({ meaning }) => meaning === 'sandbox-created') + 1)
    .filter(({ meaning }) => meaning === 'sandbox-failed');
  const { message, lastAtMs = 0 } = failures.at(-1) ?? {};
  return sumOf(failures, ({ count }) => count) > 1 || nowMs - lastAtMs > sandbox.retryMs
    ? message
    : undefined;
}
