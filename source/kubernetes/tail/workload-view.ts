import { secondMs } from '../../base/text/quantities.js';
import { type PodHealth, ratePod } from '../objects/tables/pods.js';
import { objectId } from './event-facts.js';
import type { Images, ObjectName } from './object-facts.js';
import { guessWorkload, type Milestone, milestones, type PodStage } from './pod-facts.js';
import { explainDisruption, explainPod, recentMs, type Trouble, type Wait } from './pod-trouble.js';
import { findRollout, isOutdated, type Rollout } from './rollout.js';
import type { Scaling } from './scaling.js';
import { isExcluded, type TailSelection } from './selection.js';
import type { TailedPod, TailModel } from './tail-model.js';
import type { Replicas, WorkloadFacts } from './workload-facts.js';
import { findSkippedRuns, findStuckUpdate, findWorkloadTrouble } from './workload-trouble.js';

export interface PodView {
  readonly facts: TailedPod;
  readonly stage: PodStage | 'gone';
  readonly isOutdated: boolean;
  readonly trouble: Trouble | undefined;
  /** What a pod without trouble waits for. */
  readonly wait?: Wait | undefined;
  /** The colour of its status, as in the table of pods. Undefined for a healthy pod. */
  readonly severity?: PodHealth['severity'] | undefined;
  /** True if the pod was selected a short time ago, and no longer is. */
  readonly hasLeft?: boolean;
  /** True if it has names, labels and fields that are asked for. If it has left, it is no longer unhealthy. */
  readonly isMatch?: boolean;
}

/** In the order in which they are shown. `past`: its troubles are over. `changed`: a recent change is complete. */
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
  /** Undefined if the workload's own object is missing, or is not of a built-in kind. */
  readonly facts: WorkloadFacts | undefined;
  readonly state: WorkloadState;
  readonly replicas: Replicas;
  /** `replicas.ready` as the pods have it. Their controller reports it later, or never if it is down. */
  readonly ready: number;
  /** Ready pods that have the newest template. Undefined unless a rollout is under way. */
  readonly newReady: number | undefined;
  readonly images: Images;
  /** Undefined once the last change is complete and not recent. */
  readonly rollout: Rollout | undefined;
  readonly scaling: Scaling | undefined;
  /** True if the workload or one of its pods was selected a short time ago, and now none is. */
  readonly hasLeft: boolean;
  readonly isMatch: boolean;
  readonly trouble: Trouble | undefined;
  /** What the trouble of the workload or its pods holds up. */
  readonly blocker: Trouble | undefined;
  /** In no order. */
  readonly pods: readonly PodView[];
}

export const isQuiet = ({ state }: WorkloadView): boolean => state === 'steady' || state === 'idle';

interface Group {
  readonly id: string;
  readonly workload: ObjectName | undefined;
  readonly namespace: string;
  facts?: WorkloadFacts;
  /** The owner of a Job. */
  cronJob?: WorkloadFacts | undefined;
  readonly versions: WorkloadFacts[];
  readonly pods: TailedPod[];
  readonly gonePods: TailedPod[];
}

/** Returns the workloads in the order of their states, then of their names. */
export function viewWorkloads(
  model: TailModel,
  selection: TailSelection,
  nowMs: number,
): readonly WorkloadView[] {
  selection.beginPicture();
  const rank = ({ state }: WorkloadView): number => workloadStates.indexOf(state);
  return groupObjects(model, nowMs)
    .flatMap((group) => viewGroup(group, model, selection, nowMs) ?? [])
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
  for (const group of groups.values()) {
    const { kind, name = '' } = group.facts?.owner ?? {};
    group.cronJob = kind === 'CronJob' ? groups.get(objectId(kind, group.namespace, name))?.facts : undefined;
  }
  // A CronJob is shown as its Jobs, if it has any.
  const withJobs = new Set([...groups.values()].flatMap(({ cronJob }) => cronJob?.key ?? []));
  return [...groups.values()].filter(({ facts }) => !withJobs.has(facts?.key ?? ''));
}

