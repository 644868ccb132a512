/** Finds the probe for which the kubelet killed a container. An exit code alone shows none: anyone can send a signal. */

import { minuteMs, secondMs } from '../../base/text/quantities.js';
import type { EventFacts } from './event-facts.js';
import type { ContainerExit, ContainerFacts } from './pod-facts.js';

export interface ProbeKill {
  /** `liveness probe` */
  readonly probe: string;
  /** False if the kubelet has not reported this kill. */
  readonly isProven: boolean;
  /** The probe's failure in this run. Empty if no event has it. */
  readonly message: string;
}

/** The kubelet sends SIGTERM and then SIGKILL. A program that handles SIGTERM exits with 0. */
const killCodes: readonly number[] = [0, 143, 137];

/** These ends have the code 137 too. The kubelet invents it for a container that it cannot find, or has removed. */
const otherKills: readonly string[] = ['OOMKilled', 'ContainerStatusUnknown', 'RestartingAllContainers'];

/** After 25 events about a pod, the kubelet sends one in five minutes. This many kills can use them up. */
const throttledRestarts = 3;
const throttledMs = 10 * minuteMs;

export const isAboutContainer = ({ container }: EventFacts, { name }: ContainerFacts): boolean =>
  container === '' || container === name;

/** An event that repeats keeps only its first and its last time. */
const isBetween = ({ firstMs, atMs }: EventFacts, fromMs: number, toMs: number): boolean =>
  [firstMs, atMs].some((ms) => ms >= fromMs && ms <= toMs);

/** @param events the events about the pod, newest first */
export function findProbeKill(
  container: ContainerFacts,
  { reason, code, startedMs, finishedMs }: ContainerExit,
  events: readonly EventFacts[],
): ProbeKill | undefined {
  if (otherKills.includes(reason) || startedMs === undefined || finishedMs === undefined) {
    return undefined;
  }
  const kills = events.flatMap((event) => {
    const [, name, probe] = /^(?:Init c|C)ontainer (\S+) failed (\w+ probe)/u.exec(event.message) ?? [];
    return event.reason === 'Killing' && name === container.name && probe ? [{ event, probe }] : [];
  });
  const findFailure = (probe: string, fromMs: number, toMs: number): string | undefined =>
    events.find(
      (event) =>
        isAboutContainer(event, container) &&
        event.message.toLowerCase().startsWith(`${probe} failed`) &&
        isBetween(event, fromMs, toMs),
    )?.message;
  // Times are whole seconds, and the kill of the earlier run can be in the second of this start.
  const proven = kills.find(({ event }) => isBetween(event, startedMs + secondMs, finishedMs + secondMs));
  if (proven !== undefined) {
    const message = findFailure(proven.probe, startedMs, Number.POSITIVE_INFINITY) ?? '';
    return { probe: proven.probe, isProven: true, message };
  }
  if (!killCodes.includes(code)) {
    return undefined;
  }
  // A probe also fails because the container is dead, so a failure in the second of its end is no witness.
  const fromMs = Math.max(startedMs, finishedMs - container.livenessKillMs);
  const message = findFailure('liveness probe', fromMs, finishedMs - secondMs);
  if (message !== undefined) {
    return { probe: 'liveness probe', isProven: false, message };
  }
  const ofLoop = kills.find(
    ({ event }) =>
      container.restarts >= throttledRestarts &&
      event.firstMs <= finishedMs &&
      event.atMs >= finishedMs - throttledMs,
  );
  return ofLoop && { probe: ofLoop.probe, isProven: false, message: '' };
}
