/** Says why a pod failed in one change. It has no events, so it names only what the pod's own status holds. */

import { minuteMs } from '../../base/text/quantities.js';
import type { KubeMap } from '../codec/tree.js';
import { type ContainerFacts, type PodFacts, readPod } from './pod-facts.js';
import { describeExit } from './pod-trouble.js';

/** Each text is empty if the change has none. */
export interface ChangeCause {
  /** `exit 137 (SIGKILL), restarted` */
  readonly crash: string;
  /** The new message of Kubernetes about a wait or an eviction. */
  readonly message: string;
}

const unnamed = { key: '', namespace: '', name: '', uid: '', labels: new Map(), isSelected: true };

const readFacts = (pod: KubeMap): PodFacts =>
  readPod({ ...unnamed, createdMs: undefined, owner: undefined }, pod);

function findMessage({ disruption, unscheduled, containers }: PodFacts): string {
  const waiting = containers.find(
    (each) => each.waiting && each.waiting.reason !== 'CrashLoopBackOff',
  )?.waiting;
  return (disruption ?? unscheduled ?? waiting)?.message ?? '';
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
  const describeCrash = ({ name, label, exit, restarts, runningMs }: ContainerFacts): string => {
    const was = old?.containers.find((each) => each.name === name);
    const isRecent = (atMs = 0): boolean => writtenMs !== undefined && writtenMs - atMs < minuteMs;
    const hasEnded = old ? exit?.finishedMs !== was?.exit?.finishedMs : isRecent(exit?.finishedMs);
    const isRestart = old ? restarts > (was?.restarts ?? 0) : restarts > 0 && isRecent(runningMs);
    if (exit === undefined || !(hasEnded || isRestart)) {
      return '';
    }
    const end = exit.isLost ? exit.reason : describeExit(exit);
    return `${end}${label && ` in ${name}`}${isRestart && runningMs !== undefined ? ', restarted' : ''}`;
  };
  // The kubelet stops the containers of a deleted pod.
  const crashes = pod.stage === 'terminating' ? [] : pod.containers.map(describeCrash);
  const message = findMessage(pod);
  return {
    crash: crashes.find((text) => text !== '') ?? '',
    message: old !== undefined && findMessage(old) === message ? '' : message,
  };
}
