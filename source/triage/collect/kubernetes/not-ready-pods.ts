import { sumOf } from '../../../base/collections.js';
import { visitInTurns } from '../../../base/steps.js';
import { safeText } from '../../../base/text/safe-text.js';
import { isBeingDeleted } from '../../../kubernetes/codec/deletion.js';
import { mergeSelections, selectFields } from '../../../kubernetes/codec/field-selection.js';
import { type KubeMap, listAt, textAt, valueAt } from '../../../kubernetes/codec/tree.js';
import { findAwaitedScheduler } from '../../../kubernetes/objects/awaited-scheduler.js';
import { mayLoop } from '../../../kubernetes/objects/crash-loop.js';
import type { StoredObject } from '../../../kubernetes/objects/object-source.js';
import {
  judgePod,
  type PodHealth,
  podHealthFields,
  podTable,
  summarizePod,
} from '../../../kubernetes/objects/tables/pods.js';
import { guessWorkloadOfObject } from '../../../kubernetes/tail/pod-facts.js';
import type { UnhealthyPod } from '../../evidence/kubernetes/census.js';
import type {
  BlockedPod,
  PodTally,
  ReadObjects,
  WorkloadEvidence,
} from '../../evidence/kubernetes/evidence.js';
import { groupBlockedPods, readBlockedPod } from './blocked-pods.js';
import { timeAt } from './parse-objects.js';
import { readPodWork, type WaitingObject } from './pending-work.js';
import { type ObjectReader, rangeOf } from './read-objects.js';

/**
 * A pod that is unhealthy, or will be if it stays as it is, or that has succeeded. It is ready only if it runs after a
 * crash loop. No field depends on the current time, so the value can be cached.
 */
export interface NotReadyPod extends UnhealthyPod, PodHealth {
  readonly phase: string;
  readonly isDeleted: boolean;
  readonly createdMs: number;
  readonly hasReplicaSet: boolean;
  /** Equal for the Jobs of one CronJob. Empty for a pod without a Job. */
  readonly job: string;
  /** Undefined for a static pod, and for a pod without an owner. */
  readonly workload: { readonly kind: string; readonly name: string } | undefined;
  readonly awaitedScheduler: string | undefined;
  readonly work: WaitingObject | undefined;
  readonly blocked: BlockedPod | undefined;
}

const phaseOf = (pod: KubeMap): string => textAt(pod, 'status', 'phase');

function readNotReadyPod(object: KubeMap, stored: StoredObject): readonly NotReadyPod[] {
  const [phase, summary] = [phaseOf(object), summarizePod(object)];
  const { severity, fromMs, loopEndMs } = judgePod(object, summary);
  if (phase !== 'Succeeded' && fromMs === undefined) {
    return [];
  }
  const [{ status, restarts }, isDeleted] = [summary, isBeingDeleted(object)];
  const isPresent = !isDeleted && phase !== 'Succeeded';
  const stuck = isDeleted && status !== 'Terminating' ? ', terminating' : '';
  const running = loopEndMs === undefined ? ', not ready' : ', crash loop';
  const { key } = stored;
  const pod = { key, namespace: safeText(stored.namespace), name: safeText(stored.name) };
  // The Jobs of a CronJob have its name, and the minute of their schedule.
  const job = findOwner(object, 'Job').replace(/-\d{8}$/u, '');
  const owner = job === '' ? guessWorkloadOfObject(object) : { kind: 'Job', name: job };
  return [
    {
      key,
      namespace: pod.namespace,
      name: pod.name,
      status: `${safeText(status)}${status === 'Running' ? running : stuck}`,
      severity,
      restarts,
      fromMs,
      loopEndMs,
      phase,
      isDeleted,
      createdMs: timeAt(object, 'metadata', 'creationTimestamp'),
      hasReplicaSet: findOwner(object, 'ReplicaSet') !== '',
      job: job && `${pod.namespace}/${job}`,
      workload: owner?.kind === 'Node' ? undefined : owner,
      awaitedScheduler: isPresent ? findAwaitedScheduler(object) : undefined,
      work: isDeleted || phase !== 'Pending' ? undefined : readPodWork(object, pod, status),
      blocked: isPresent && phase !== 'Running' ? readBlockedPod(object, pod) : undefined,
    },
  ];
}

