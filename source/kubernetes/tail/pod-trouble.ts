/** Says why a pod died or waits. An event counts only if it fits the pod's stage and time. */

import { hourMs, minuteMs, secondMs } from '../../base/text/quantities.js';
import { explainAwaitedScheduler, isDefaultScheduler } from '../objects/awaited-scheduler.js';
import type { EventFacts } from './event-facts.js';
import { type ContainerExit, type ContainerFacts, missingNodeCause, type PodFacts } from './pod-facts.js';
import { findProbeKill, isAboutContainer } from './probe-kill.js';

export interface Cause {
  /** A few words that are equal for pods that fail alike: `OOMKilled, exit 137`. */
  readonly cause: string;
  /** The cause for the column next to the pod's status, if `cause` is too long or repeats the status. */
  readonly brief?: string | undefined;
  /** The message of Kubernetes. It may be empty. */
  readonly detail: string;
}

export interface Trouble extends Cause {
  /** `past` is over: a pod that failed long ago, or a container that runs again. */
  readonly severity: 'critical' | 'warning' | 'past';
  /** The restarts of the pod, if a container has ended. */
  readonly restarts?: number;
  /** The container that crashed. `run` is `previous` once it runs again. */
  readonly crash?: { readonly container: string; readonly run: 'latest' | 'previous' };
}

/** A step of a start or a deletion that is not overdue yet. */
export interface Wait extends Cause {
  readonly severity: 'usual';
}

/** A start or a deletion that takes longer is trouble, also without a known cause. */
export const graceMs = 2 * minuteMs;

/** A restart, a rollout or a pod that is gone stays in view for this time. */
export const recentMs = 10 * minuteMs;

/**
 * Returns a cause for each pod that is not ready and has not succeeded, and for a recent crash.
 * @param events the events about the pod, newest first, and then the reboots of its node
 */
export function explainPod(
  pod: PodFacts,
  events: readonly EventFacts[],
  nowMs: number,
): Trouble | Wait | undefined {
  switch (pod.stage) {
    case 'succeeded':
      return undefined;
    case 'ready':
      return explainRestart(pod, events, nowMs);
    case 'terminating':
      return explainDeletion(pod, events, nowMs);
    case 'failed':
      return explainFailure(pod, events, nowMs);
    case 'pending':
      return explainPending(pod, events, nowMs);
    case 'starting':
    case 'running':
      return (
        explainContainers(pod, events, nowMs) ??
        explainDisruption(pod, 'warning') ??
        (pod.stage === 'starting' ? explainStarting(pod, events, nowMs) : explainUnready(pod, events, nowMs))
      );
  }
}

export function explainDisruption(
  { disruption }: PodFacts,
  severity: Trouble['severity'],
): Trouble | undefined {
  return disruption && { severity, cause: disruption.reason, detail: disruption.message };
}

export const explainMissingNode = ({ node }: PodFacts): Trouble => ({
  severity: 'warning',
  cause: missingNodeCause,
  brief: `node ${node} does not exist`,
  detail: `No kubelet will start the pod. Correct its spec.nodeName, or join ${node} to the cluster.`,
});

export const isOverdue = (sinceMs: number | undefined, nowMs: number): boolean =>
  nowMs - (sinceMs ?? nowMs) > graceMs;

const rateWait = (sinceMs: number | undefined, nowMs: number): 'warning' | 'usual' =>
  isOverdue(sinceMs, nowMs) ? 'warning' : 'usual';

function explainFailure(pod: PodFacts, events: readonly EventFacts[], nowMs: number): Trouble {
  const container = pod.containers.find(({ exit, hasRecovered }) => exit !== undefined && !hasRecovered);
  const endMs =
    pod.disruption?.atMs ?? container?.exit?.finishedMs ?? pod.unreadyMs ?? pod.createdMs ?? nowMs;
  const severity = nowMs - endMs > hourMs ? 'past' : 'critical';
  return (
    explainDisruption(pod, severity) ??
    (container && explainExit(pod, container, events, severity)) ?? { severity, cause: 'Failed', detail: '' }
  );
}

/** The kubelet waits up to five minutes between the end of a container and its next start. */
const findRestartMs = ({ exit, runningMs }: ContainerFacts): number | undefined =>
  exit && (runningMs ?? exit.finishedMs);

function isStillCrashing({ exit, hasRecovered, loopEndMs }: ContainerFacts, nowMs: number): boolean {
  if (exit === undefined || exit.isLost) {
    return false;
  }
  return !hasRecovered || (loopEndMs !== undefined && nowMs <= loopEndMs);
}

function explainRestart(pod: PodFacts, events: readonly EventFacts[], nowMs: number): Trouble | undefined {
  const recent = pod.containers.filter((each) => nowMs - (findRestartMs(each) ?? 0) < recentMs);
  const crashing = recent.find((each) => isStillCrashing(each, nowMs));
  // The row has the time of the pod's last crash, so it needs the cause of that crash.
  const container = crashing ?? recent.find(({ exit }) => exit?.finishedMs === pod.crashMs) ?? recent[0];
  return container && explainExit(pod, container, events, crashing ? 'critical' : 'past');
}

