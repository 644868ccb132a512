/** Groups the pods of the model by workload, and judges both. */

import { hourMs, secondMs } from '../../base/text/quantities.js';
import { objectId } from './event-facts.js';
import type { Images, ObjectName } from './object-facts.js';
import { guessWorkload, type Milestone, milestones, type PodStage } from './pod-facts.js';
import {
  explainDisruption,
  findPodTrouble,
  findUnreadyEvent,
  recentMs,
  type Trouble,
} from './pod-trouble.js';
import { findRollout, isOutdated, type Rollout } from './rollout.js';
import type { TailedPod, TailModel } from './tail-model.js';
import type { Replicas, WorkloadFacts } from './workload-facts.js';

/** Pods or workloads that are asked for. Without a name, all of the kind. */
export interface TailTarget {
  readonly kind: string;
  readonly name?: string | undefined;
}

export interface PodView {
  readonly facts: TailedPod;
  readonly stage: PodStage | 'gone';
  readonly isOutdated: boolean;
  readonly trouble: Trouble | undefined;
  /** The kubelet's last word on a pod that runs and is not ready yet. */
  readonly waitsFor: string | undefined;
}

/** In the order in which they are shown. `past`: its troubles are over. `changed`: a recent rollout is complete. */
export const workloadStates = [
  'critical',
  'warning',
  'rolling',
  'starting',
  'changed',
  'past',
  'steady',
  'idle',
] as const;

export type WorkloadState = (typeof workloadStates)[number];

export interface WorkloadView {
  readonly id: string;
  /** Undefined for the pods of a namespace that have no workload. */
  readonly workload: ObjectName | undefined;
  readonly namespace: string;
  /** Undefined if the workload's own object is missing, or of another kind than the built-in ones. */
  readonly facts: WorkloadFacts | undefined;
  readonly state: WorkloadState;
  readonly replicas: Replicas;
  /** Ready pods that have the newest template. Undefined unless a rollout is under way. */
  readonly newReady: number | undefined;
  readonly images: Images;
  /** Undefined once the last change is complete and not recent. */
  readonly rollout: Rollout | undefined;
  readonly trouble: Trouble | undefined;
  /** In no order. */
  readonly pods: readonly PodView[];
}

export const isQuiet = ({ state }: WorkloadView): boolean => state === 'steady' || state === 'idle';

interface Group {
  readonly id: string;
  readonly workload: ObjectName | undefined;
  readonly namespace: string;
  facts?: WorkloadFacts;
  readonly versions: WorkloadFacts[];
  readonly pods: TailedPod[];
  readonly gonePods: TailedPod[];
}

/** Returns the workloads in the order of their states, then of their names. */
export function viewWorkloads(
  model: TailModel,
  targets: readonly TailTarget[],
  nowMs: number,
): readonly WorkloadView[] {
  const rank = ({ state }: WorkloadView): number => workloadStates.indexOf(state);
  return groupObjects(model, nowMs)
    .flatMap((group) => viewGroup(group, model, targets, nowMs) ?? [])
    .sort((one, other) => rank(one) - rank(other) || (one.id < other.id ? -1 : 1));
}

function groupObjects(model: TailModel, nowMs: number): readonly Group[] {
  const groups = new Map<string, Group>();
  const findGroup = (namespace: string, workload: ObjectName | undefined): Group => {
    const id = objectId(workload?.kind ?? '', namespace, workload?.name ?? '');
    const group = groups.get(id) ?? { id, workload, namespace, versions: [], pods: [], gonePods: [] };
    groups.set(id, group);
    return group;
  };
  const byReplicaSet = new Map<string, Group>();
  for (const facts of model.workloads.values()) {
    const { kind, name, namespace, owner } = facts;
    const isVersion = kind === 'ControllerRevision' || (kind === 'ReplicaSet' && owner !== undefined);
    const group = findGroup(namespace, isVersion ? owner : { kind, name });
    if (isVersion) {
      group.versions.push(facts);
    } else {
      group.facts = facts;
    }
    if (kind === 'ReplicaSet') {
      byReplicaSet.set(`${namespace}/${name}`, group);
    }
  }
  // The node owns the mirrors of static pods, but is no workload.
  const findGroupOfPod = (pod: TailedPod): Group =>
    (pod.owner?.kind === 'ReplicaSet' ? byReplicaSet.get(`${pod.namespace}/${pod.owner.name}`) : undefined) ??
    findGroup(pod.namespace, pod.owner?.kind === 'Node' ? undefined : guessWorkload(pod));
  for (const pod of model.pods.values()) {
    findGroupOfPod(pod).pods.push(pod);
  }
  for (const pod of model.gonePods.filter(({ goneMs }) => nowMs - goneMs < recentMs)) {
    findGroupOfPod(pod).gonePods.push(pod);
  }
  return [...groups.values()];
}

const isTarget = (
  targets: readonly TailTarget[],
  kind: string | undefined,
  name: string | undefined,
): boolean =>
  targets.some((target) => target.kind === kind && (target.name === undefined || target.name === name));