const schedulingFields = [
  'spec.nodeName',
  'spec.schedulerName',
  'spec.schedulingGates',
  'spec.resourceClaims',
  'status.conditions',
];

const causeFields = [
  'metadata.labels.pod-template-hash',
  'status.message',
  'status.containerStatuses.state.waiting',
  'status.initContainerStatuses.state.waiting',
];

/** Is cheaper than `judgePod`, because every pod is tested. */
const mayBeUnhealthy = (pod: KubeMap): boolean =>
  phaseOf(pod) !== 'Running' ||
  isBeingDeleted(pod) ||
  listAt(pod, 'status', 'containerStatuses').some(
    (each) => valueAt(each, 'ready') !== true || mayLoop(each),
  ) ||
  listAt(pod, 'status', 'conditions').some((each) => textAt(each, 'status') === 'False');

const podSelection = mergeSelections(podTable.narrowSelection, {
  ...selectFields(podHealthFields),
  more: {
    selection: selectFields(['metadata.ownerReferences', ...schedulingFields, ...causeFields]),
    isNeeded: mayBeUnhealthy,
  },
});

const rangeOfPods = (limit: number) => ({ ...rangeOf('pods', [], limit), selection: podSelection });

export const readAllPods = (reader: ObjectReader, limit: number): Promise<ReadObjects<NotReadyPod>> =>
  reader.read(rangeOfPods(limit), readNotReadyPod);

export const readPodsSoFar = (reader: ObjectReader, limit: number): Promise<ReadObjects<NotReadyPod>> =>
  reader.readSoFar(rangeOfPods(limit), readNotReadyPod);

const findOwner = (pod: KubeMap, kind: string): string =>
  textAt(
    listAt(pod, 'metadata', 'ownerReferences').find((owner) => textAt(owner, 'kind') === kind),
    'name',
  );

/**
 * Returns a predicate for failed pods that no longer matter. A ReplicaSet replaces a failed pod, or else its workload
 * is reported to lack pods. The failed pod of a Job is superseded when a later pod succeeds.
 */
export async function findSuperseded(pods: readonly NotReadyPod[]): Promise<(pod: NotReadyPod) => boolean> {
  const succeededMs = new Map<string, number>();
  await visitInTurns(pods, ({ phase, job, createdMs }) => {
    if (phase === 'Succeeded' && job !== '' && createdMs > (succeededMs.get(job) ?? 0)) {
      succeededMs.set(job, createdMs);
    }
  });
  return ({ phase, isDeleted, hasReplicaSet, job, createdMs }) =>
    phase === 'Failed' && !isDeleted && (hasReplicaSet || (succeededMs.get(job) ?? 0) > createdMs);
}

/** @param short the workloads that lack pods */
export async function tallyPods(
  pods: ReadObjects<NotReadyPod>,
  short: readonly WorkloadEvidence[],
  nowMs: number,
): Promise<PodTally> {
  const isSuperseded = await findSuperseded(pods.items);
  const blocked: BlockedPod[] = [];
  const schedulers = new Set<string>();
  let notReady = sumOf(short, ({ desired, existing }) => desired - existing);
  let ready = pods.read - (pods.undecoded ?? 0) - pods.items.length;
  await visitInTurns(pods.items, (pod) => {
    if (pod.loopEndMs !== undefined) {
      ready += 1;
      return;
    }
    notReady += Number(pod.phase !== 'Succeeded' && !pod.isDeleted && !isSuperseded(pod));
    if (pod.awaitedScheduler !== undefined) {
      schedulers.add(pod.awaitedScheduler);
    }
    if (pod.blocked !== undefined) {
      blocked.push(pod.blocked);
    }
  });
  return {
    ...pods,
    items: await groupBlockedPods(blocked, nowMs),
    wanted: ready + notReady,
    notReady,
    rejected: short.filter(({ failure }) => failure !== undefined),
    ...(schedulers.size > 0 && { awaitedSchedulers: [...schedulers].sort() }),
  };
}