function explainContainers(pod: PodFacts, events: readonly EventFacts[], nowMs: number): Trouble | undefined {
  const container = pod.containers.find(
    ({ hasRecovered, runningMs, waiting, exit }) =>
      !hasRecovered && (waiting !== undefined || (exit !== undefined && !isOverdue(runningMs, nowMs))),
  );
  if (container === undefined) {
    return undefined;
  }
  const { waiting, exit, label } = container;
  if (waiting === undefined || (waiting.reason === 'CrashLoopBackOff' && exit !== undefined)) {
    return explainExit(pod, container, events, exit?.isLost === true ? 'warning' : 'critical');
  }
  // The kubelet alternates between these two reasons, and only its event keeps the registry's error.
  const isPull = waiting.reason === 'ErrImagePull' || waiting.reason === 'ImagePullBackOff';
  const pull = events.find(
    (event) =>
      isPull && event.message.startsWith('Failed to pull image') && isAboutContainer(event, container),
  );
  return {
    severity: 'critical',
    cause: withLabel(label, isPull ? 'ImagePullBackOff' : waiting.reason),
    brief: isPull ? 'cannot pull the image' : undefined,
    detail: pull?.message ?? waiting.message,
  };
}

const withLabel = (label: string, cause: string): string => (label === '' ? cause : `${label}: ${cause}`);

function explainExit(
  { restarts }: PodFacts,
  container: ContainerFacts,
  events: readonly EventFacts[],
  severity: Trouble['severity'],
): Trouble | undefined {
  const { name, label, exit, waiting, runningMs } = container;
  if (exit === undefined) {
    return undefined;
  }
  if (exit.isLost) {
    return { severity, restarts, ...explainLoss(exit, events) };
  }
  const kill = findProbeKill(container, exit, events);
  // `Completed` would read like a success, but this container was meant to keep running.
  const ended = exit.reason === 'Completed' ? (waiting?.reason ?? 'ended') : exit.reason || 'Error';
  const reason = kill ? `${kill.probe}${kill.isProven ? '' : ' probably'} failed` : ended;
  const brief = kill ? (kill.isProven ? reason : `probably ${kill.probe}`) : describeExit(exit);
  const hint = exit.code === 0 && !kill ? 'The container must keep running, so the kubelet restarts it.' : '';
  return {
    severity,
    cause: withLabel(label, `${reason}, exit ${exit.code}`),
    brief: label === '' ? brief : `${brief} in ${name}`,
    detail: kill?.message || exit.message || hint,
    restarts,
    crash: { container: name, run: runningMs === undefined ? 'latest' : 'previous' },
  };
}

/** A process that a signal ends has the exit code 128 plus its number. */
const signals: ReadonlyMap<number, string> = new Map([
  [134, 'SIGABRT'],
  [137, 'SIGKILL'],
  [139, 'SIGSEGV'],
  [143, 'SIGTERM'],
]);

/** `exit 137 (SIGKILL)`, or `OOMKilled, exit 137` */
export function describeExit({ reason, code }: Pick<ContainerExit, 'reason' | 'code'>): string {
  if (!['', 'Error', 'Completed'].includes(reason)) {
    return `${reason}, exit ${code}`;
  }
  return signals.has(code) ? `exit ${code} (${signals.get(code)})` : `exit ${code}`;
}

/** The runtime dates the end of a lost container to its own start. The kubelet reports a reboot once it has an API server. */
function explainLoss({ reason, finishedMs = 0 }: ContainerExit, events: readonly EventFacts[]): Cause {
  const hasRebooted = events.some(
    (event) => event.reason === 'Rebooted' && Math.abs(event.atMs - finishedMs) < recentMs,
  );
  return hasRebooted
    ? { cause: 'node restarted', detail: '' }
    : {
        cause: reason,
        detail: 'The runtime found the container gone (Unknown, exit 255), as after a reboot.',
      };
}

function explainPending(pod: PodFacts, events: readonly EventFacts[], nowMs: number): Trouble | Wait {
  const { unscheduled, awaited, awaitedScheduler } = pod;
  const condition = awaitedScheduler === undefined ? unscheduled : undefined;
  const known = condition ?? events.find(({ reason }) => reason === 'FailedScheduling');
  if (known !== undefined) {
    const cause = known.reason === 'Unschedulable' || known.reason === '' ? 'FailedScheduling' : known.reason;
    const brief = awaited.step === 'gates' ? describeStep(pod) : undefined;
    return { severity: 'warning', cause, brief, detail: known.message };
  }
  const severity = rateWait(pod.createdMs, nowMs);
  if (awaitedScheduler !== undefined) {
    const cause = `no response from scheduler ${awaitedScheduler}`;
    return { severity, cause, brief: describeStep(pod), detail: explainAwaitedScheduler(awaitedScheduler) };
  }
  const detail = severity === 'usual' ? '' : 'no scheduler has given a reason';
  return { severity, cause: 'not scheduled', brief: describeStep(pod), detail };
}

