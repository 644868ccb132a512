/** Says why a pod failed in one change. It has no events, so it names only what the pod's own status holds. */

import { clockTime, minuteMs, secondMs } from '../../base/text/quantities.js';
import type { KubeMap } from '../codec/tree.js';
import { type ContainerExit, type ContainerFacts, type PodFacts, readPod } from './pod-facts.js';
import { describeExit } from './pod-trouble.js';

/** Each text is empty if the change has none. */
export interface ChangeCause {
  /** `exit 137 (SIGKILL), restarted` */
  readonly crash: string;
  /** Why Kubernetes has begun to end the pod: `evicted`, `preempted`. */
  readonly disruption: string;
  /** The new message of Kubernetes about a wait or an eviction. */
  readonly message: string;
}

/** The kubelet reports a crash late if the API server is down. The time of the change is then not the time of the crash. */
const lateMs = 15 * secondMs;

const unnamed = { key: '', namespace: '', name: '', uid: '', labels: new Map(), isSelected: true };

const readFacts = (pod: KubeMap): PodFacts =>
  readPod({ ...unnamed, createdMs: undefined, owner: undefined }, pod);

/** True if the pod has failed, was evicted or cannot be scheduled, or if a container has crashed or cannot start. */
export function hasPodTrouble(pod: KubeMap): boolean {
  const { stage, containers, disruption, unscheduled } = readFacts(pod);
  const isDisrupted = disruption !== undefined && !disruption.isAfterSuccess;
  return stage === 'failed' || containers.length > 0 || isDisrupted || unscheduled !== undefined;
}

const nameDisruption = ({ disruption }: PodFacts): string =>
  disruption?.reason.replace(/^[A-Z][a-z]+$/u, (word) => word.toLowerCase()) ?? '';

/** Says why Kubernetes ended a pod that is deleted now. Empty for a usual deletion, and for a pod that had done its work. */
export function explainRemoval(pod: KubeMap): string {
  const facts = readFacts(pod);
  return facts.disruption?.isAfterSuccess ? '' : nameDisruption(facts);
}

function findMessage({ disruption, unscheduled, containers }: PodFacts): string {
  const waiting = containers.find(
    (each) => each.waiting && each.waiting.reason !== 'CrashLoopBackOff',
  )?.waiting;
  return (disruption ?? unscheduled ?? waiting)?.message ?? '';
}

function describeEnd(exit: ContainerExit, { name, label }: ContainerFacts, writtenMs = 0): string {
  // Only an event can prove the reboot.
  if (exit.isLost) {
    return `${label || 'container'} lost, as in a reboot`;
  }
  const { finishedMs = writtenMs } = exit;
  const time = writtenMs - finishedMs > lateMs ? ` at ${clockTime(finishedMs)}` : '';
  return `${describeExit(exit)}${label && ` in ${name}`}${time}`;
}

/**
 * @param before undefined if it is not known. A crash then counts if it is less than a minute before `writtenMs`.
 */
export function findChangeCause(
  before: KubeMap | undefined,
  after: KubeMap,
  writtenMs: number | undefined,
): ChangeCause {
  const [old, pod] = [before && readFacts(before), readFacts(after)];
  const describeCrash = (container: ContainerFacts): string => {
    const { name, exit, restarts, runningMs } = container;
    const was = old?.containers.find((each) => each.name === name);
    const isRecent = (atMs = 0): boolean => writtenMs !== undefined && writtenMs - atMs < minuteMs;
    const hasEnded = old ? exit?.finishedMs !== was?.exit?.finishedMs : isRecent(exit?.finishedMs);
    const isRestart = old ? restarts > (was?.restarts ?? 0) : restarts > 0 && isRecent(runningMs);
    if (exit === undefined || !(hasEnded || isRestart)) {
      return '';
    }
    return (
      describeEnd(exit, container, writtenMs) +
      (isRestart && runningMs !== undefined && !exit.isLost ? ', restarted' : '')
    );
  };
  // The kubelet stops the containers of a deleted pod.
  const crashes = pod.stage === 'terminating' ? [] : pod.containers.map(describeCrash);
  const message = findMessage(pod);
  return {
    crash: crashes.find((text) => text !== '') ?? '',
    disruption: old?.disruption === undefined ? nameDisruption(pod) : '',
    message: old !== undefined && findMessage(old) === message ? '' : message,
  };
}