/** True if the workload is shown with all its pods, and also without any. */
function isAskedFor(group: Group, model: TailModel, selection: TailSelection): boolean {
  const { workload, facts, cronJob } = group;
  if (isExcluded(selection.excluded, group.namespace, workload?.name ?? '')) {
    return false;
  }
  const wantsPods = facts === undefined ? listWantedSets(group).length > 0 : facts.kind !== 'CronJob';
  // "All pods" includes the pods that a workload fails to create.
  return (
    (selection.hasAllPodsOf(workload?.name) && wantsPods && model.selectsAll) ||
    (cronJob?.isSelected === true && selection.isTarget('CronJob', cronJob.name)) ||
    (selection.isTarget(workload?.kind, workload?.name) &&
      (facts?.isSelected ?? (model.selectsAll && group.pods.length > 0)))
  );
}

function viewGroup(
  group: Group,
  model: TailModel,
  selection: TailSelection,
  nowMs: number,
): WorkloadView | undefined {
  const { id, workload, namespace, facts, cronJob } = group;
  const sets = listWantedSets(group);
  const isWhole = isAskedFor(group, model, selection);
  const isMatch = (pod: TailedPod): boolean =>
    (isWhole || (pod.isSelected && selection.isTarget('Pod', pod.name))) &&
    !isExcluded(selection.excluded, namespace, pod.name);
  if (!isWhole && !selection.wasShown(id) && !group.pods.some(isMatch) && !group.gonePods.some(isMatch)) {
    return undefined;
  }
  const rollout = facts && findRollout(facts, group.versions);
  // The counts of a workload are about all its pods. Other pods have nothing in common.
  const all = group.pods
    .filter((pod) => workload !== undefined || isMatch(pod) || selection.wasShown(identifyPod(pod)))
    .map((pod) => viewPod(pod, rollout, model, nowMs));
  const gone = group.gonePods.map((pod): PodView => {
    return {
      facts: pod,
      stage: 'gone',
      isOutdated: false,
      trouble: explainDisruption(pod, 'past'),
    };
  });
  const active = all.filter(
    ({ stage }) => stage !== 'terminating' && stage !== 'succeeded' && stage !== 'failed',
  );
  const ready = active.filter(({ stage }) => stage === 'ready');
  const desired = sets.reduce((sum, set) => sum + set.replicas.desired, 0) || active.length;
  const replicas = facts?.replicas ?? { desired, ready: ready.length };
  const judged = facts ?? sets.find(({ failure }) => failure !== undefined);
  const trouble = judged && findWorkloadTrouble(judged, cronJob, active.length, model, nowMs);
  const isOver = facts?.isFinished === true && trouble?.severity !== 'critical';
  const newReady = ready.filter((pod) => !pod.isOutdated).length;
  const isRecent = nowMs - (rollout?.atMs ?? 0) < recentMs;
  const isRolling =
    active.some((pod) => pod.isOutdated) ||
    (isRecent && rollout?.previous !== undefined && newReady < replicas.desired);
  const pods = [...(isOver ? all.map((pod) => endFailure(pod, trouble)) : all), ...gone].flatMap((pod) => {
    const isAsked = isMatch(pod.facts);
    const hasLeft = !isAsked || !selection.admits(pod.trouble);
    return selection.keep(identifyPod(pod.facts), !hasLeft, nowMs)
      ? [{ ...pod, hasLeft, isMatch: isAsked }]
      : [];
  });
  const hasLeft = !(isWhole && selection.admits(trouble)) && pods.every((pod) => pod.hasLeft);
  const view = {
    ...{ id, workload, namespace, facts, replicas, pods, hasLeft },
    isMatch: isWhole,
    ready: countReady(facts, ready, model),
    scaling: facts && model.findScaling(facts, nowMs),
    newReady: isRolling ? newReady : undefined,
    images: facts?.images ?? new Map(),
    rollout: isRolling || isRecent ? rollout : undefined,
    trouble,
    blocker: findBlocker({ facts, trouble, rollout }, active, cronJob),
  };
  return selection.keep(id, !hasLeft, nowMs) ? { ...view, state: judgeWorkload(view) } : undefined;
}