function describeStep({ awaited, node }: PodFacts): string {
  switch (awaited.step) {
    case 'gates':
      return `waits for gate ${awaited.name}`;
    case 'scheduler':
      return `waits for ${isDefaultScheduler(awaited.name) ? 'the scheduler' : `scheduler ${awaited.name}`}`;
    case 'node':
      return `waits for node ${node}`;
    case 'kubelet':
      return 'waits for the kubelet';
    case 'sandbox':
      // The kubelet reports the sandbox only after it has pulled the images, too.
      return 'waits for image/sandbox';
    case 'containers':
      return 'waits for its containers';
    case 'startup':
    case 'readiness':
      return `${awaited.step} probe pending`;
  }
}

/** Kubernetes deletes the pods of a missing node after about a minute, so they never become overdue. */
const unreportedMs = 15 * secondMs;

function explainStarting(pod: PodFacts, events: readonly EventFacts[], nowMs: number): Trouble | Wait {
  const { initializing, awaited, node, createdMs = nowMs } = pod;
  // A container that runs has its volumes and its sandbox, whatever failed before.
  const event =
    initializing === undefined ? events.find(({ reason }) => blocksStart.test(reason)) : undefined;
  if (event !== undefined) {
    return { severity: 'warning', cause: event.reason, detail: event.message };
  }
  const severity = rateWait(pod.reachedMs.scheduled ?? createdMs, nowMs);
  const detail = findUnreadyEvent(pod, events)?.message ?? '';
  if (initializing !== undefined) {
    const brief = `${initializing} still runs`;
    return { severity, cause: `init container ${brief}`, brief, detail };
  }
  const wait = { cause: 'not started', brief: describeStep(pod) };
  const missing = `No kubelet has reported the pod. Check that ${node}, its spec.nodeName, exists and is Ready.`;
  return awaited.step === 'node' && nowMs - createdMs > unreportedMs
    ? { severity: 'warning', ...wait, detail: missing }
    : { severity, ...wait, detail };
}

const blocksStart = /^(?:Failed(?!Scheduling|ToRetrieveImagePullSecret)|NetworkNotReady|NodeNotReady)/u;

/** Probes fail during a usual start, so failed probes of a young pod are not a problem yet. */
function explainUnready(pod: PodFacts, events: readonly EventFacts[], nowMs: number): Trouble | Wait {
  const { unreadyMs = 0, reachedMs, createdMs } = pod;
  const wasReady = unreadyMs > (reachedMs.started ?? Number.POSITIVE_INFINITY);
  const severity = wasReady ? 'warning' : rateWait(reachedMs.started ?? createdMs, nowMs);
  const event = findUnreadyEvent(pod, events);
  if (event === undefined) {
    return { severity, ...explainUnreadyStatus(pod) };
  }
  const probe = /^\w+ probe \w+/u.exec(event.message)?.[0].toLowerCase();
  return { severity, cause: probe ?? event.reason, detail: event.message };
}

function explainUnreadyStatus(pod: PodFacts): Cause {
  const { closedGate, partlyDone, hasReadyContainers, unready } = pod;
  if (closedGate !== undefined) {
    return { cause: 'readiness gate closed', detail: closedGate };
  }
  if (partlyDone !== undefined) {
    return { cause: `${partlyDone.done} exited with 0, ${partlyDone.running} still running`, detail: '' };
  }
  return hasReadyContainers
    ? {
        cause: 'not ready, though its containers are',
        detail:
          unready?.message ||
          'No reason is recorded. Kubernetes marks pods so when their node stops reporting.',
      }
    : { cause: 'not ready', brief: describeStep(pod), detail: unready?.message ?? '' };
}

/** The failed probes that make a pod unready come shortly before that. They are over once its containers are ready. */
const findUnreadyEvent = (
  { unreadyMs = 0, hasReadyContainers }: PodFacts,
  events: readonly EventFacts[],
): EventFacts | undefined =>
  events.find(
    ({ reason, message, atMs }) =>
      atMs >= unreadyMs - minuteMs &&
      (reason === 'NodeNotReady' || (!hasReadyContainers && /^(?:Readiness|Startup) probe/u.test(message))),
  );

function explainDeletion(pod: PodFacts, events: readonly EventFacts[], nowMs: number): Trouble | Wait {
  const { finalizers, deadlineMs } = pod;
  const brief = finalizers.length > 0 ? 'waits for finalizers' : 'waits for its shutdown';
  const listed = finalizers.length > 0 ? `finalizers: ${finalizers.join(', ')}` : '';
  if (!isOverdue(deadlineMs, nowMs)) {
    return (
      explainDisruption(pod, 'warning') ?? { severity: 'usual', cause: 'terminating', brief, detail: listed }
    );
  }
  const event = events.find(({ reason }) => reason === 'FailedKillPod' || reason === 'NodeNotReady');
  return { severity: 'warning', cause: 'stuck terminating', brief, detail: listed || (event?.message ?? '') };
}
