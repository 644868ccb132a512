import {
  filterInSteps,
  groupInSteps,
  mapInSteps,
  type Steps,
  sortInSteps,
  visitInSteps,
} from '../../base/steps.js';
import { secondMs } from '../../base/text/quantities.js';
import { objectId } from './event-facts.js';
import type { Images, ObjectName } from './object-facts.js';
import { guessWorkload, type Milestone, milestones } from './pod-facts.js';
import type { PodSet } from './pod-set.js';
import { explainDisruption, recentMs, type Trouble } from './pod-trouble.js';
import { type PodTally, type PodView, tallyPods, viewPodSets } from './pod-view.js';
import { findRollout, type Rollout } from './rollout.js';
import type { Scaling } from './scaling.js';
import { isExcluded, type TailSelection } from './selection.js';
import type { TailedPod, TailModel } from './tail-model.js';
import type { Replicas, WorkloadFacts } from './workload-facts.js';
import { findSkippedRuns, findStuckUpdate, findWorkloadTrouble } from './workload-trouble.js';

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
  /** The runs or the update that the trouble of the workload or its pods holds up. */
  readonly blocker: Trouble | undefined;
  /** In no order. */
  readonly pods: readonly PodView[];
  readonly tally: Readonly<PodTally>;
  /** True if more pods may still be read. Then only its troubles are known, and without any it is `idle`. */
  readonly isPartial: boolean;
  /** Set if its line also stands for earlier Jobs of its owner. */
  readonly earlierJobs?: number;
}

export const isQuiet = ({ state }: WorkloadView): boolean => state === 'steady' || state === 'idle';

/** Keeps only the newest of the Jobs of one owner that have succeeded without a failure, unless nothing else is listed. */
export function* foldFinishedJobs(views: readonly WorkloadView[]): Steps<readonly WorkloadView[]> {
  const findOwner = ({ facts, namespace, state }: WorkloadView): string =>
    state === 'idle' && facts?.isFinished && facts.failure === undefined && facts.owner
      ? objectId(facts.owner.kind, namespace, facts.owner.name)
      : '';
  const finished = yield* groupInSteps(
    yield* filterInSteps(views, (view) => findOwner(view) !== ''),
    findOwner,
  );
  const newest = new Map<WorkloadView, number>();
  yield* visitInSteps(finished.values(), (jobs) => {
    const last = jobs.reduce((one, other) =>
      (other.facts?.createdMs ?? 0) < (one.facts?.createdMs ?? 0) ? one : other,
    );
    newest.set(last, jobs.length - 1);
  });
  if (finished.size === 0 || [...newest.values()].includes(views.length - 1)) {
    return views;
  }
  return yield* mapInSteps(views, (view) => {
    const earlierJobs = newest.get(view);
    if (earlierJobs === undefined) {
      return findOwner(view) === '' ? view : undefined;
    }
    return { ...view, earlierJobs };
  });
}

interface Group {
  readonly id: string;
  readonly workload: ObjectName | undefined;
  readonly namespace: string;
  facts?: WorkloadFacts;
  /** The owner of a Job. */
  cronJob?: WorkloadFacts | undefined;
  readonly versions: WorkloadFacts[];
  readonly podSets: PodSet<TailedPod>[];
  readonly gonePods: TailedPod[];
}

/** Returns the workloads in the order of their states, then of their names. The model must not change meanwhile. */
export function* viewWorkloads(
  model: TailModel,
  selection: TailSelection,
  nowMs: number,
): Steps<readonly WorkloadView[]> {
  selection.beginPicture();
  const views: WorkloadView[] = [];
  for (const group of yield* groupObjects(model, nowMs)) {
    const view = yield* viewGroup(group, model, selection, nowMs);
    if (view !== undefined) {
      views.push(view);
    }
    yield;
  }
  const rank = ({ state }: WorkloadView): number => workloadStates.indexOf(state);
  return yield* sortInSteps(views, (one, other) => rank(one) - rank(other) || (one.id < other.id ? -1 : 1));
}

function* groupObjects(model: TailModel, nowMs: number): Steps<readonly Group[]> {
  const groups = new Map<string, Group>();
  const findGroup = (namespace: string, workload: ObjectName | undefined): Group => {
    const id = objectId(workload?.kind ?? '', namespace, workload?.name ?? '');
    const group = groups.get(id) ?? { id, workload, namespace, versions: [], podSets: [], gonePods: [] };
    groups.set(id, group);
    return group;
  };
  const byReplicaSet = new Map<string, Group>();
  yield* visitInSteps(model.workloads.values(), (facts) => {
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
  });
  // The node owns the mirrors of static pods, but is no workload.
  const findGroupOfPod = (pod: TailedPod): Group =>
    (pod.owner?.kind === 'ReplicaSet' ? byReplicaSet.get(`${pod.namespace}/${pod.owner.name}`) : undefined) ??
    findGroup(pod.namespace, pod.owner?.kind === 'Node' ? undefined : guessWorkload(pod));
  yield* visitInSteps(model.podSets.values(), (set) => findGroupOfPod(set.sample).podSets.push(set));
  for (const pod of model.gonePods.filter(({ goneMs }) => nowMs - goneMs < recentMs)) {
    findGroupOfPod(pod).gonePods.push(pod);
  }
  // A CronJob is shown as its Jobs, if it has any.
  const withJobs = new Set<WorkloadFacts | undefined>();
  yield* visitInSteps(groups.values(), (group) => {
    const { kind, name = '' } = group.facts?.owner ?? {};
    group.cronJob = kind === 'CronJob' ? groups.get(objectId(kind, group.namespace, name))?.facts : undefined;
    withJobs.add(group.cronJob);
  });
  return yield* filterInSteps(
    groups.values(),
    ({ facts, podSets }) =>
      (facts === undefined || !withJobs.has(facts)) && (!model.isPartial || podSets.length > 0),
  );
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
      (facts?.isSelected ?? (model.selectsAll && group.podSets.length > 0)))
  );
}

