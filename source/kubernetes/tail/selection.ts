import { minuteMs } from '../../base/text/quantities.js';
import type { Trouble } from './pod-trouble.js';

/** Pods or workloads that are asked for. Without a name, all of the kind. */
export interface TailTarget {
  readonly kind: string;
  readonly name?: string | undefined;
  /** True if `name` may be any part of a name. */
  readonly isPart?: boolean;
}

/** True if `NAMESPACE/NAME` contains one of the texts of `--exclude`. */
export const isExcluded = (texts: readonly string[], namespace: string, name: string): boolean =>
  texts.some((text) => `${namespace}/${name}`.includes(text));

export const isUnhealthy = (trouble: Trouble | undefined): boolean =>
  trouble !== undefined && trouble.severity !== 'past';

const covers = ({ name, isPart }: TailTarget, text = ''): boolean =>
  name === undefined || (isPart === true && text.includes(name));

/** A pod or a workload that has left the selection stays in view for this time. */
const leavingMs = minuteMs;

export const leftWords = 'no longer selected';

/** Chooses the pods and workloads of successive pictures, and remembers them, so that they can be shown leaving. */
export class TailSelection {
  readonly excluded: readonly string[];
  readonly #targets: readonly TailTarget[];
  readonly #isOnlyUnhealthy: boolean;
  /** The ids in the last picture and in the picture being made, each with the time at which it left. */
  #last = new Map<string, number | undefined>();
  #next = new Map<string, number | undefined>();

  constructor(targets: readonly TailTarget[], isOnlyUnhealthy = false, excluded: readonly string[] = []) {
    this.excluded = excluded;
    this.#targets = targets;
    this.#isOnlyUnhealthy = isOnlyUnhealthy;
  }

  get hasPodNames(): boolean {
    return this.#targets.every(({ kind, name }) => kind === 'Pod' && name !== undefined);
  }

  /** True if no pod can leave the selection, so that none has to be remembered. */
  get hasEveryPod(): boolean {
    return !this.#isOnlyUnhealthy && this.excluded.length === 0 && this.hasAllPodsOf(undefined);
  }

  isTarget(kind: string | undefined, name: string | undefined): boolean {
    return this.#targets.some(
      (target) => target.kind === kind && (target.name === name || covers(target, name)),
    );
  }

  /** True if any pod of the workload is asked for. The name of a pod begins with the name of its workload. */
  hasAllPodsOf(workload: string | undefined): boolean {
    return this.#targets.some((target) => target.kind === 'Pod' && covers(target, workload));
  }

  admits(trouble: Trouble | undefined): boolean {
    return !this.#isOnlyUnhealthy || isUnhealthy(trouble);
  }

  beginPicture(): void {
    [this.#last, this.#next] = [this.#next, new Map()];
  }

  wasShown(id: string): boolean {
    return this.#last.has(id);
  }

  /** Returns true if the object belongs in this picture: it is selected, or it has left a short time ago. */
  keep(id: string, isSelected: boolean, nowMs: number): boolean {
    const leftMs = isSelected ? undefined : (this.#last.get(id) ?? nowMs);
    const isKept = leftMs === undefined || (this.wasShown(id) && nowMs - leftMs < leavingMs);
    if (isKept) {
      this.#next.set(id, leftMs);
    }
    return isKept;
  }
}
