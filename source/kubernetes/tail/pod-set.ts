import type { KubeMap } from '../codec/tree.js';
import type { PodFacts } from './pod-facts.js';

/** A calm pod is healthy, whatever the time and the events are. Nearly all pods are calm. */
const isCalm = ({ stage, containers, health }: PodFacts): boolean =>
  stage === 'ready' && containers.length === 0 && health.fromMs === undefined;

/** The pods of one owner and one template, by key. They belong to one workload, and are all old or all new. */
export interface PodSet<Pod extends PodFacts> {
  /** The first pod, which may be gone. All pods have its namespace, owner and template hash. */
  readonly sample: Pod;
  readonly calm: Map<string, Pod>;
  readonly others: Map<string, Pod>;
  /** Grows with each change of `calm`. */
  calmVersion: number;
}

const identifySet = ({ namespace, owner, templateHash }: PodFacts): string =>
  `${namespace}/${owner?.kind}/${owner?.name}/${templateHash}`;

function areEqual(one: KubeMap, other: KubeMap): boolean {
  for (const [name, value] of one) {
    if (other.get(name) !== value) {
      return false;
    }
  }
  return one.size === other.size;
}

/** Keeps pods in sets by owner, so that a reader can count the calm pods without visiting them. No set is empty. */
export class PodSets<Pod extends PodFacts> {
  readonly #sets = new Map<string, PodSet<Pod>>();

  values(): Iterable<PodSet<Pod>> {
    return this.#sets.values();
  }

  /** The caller first deletes an earlier pod with the same key. To save memory, the pods of a set share equal fields. */
  add(pod: Pod): void {
    const id = identifySet(pod);
    let set = this.#sets.get(id);
    if (set === undefined) {
      set = { sample: pod, calm: new Map(), others: new Map(), calmVersion: 0 };
      this.#sets.set(id, set);
    }
    const { namespace, owner, labels, image } = set.sample;
    Object.assign(pod, {
      namespace,
      owner,
      image: image === pod.image ? image : pod.image,
      labels: areEqual(labels, pod.labels) ? labels : pod.labels,
    });
    if (isCalm(pod)) {
      set.calm.set(pod.key, pod);
      set.calmVersion += 1;
    } else {
      set.others.set(pod.key, pod);
    }
  }

  delete(pod: Pod): void {
    const id = identifySet(pod);
    const set = this.#sets.get(id);
    if (set === undefined) {
      return;
    }
    set.others.delete(pod.key);
    set.calmVersion += set.calm.delete(pod.key) ? 1 : 0;
    if (set.calm.size + set.others.size === 0) {
      this.#sets.delete(id);
    }
  }
}