function* viewGroup(
  group: Group,
  model: TailModel,
  selection: TailSelection,
  nowMs: number,
): Steps<WorkloadView | undefined> {
  const { id, workload, namespace, facts, cronJob } = group;
  const { isPartial } = model;
  const sets = listWantedSets(group);
  const isWhole = isAskedFor(group, model, selection);
  const isMatch = (pod: TailedPod): boolean =>
    (isWhole || (pod.isSelected && selection.isTarget('Pod', pod.name))) &&
    !isExcluded(selection.excluded, namespace, pod.name);
  if (!isWhole && !selection.wasShown(id) && !(yield* hasMatchingPod(group, isMatch))) {
    return undefined;
  }
  const hasEveryPod = selection.hasEveryPod && model.selectsAll;
  const rollout = facts && findRollout(facts, group.versions);
  const viewed = yield* viewPodSets(group.podSets, rollout, model, nowMs);
  // The counts of a workload are about all its pods. Other pods have nothing in common.
  const all =
    workload !== undefined || hasEveryPod
      ? viewed
      : yield* filterInSteps(viewed, ({ facts }) => isMatch(facts) || selection.wasShown(identifyPod(facts)));
  const active = yield* countActivePods(all);
  const desired = sets.reduce((sum, set) => sum + set.replicas.desired, 0) || active.count;
  const replicas = facts?.replicas ?? { desired, ready: active.ready };
  const judged = facts ?? sets.find(({ failure }) => failure !== undefined);
  const trouble = judged && findWorkloadTrouble(judged, cronJob, active.count, model, nowMs);
  const known = yield* addHistory(all, group, trouble);
  const pods = hasEveryPod
    ? known
    : yield* mapInSteps(known, (pod) => selectPod(pod, isMatch(pod.facts), selection, nowMs));
  const tally = yield* tallyPods(pods);
  const hasLeft = !(isWhole && selection.admits(trouble)) && tally.selected.size === 0;
  const view = {
    id,
    workload,
    namespace,
    facts,
    replicas,
    pods,
    tally,
    isPartial,
    hasLeft,
    isMatch: isWhole,
    ready: countReady(facts, active.ready, model),
    scaling: facts && model.findScaling(facts, nowMs),
    ...followRollout(rollout, active, replicas, isPartial, nowMs),
    images: facts?.images ?? new Map(),
    trouble,
    blocker: findBlocker({ facts, trouble, rollout }, active, cronJob),
  };
  return selection.keep(id, !hasLeft, nowMs) ? { ...view, state: judgeWorkload(view) } : undefined;
}

function followRollout(
  rollout: Rollout | undefined,
  { newReady, hasOutdated }: ActivePods,
  { desired }: Replicas,
  isPartial: boolean,
  nowMs: number,
): Pick<WorkloadView, 'newReady' | 'rollout'> {
  const isRecent = nowMs - (rollout?.atMs ?? 0) < recentMs;
  const isRolling = hasOutdated || (isRecent && rollout?.previous !== undefined && newReady < desired);
  return {
    newReady: isRolling && !isPartial ? newReady : undefined,
    rollout: isRolling || isRecent ? rollout : undefined,
  };
}

/** Adds the pods that are gone, and marks the failures of a finished Job as past. */
function* addHistory(
  pods: readonly PodView[],
  { facts, gonePods }: Group,
  trouble: Trouble | undefined,
): Steps<readonly PodView[]> {
  const isOver = facts?.isFinished === true && trouble?.severity !== 'critical';
  const ended = isOver ? yield* mapInSteps(pods, (pod) => endFailure(pod, trouble)) : pods;
  return gonePods.length === 0 ? ended : ended.concat(gonePods.map(viewGonePod));
}

function* hasMatchingPod({ podSets, gonePods }: Group, isMatch: (pod: TailedPod) => boolean): Steps<boolean> {
  for (const { calm, others } of podSets) {
    for (const pods of [calm, others]) {
      if ((yield* filterInSteps(pods.values(), isMatch)).length > 0) {
        return true;
      }
    }
    yield;
  }
  return gonePods.some(isMatch);
}

