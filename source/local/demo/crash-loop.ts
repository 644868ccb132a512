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

/** The pod as it is when the demo starts. */
export const beginCrashLoop = (pod: DemoPod, nowMs: number): DemoPod =>
  report(pod, firstRestarts, [buildKill(nowMs), buildBackOff(pod)], nowMs);

export function* crashForever(pod: DemoPod, startedMs: number, now: Clock): Script {
  let lastKill = buildKill(startedMs);
  yield { waitMs: firstBackOffMs };
  for (let restarts = firstRestarts + 1; ; restarts += 1) {
    const change = (...states: readonly [ContainerState, ContainerState]) => ({
      put: buildPod(report(pod, restarts, states, now())),
    });
    yield change(lastKill, { running: { startedAt: formatTime(now()) } });
    yield { waitMs: lifeMs };
    const kill = buildKill(now());
    yield change(lastKill, kill);
    yield { waitMs: 1_000 };
    yield change(kill, buildBackOff(pod));
    const message = `Back-off restarting failed container ${pod.workload.name} in pod ${namePod(pod)}`;
    yield { put: buildEvent(pod, 'BackOff', message, now()) };
    lastKill = kill;
    yield { waitMs: backOffMs };
  }
}