function viewGroup(
  group: Group,
  model: TailModel,
  targets: readonly TailTarget[],
  nowMs: number,
): WorkloadView | undefined {
  const { id, workload, namespace, facts } = group;
  // All pods include those that a workload fails to create.
  const isWhole =
    (isTarget(targets, 'Pod', undefined) && facts?.isSelected === true && model.selectsAll) ||
    (isTarget(targets, workload?.kind, workload?.name) &&
      (facts?.isSelected ?? (model.selectsAll && group.pods.length > 0)));
  const isShown = (pod: TailedPod): boolean =>
    isWhole || (pod.isSelected && isTarget(targets, 'Pod', pod.name));
  if (!isWhole && !group.pods.some(isShown) && !group.gonePods.some(isShown)) {
    return undefined;
  }
  const rollout = facts && findRollout(facts, group.versions);
  // The counts of a workload are about all its pods. Other pods have nothing in common.
  const all = group.pods
    .filter((pod) => workload !== undefined || isShown(pod))
    .map((pod) => viewPod(pod, rollout, model, nowMs));
  const gone = group.gonePods.map((pod): PodView => {
    return {
      facts: pod,
      stage: 'gone',
      isOutdated: false,
      trouble: explainDisruption(pod, 'past'),
      waitsFor: undefined,
    };
  });
  const active = all.filter(
    ({ stage }) => stage !== 'terminating' && stage !== 'succeeded' && stage !== 'failed',
  );
  const ready = active.filter(({ stage }) => stage === 'ready');
  const replicas = facts?.replicas ?? { desired: active.length, ready: ready.length };
  const newReady = ready.filter((pod) => !pod.isOutdated).length;
  const isRecent = nowMs - (rollout?.atMs ?? 0) < recentMs;
  const isRolling =
    active.some((pod) => pod.isOutdated) ||
    (isRecent && rollout?.previous !== undefined && newReady < replicas.desired);
  const view = {
    ...{ id, workload, namespace, facts, replicas },
    newReady: isRolling ? newReady : undefined,
    images: facts?.images ?? new Map(),
    rollout: isRolling || isRecent ? rollout : undefined,
    trouble: facts && findWorkloadTrouble(facts, active.length, model, nowMs),
    pods: [...all, ...gone].filter((pod) => isShown(pod.facts)),
  };
  return { ...view, state: judgeWorkload(view) };
}

function viewPod(facts: TailedPod, rollout: Rollout | undefined, model: TailModel, nowMs: number): PodView {
  const { stage, containers } = facts;
  const events = stage === 'ready' && containers.length === 0 ? [] : model.findEvents('Pod', facts);
  return {
    facts,
    stage,
    isOutdated: rollout !== undefined && isOutdated(facts, rollout),
    trouble: findPodTrouble(facts, events, nowMs),
    waitsFor: stage === 'running' ? findUnreadyEvent(facts, events)?.message : undefined,
  };
}

function findWorkloadTrouble(
  facts: WorkloadFacts,
  pods: number,
  model: TailModel,
  nowMs: number,
): Trouble | undefined {
  const { failure, isFinished, replicas, kind } = facts;
  if (failure !== undefined) {
    const isPast = isFinished && nowMs - (failure.atMs ?? 0) > hourMs;
    return { severity: isPast ? 'past' : 'critical', cause: failure.reason, detail: failure.message };
  }
  // Only Deployments and ReplicaSets have a condition for pods that cannot be created.
  const lacksPods = !isFinished && pods < (kind === 'Job' ? 1 : replicas.desired);
  const [event] = lacksPods ? model.findEvents(kind, facts) : [];
  return event && nowMs - event.atMs < 2 * recentMs
    ? { severity: 'critical', cause: event.reason, detail: event.message }
    : undefined;
}

function judgeWorkload({
  trouble,
  pods,
  facts,
  replicas,
  newReady,
  rollout,
}: Omit<WorkloadView, 'state'>): WorkloadState {
  const has = (severity: Trouble['severity']): boolean =>
    trouble?.severity === severity || pods.some((pod) => pod.trouble?.severity === severity);
  // The failed attempts of a Job that has succeeded need no attention.
  if (facts?.isFinished === true && trouble?.severity !== 'critical') {
    return has('critical') || has('past') ? 'past' : 'idle';
  }
  if (has('critical') || has('warning')) {
    return has('critical') ? 'critical' : 'warning';
  }
  if (newReady !== undefined) {
    return 'rolling';
  }
  const lacksPods = facts?.kind !== 'Job' && replicas.ready < replicas.desired;
  if (lacksPods || pods.some(({ stage }) => movingStages.has(stage))) {
    return 'starting';
  }
  if (rollout !== undefined || pods.some(({ stage }) => stage === 'gone')) {
    return 'changed';
  }
  if (has('past')) {
    return 'past';
  }
  return pods.some(({ stage }) => stage === 'ready') ? 'steady' : 'idle';
}

const movingStages: ReadonlySet<string> = new Set(['pending', 'starting', 'running', 'terminating']);

export interface PodTime {
  readonly milestone: Milestone;
  /** Milliseconds after the pod's creation. */
  readonly ms: number;
  /** False if it comes from timestamps, and is whole seconds. */
  readonly isObserved: boolean;
}

/** An observed time counts only if the timestamps allow it. Otherwise the change was reported late. */
export function listPodTimes({ createdMs, reachedMs, observedMs }: TailedPod): readonly PodTime[] {
  return milestones.flatMap((milestone) => {
    const stamped = (reachedMs[milestone] ?? Number.NaN) - (createdMs ?? Number.NaN);
    const observed = (observedMs[milestone] ?? Number.NaN) - (observedMs.created ?? Number.NaN);
    const isObserved = Math.abs(observed - stamped) < secondMs;
    // A node whose clock is behind gives a negative time.
    return stamped >= 0 ? [{ milestone, ms: isObserved ? observed : stamped, isObserved }] : [];
  });
}