const viewGonePod = (facts: TailedPod): PodView => ({
  facts,
  stage: 'gone',
  isOutdated: false,
  trouble: explainDisruption(facts, 'past'),
  hasLeft: false,
  isMatch: true,
});

function selectPod(
  pod: PodView,
  isMatch: boolean,
  selection: TailSelection,
  nowMs: number,
): PodView | undefined {
  const hasLeft = !isMatch || !selection.admits(pod.trouble);
  return selection.keep(identifyPod(pod.facts), !hasLeft, nowMs) ? { ...pod, hasLeft, isMatch } : undefined;
}

/** The pods of a workload that neither terminate nor have ended. */
interface ActivePods {
  count: number;
  ready: number;
  newReady: number;
  hasOutdated: boolean;
  hasTrouble: boolean;
  /** The first by name of the outdated pods that are in trouble and not ready. */
  broken?: TailedPod;
}

function* countActivePods(pods: readonly PodView[]): Steps<ActivePods> {
  const active: ActivePods = { count: 0, ready: 0, newReady: 0, hasOutdated: false, hasTrouble: false };
  yield* visitInSteps(pods, (pod) => {
    const { facts, stage, isOutdated, trouble } = pod;
    if (stage === 'terminating' || stage === 'succeeded' || stage === 'failed') {
      return;
    }
    active.count += 1;
    active.ready += stage === 'ready' ? 1 : 0;
    active.newReady += stage === 'ready' && !isOutdated ? 1 : 0;
    active.hasOutdated ||= isOutdated;
    if (trouble !== undefined && trouble.severity !== 'past') {
      active.hasTrouble = true;
      if (isBroken(pod) && (active.broken === undefined || facts.name < active.broken.name)) {
        active.broken = facts;
      }
    }
  });
  return active;
}

/** The deletion of a pod on a silent node does not end. Its containers may still be recorded as ready. */
const isBroken = ({ isOutdated, stage, facts, trouble }: PodView): boolean =>
  isOutdated && stage !== 'ready' && !facts.hasReadyContainers && trouble?.cause !== 'NodeNotReady';

const countReady = (facts: WorkloadFacts | undefined, ready: number, model: TailModel): number =>
  facts !== undefined && (facts.kind === 'Job' || !model.hasAllPods) ? facts.replicas.ready : ready;

export const identifyPod = ({ key, uid }: TailedPod): string => `${key} ${uid}`;

/** A workload of another kind, such as an Argo Rollout, wants what its ReplicaSets want. */
const listWantedSets = ({ facts, versions }: Group): readonly WorkloadFacts[] =>
  facts === undefined
    ? versions.filter(({ kind, replicas }) => kind === 'ReplicaSet' && replicas.desired > 0)
    : [];

function findBlocker(
  { facts, trouble, rollout }: Pick<WorkloadView, 'facts' | 'trouble' | 'rollout'>,
  { hasTrouble, broken }: ActivePods,
  cronJob: WorkloadFacts | undefined,
): Trouble | undefined {
  if (facts === undefined || (trouble === undefined && !hasTrouble)) {
    return undefined;
  }
  return findSkippedRuns(facts, cronJob) ?? findStuckUpdate(facts, broken, rollout?.isRollback === true);
}

/** As in the table of pods, the failed attempts of a Job are healthy once it has completed. */
const endFailure = (pod: PodView, ofJob: Trouble | undefined): PodView =>
  pod.stage === 'failed' && pod.trouble !== undefined
    ? { ...pod, trouble: { ...pod.trouble, severity: 'past' }, severity: ofJob && pod.severity }
    : pod;

function judgeWorkload({
  trouble,
  tally,
  isPartial,
  facts,
  replicas,
  newReady,
  rollout,
  scaling,
  hasLeft,
}: Omit<WorkloadView, 'state'>): WorkloadState {
  const has = (severity: Trouble['severity']): boolean =>
    trouble?.severity === severity || tally.severities.has(severity);
  // The failed attempts of a Job that has succeeded need no attention.
  if (facts?.isFinished === true && trouble?.severity !== 'critical') {
    return has('past') ? 'past' : 'idle';
  }
  if (has('critical') || has('warning')) {
    return has('critical') ? 'critical' : 'warning';
  }
  if (isPartial) {
    return 'idle';
  }
  if (newReady !== undefined) {
    return 'rolling';
  }
  const lacksPods = facts?.kind !== 'Job' && replicas.ready < replicas.desired;
  if (lacksPods || movingStages.some((stage) => tally.stages.has(stage))) {
    return 'starting';
  }
  const hasLostPods = hasLeft || tally.stages.has('gone') || tally.hasLeavingPods;
  if (rollout !== undefined || scaling?.change !== undefined || hasLostPods) {
    return 'changed';
  }
  if (has('past')) {
    return 'past';
  }
  return tally.stages.has('ready') ? 'steady' : 'idle';
}

const movingStages: readonly PodView['stage'][] = ['pending', 'starting', 'running', 'terminating'];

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
