/** A container that runs out of memory before it gets ready. Its back-off does not grow, so that there is more to see. */

import { formatTime } from './objects/entry.js';
import { buildEvent, buildPod, type ContainerState, type DemoPod, namePod } from './objects/pods.js';
import type { Clock, Script } from './script.js';

const firstRestarts = 3;
const firstBackOffMs = 10_000;
const backOffMs = 20_000;
const lifeMs = 2_000;

function buildKill(atMs: number): ContainerState {
  const times = { startedAt: formatTime(atMs - lifeMs), finishedAt: formatTime(atMs) };
  return { terminated: { reason: 'OOMKilled', exitCode: 137, ...times } };
}

function buildBackOff(pod: DemoPod): ContainerState {
  const message = `back-off ${backOffMs / 1_000}s restarting failed container=${pod.workload.name} pod=${namePod(pod)}`;
  return { waiting: { reason: 'CrashLoopBackOff', message } };
}

function report(
  pod: DemoPod,
  restartCount: number,
  [lastState, state]: readonly [ContainerState, ContainerState],
  atMs: number,
): DemoPod {
  const unready = { phase: 'Running', isReady: false, sinceMs: pod.createdMs } as const;
  return { ...pod, report: { ...unready, atMs, state, lastState, restartCount } };
}

/** The pod as it is before its first crash in the demo. */
export const beginCrashLoop = (pod: DemoPod, nowMs: number): DemoPod =>
  report(pod, firstRestarts - 1, [buildKill(nowMs - backOffMs), buildBackOff(pod)], nowMs);

/** Runs the container once more, and returns the time of its end. */
function* crash(pod: DemoPod, restarts: number, lastKillMs: number, now: Clock): Script<number> {
  const change = (...states: readonly [ContainerState, ContainerState]) => ({
    put: buildPod(report(pod, restarts, states, now())),
  });
  yield change(buildKill(lastKillMs), { running: { startedAt: formatTime(now()) } });
  yield { waitMs: lifeMs };
  const killMs = now();
  yield change(buildKill(lastKillMs), buildKill(killMs));
  yield { waitMs: 1_000 };
  yield change(buildKill(killMs), buildBackOff(pod));
  const message = `Back-off restarting failed container ${pod.workload.name} in pod ${namePod(pod)}`;
  yield { put: buildEvent(pod, 'BackOff', message, now()) };
  return killMs;
}

/** The crash before the inspector opens. */
export function* crashFirst(pod: DemoPod, startedMs: number, now: Clock): Script {
  yield* crash(pod, firstRestarts, startedMs - backOffMs, now);
}

export function* crashForever(pod: DemoPod, startedMs: number, now: Clock): Script {
  let killMs = startedMs;
  yield { waitMs: firstBackOffMs };
  for (let restarts = firstRestarts + 1; ; restarts += 1) {
    killMs = yield* crash(pod, restarts, killMs, now);
    yield { waitMs: backOffMs };
  }
}
