/** Rolls out one image after another, with the writes of kubectl, the controllers, the scheduler and the kubelets. */

import { formatTime } from './objects/entry.js';
import { buildEvent, buildPod, type DemoPod, nameNode, namePod } from './objects/pods.js';
import {
  buildDeployment,
  buildReplicaSet,
  maxSurge,
  revisionHistoryLimit,
  type Workload,
} from './objects/workloads.js';
import type { Clock, Script } from './script.js';

const firstPauseMs = 2_000;
const pauseMs = 12_000;

/** Uneven, as on a real cluster. Between `baseMs` and twice that. */
const varyDelay = (baseMs: number, { workload, index }: DemoPod): number =>
  Math.round(baseMs * (1 + ((workload.revision * 3 + index * 7) % 10) / 10));

/** Takes all pods one stage further, one after the other. `advance` returns the pod after the stage. */
function* advanceEach(
  pods: readonly DemoPod[],
  baseMs: number,
  advance: (pod: DemoPod) => DemoPod,
): Script<readonly DemoPod[]> {
  const advanced: DemoPod[] = [];
  for (const pod of pods) {
    yield { waitMs: varyDelay(baseMs, pod) };
    const next = advance(pod);
    advanced.push(next);
    yield { put: buildPod(next) };
  }
  return advanced;
}

function* startPods(workload: Workload, indices: readonly number[], now: Clock): Script<readonly DemoPod[]> {
  const created = indices.map((index) => ({ workload, index, createdMs: now(), isScheduled: false }));
  yield* created.map((pod) => ({ put: buildPod(pod) }));
  const bound = yield* advanceEach(created, 50, (pod) => ({ ...pod, isScheduled: true }));
  for (const pod of bound) {
    const message = `Successfully assigned ${workload.namespace}/${namePod(pod)} to ${nameNode(pod)}`;
    yield { put: buildEvent(pod, 'Scheduled', message, now()) };
  }
  const unready = (pod: DemoPod) => ({ atMs: now(), isReady: false, sinceMs: pod.createdMs });
  const waiting = yield* advanceEach(bound, 100, (pod) => ({
    ...pod,
    report: { ...unready(pod), phase: 'Pending', state: { waiting: { reason: 'ContainerCreating' } } },
  }));
  const running = yield* advanceEach(waiting, 600, (pod) => ({
    ...pod,
    report: { ...unready(pod), phase: 'Running', state: { running: { startedAt: formatTime(now()) } } },
  }));
  yield* running.map((pod) => ({
    put: buildEvent(pod, 'Started', `Started container ${workload.name}`, now()),
  }));
  return yield* advanceEach(running, 500, ({ report, ...pod }) => ({
    ...pod,
    ...(report && { report: { ...report, atMs: now(), isReady: true, sinceMs: now() } }),
  }));
}

export function* stopPods(pods: readonly DemoPod[], now: Clock): Script {
  const deleted = yield* advanceEach(pods, 10, (pod) => ({ ...pod, deletedMs: now() }));
  yield* deleted.map((pod) => ({
    put: buildEvent(pod, 'Killing', `Stopping container ${pod.workload.name}`, now()),
  }));
  const stopped = yield* advanceEach(deleted, 300, (pod) => {
    const times = { startedAt: formatTime(pod.createdMs), finishedAt: formatTime(now()) };
    const state = { terminated: { reason: 'Completed', exitCode: 0, ...times } } as const;
    return { ...pod, report: { atMs: now(), phase: 'Succeeded', state, isReady: false, sinceMs: now() } };
  });
  yield* stopped.map((pod) => ({ remove: buildPod(pod).key }));
}

/** A revision whose pods are all ready. */
interface Release {
  readonly workload: Workload;
  readonly pods: readonly DemoPod[];
  /** When the controller last wrote the status of the Deployment. */
  readonly countedMs: number;
}

export function* rollOut(old: Release, image: string, now: Clock): Script<Release> {
  const workload = { ...old.workload, image, revision: old.workload.revision + 1, revisedMs: now() };
  const { replicas, revision } = workload;
  let { countedMs } = old;
  const complete = { all: replicas, updated: replicas, ready: replicas };
  yield { put: buildDeployment(workload, { ...complete, revision: revision - 1, atMs: countedMs }) };
  const countPods = (kept: number, updated: number, ready: number) => ({
    put: buildDeployment(workload, {
      revision,
      all: kept + updated,
      updated,
      ready: kept + ready,
      atMs: countedMs,
    }),
  });
  const scale = (owner: Workload, all: number, ready: number) => ({
    put: buildReplicaSet(owner, all, { all, ready }, now()),
  });
  const pods: DemoPod[] = [];
  while (pods.length < replicas) {
    const done = pods.length;
    const batch = old.pods.slice(done, done + maxSurge);
    const updated = done + batch.length;
    const indices = batch.map(({ index }) => index);
    countedMs = now();
    yield* [scale(workload, updated, done), countPods(replicas - done, updated, done)];
    pods.push(...(yield* startPods(workload, indices, now)));
    const kept = replicas - updated;
    countedMs = now();
    yield* [
      scale(workload, updated, updated),
      scale(old.workload, kept, kept),
      countPods(kept, updated, updated),
    ];
    yield* stopPods(batch, now);
  }
  return { workload, pods, countedMs };
}

/** `workload` and `pods` run at the start. The following images are tagged 1.5.0, 1.6.0 and so on. */
export function* rollOutForever(workload: Workload, pods: readonly DemoPod[], now: Clock): Script {
  const history: Workload[] = [];
  let release: Release = { workload, pods, countedMs: workload.revisedMs };
  yield { waitMs: firstPauseMs };
  for (let minor = 5; ; minor += 1) {
    history.push(release.workload);
    release = yield* rollOut(release, workload.image.replace(/:.*/u, `:1.${minor}.0`), now);
    for (const forgotten of history.splice(0, history.length - revisionHistoryLimit)) {
      yield { remove: buildReplicaSet(forgotten, 0, { all: 0, ready: 0 }, now()).key };
    }
    yield { waitMs: pauseMs };
  }
}