const countReady = (facts: WorkloadFacts | undefined, ready: readonly PodView[], model: TailModel): number =>
  facts !== undefined && (facts.kind === 'Job' || !model.hasAllPods) ? facts.replicas.ready : ready.length;

export const identifyPod = ({ key, uid }: TailedPod): string => `${key} ${uid}`;

function viewPod(facts: TailedPod, rollout: Rollout | undefined, model: TailModel, nowMs: number): PodView {
  const { stage, containers } = facts;
  const events =
    stage === 'ready' && containers.length === 0
      ? []
      : [...model.findEvents('Pod', facts), ...model.findReboots(facts.node)];
  const cause = explainPod(facts, events, nowMs);
  return {
    facts,
    stage,
    isOutdated: rollout !== undefined && isOutdated(facts, rollout),
    trouble: cause?.severity === 'usual' ? undefined : cause,
    wait: cause?.severity === 'usual' ? cause : undefined,
    severity: ratePod(facts.health, nowMs),
  };
}

/** A workload of another kind, such as an Argo Rollout, wants what its ReplicaSets want. */
const listWantedSets = ({ facts, versions }: Group): readonly WorkloadFacts[] =>
  facts === undefined
    ? versions.filter(({ kind, replicas }) => kind === 'ReplicaSet' && replicas.desired > 0)
    : [];

function findBlocker(
  { facts, trouble, rollout }: Pick<WorkloadView, 'facts' | 'trouble' | 'rollout'>,
  active: readonly PodView[],
  cronJob: WorkloadFacts | undefined,
): Trouble | undefined {
  const troubled = active.filter((pod) => pod.trouble !== undefined && pod.trouble.severity !== 'past');
  if (facts === undefined || (trouble === undefined && troubled.length === 0)) {
    return undefined;
  }
  // The deletion of a pod on a silent node does not end. Its containers may still be recorded as ready.
  const broken = troubled.filter(
    (pod) =>
      pod.isOutdated &&
      pod.stage !== 'ready' &&
      !pod.facts.hasReadyContainers &&
      pod.trouble?.cause !== 'NodeNotReady',
  );
  return (
    findSkippedRuns(facts, cronJob) ??
    findStuckUpdate(
      facts,
      broken.map((pod) => pod.facts),
      rollout?.isRollback === true,
    )
  );
}

/** As in the table of pods, the failed attempts of a Job are healthy once it has completed. */
const endFailure = (pod: PodView, ofJob: Trouble | undefined): PodView =>
  pod.stage === 'failed' && pod.trouble !== undefined
    ? { ...pod, trouble: { ...pod.trouble, severity: 'past' }, severity: ofJob && pod.severity }
    : pod;

function judgeWorkload({
  trouble,
  pods,
  facts,
  replicas,
  newReady,
  rollout,
  scaling,
  hasLeft,
}: Omit<WorkloadView, 'state'>): WorkloadState {
  const has = (severity: Trouble['severity']): boolean =>
    trouble?.severity === severity || pods.some((pod) => pod.trouble?.severity === severity);
  // The failed attempts of a Job that has succeeded need no attention.
  if (facts?.isFinished === true && trouble?.severity !== 'critical') {
    return has('past') ? 'past' : 'idle';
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
  const hasLostPods = hasLeft || pods.some((pod) => pod.stage === 'gone' || pod.hasLeft);
  if (rollout !== undefined || scaling?.change !== undefined || hasLostPods) {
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
