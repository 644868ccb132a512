/** Says why a pod failed in one change. It has no events, so it names only what the pod's own status holds. */

import { clockTime, minuteMs, secondMs } from '../../base/text/quantities.js';
import type { KubeMap } from '../codec/tree.js';
import { type ContainerExit, type ContainerFacts, type PodFacts, readPod } from './pod-facts.js';
import { describeExit } from './pod-trouble.js';

/** Each text is empty if the change has none. */
export interface ChangeCause {
  /** `exit 137 (SIGKILL), restarted` */
  readonly crash: string;
  /** The same without its time, so that the rounds of a crash loop have one text. */
  readonly undatedCrash: string;
  /** Why Kubernetes has begun to end the pod: `evicted`, `preempted`. */
  readonly disruption: string;
  /** True if that disruption is an eviction. */
  readonly isEviction: boolean;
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

type DisruptionCause = Pick<ChangeCause, 'disruption' | 'isEviction'>;

const describeDisruption = (disruption: PodFacts['disruption']): DisruptionCause => ({
  disruption: disruption?.reason.replace(/^[A-Z][a-z]+$/u, (word) => word.toLowerCase()) ?? '',
  isEviction: disruption?.reason === 'Evicted',
});

/** Says why Kubernetes ended a pod that is deleted now. It has no cause for a usual deletion, or for a pod that had done its work. */
export function explainRemoval(pod: KubeMap): DisruptionCause {
  const { disruption } = readFacts(pod);
  return describeDisruption(disruption?.isAfterSuccess ? undefined : disruption);
}

function findMessage({ disruption, unscheduled, containers }: PodFacts): string {
  const waiting = containers.find(
    (each) => each.waiting && each.waiting.reason !== 'CrashLoopBackOff',
  )?.waiting;
  return (disruption ?? unscheduled ?? waiting)?.message ?? '';
}

/** Adds the time of a crash that was reported late, unless `writtenMs` is left out. */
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
  const describeCrash = (container: ContainerFacts) => {
    const { name, exit, restarts, runningMs } = container;
    const was = old?.containers.find((each) => each.name === name);
    const isRecent = (atMs = 0): boolean => writtenMs !== undefined && writtenMs - atMs < minuteMs;
    const hasEnded = old ? exit?.finishedMs !== was?.exit?.finishedMs : isRecent(exit?.finishedMs);
    const isRestart = old ? restarts > (was?.restarts ?? 0) : restarts > 0 && isRecent(runningMs);
    if (exit === undefined || !(hasEnded || isRestart)) {
      return [];
    }
    const restart = isRestart && runningMs !== undefined && !exit.isLost ? ', restarted' : '';
    return {
      crash: describeEnd(exit, container, writtenMs) + restart,
      undatedCrash: describeEnd(exit, container) + restart,
    };
  };
  // The kubelet stops the containers of a deleted pod.
  const [crash = { crash: '', undatedCrash: '' }] =
    pod.stage === 'terminating' ? [] : pod.containers.flatMap(describeCrash);
  const message = findMessage(pod);
  return {
    ...crash,
    ...describeDisruption(old?.disruption === undefined ? pod.disruption : undefined),
    message: old !== undefined && findMessage(old) === message ? '' : message,
  };
}
