import { type Steps, visitInSteps } from '../../base/steps.js';
import { type FieldSelection, mergeSelections, selectFields } from '../codec/field-selection.js';
import { textAt } from '../codec/tree.js';
import { UnreadableTally } from '../codec/unreadable-tally.js';
import { builtInKinds } from '../objects/built-in-kinds.js';
import type { ObjectKind } from '../objects/kind.js';
import type { StoredObject } from '../objects/object-source.js';
import { readStoredObject } from '../objects/read-stored-object.js';
import { readLabels, type Selector } from '../objects/selectors.js';
import { type EventFacts, eventFields, objectId, readEvent } from './event-facts.js';
import { type ObjectFacts, objectFields, readOwner, timeAt } from './object-facts.js';
import { isUnreported, type Milestone, milestones, type PodFacts, podFields, readPod } from './pod-facts.js';
import { PodSets } from './pod-set.js';
import { recentMs } from './pod-trouble.js';
import { confirmScaler, type Scaling } from './scaling.js';
import { readWorkload, versionFields, type WorkloadFacts, workloadFields } from './workload-facts.js';

/** For each kind in the order of reading: the fields that are decoded, and the most objects that are kept. */
const plans: ReadonlyMap<string, { readonly fields: readonly string[]; readonly limit: number }> = new Map([
  ['Deployment', { fields: workloadFields, limit: 10_000 }],
  ['StatefulSet', { fields: workloadFields, limit: 10_000 }],
  ['DaemonSet', { fields: workloadFields, limit: 10_000 }],
  ['Job', { fields: workloadFields, limit: 10_000 }],
  ['CronJob', { fields: workloadFields, limit: 10_000 }],
  ['ReplicaSet', { fields: versionFields, limit: 20_000 }],
  ['ControllerRevision', { fields: versionFields, limit: 10_000 }],
  // A pod that is shown during the read needs the events that explain it.
  ['Event', { fields: eventFields, limit: 20_000 }],
  ['Pod', { fields: podFields, limit: 60_000 }],
]);

export const tailedKinds: readonly ObjectKind[] = [...plans.keys()].flatMap(
  (name) => builtInKinds.find(({ kind }) => kind === name) ?? [],
);

/** True for pods, and for the kinds that are shown with their pods. */
export const isViewedByWorkload = (kind: ObjectKind): boolean =>
  tailedKinds.includes(kind) && (kind.kind === 'Pod' || plans.get(kind.kind)?.fields === workloadFields);

export const limitOf = ({ kind }: ObjectKind): number => plans.get(kind)?.limit ?? 0;

/** When this program received the creation of a pod, and its first change with each milestone. */
export type Observed = Partial<Readonly<Record<Milestone | 'created', number>>>;

export interface TailedPod extends PodFacts {
  readonly observedMs: Observed;
}

export interface GonePod extends TailedPod {
  readonly goneMs: number;
}

export interface TailSelectors {
  readonly labels?: Selector | undefined;
  /** The field selector for each kind that is asked for, such as `Pod`. */
  readonly fields?: ReadonlyMap<string, Selector> | undefined;
}

const scalableKinds: ReadonlySet<string> = new Set(['Deployment', 'StatefulSet']);

const gonePodsMax = 500;

/** A creation that arrives later than this after its timestamp was not seen live, but caught up on. */
const liveDelayMs = 2_000;

/**
 * The facts of all objects that the tail follows. They depend only on the newest value of each key, not on the
 * order of changes. Only `gonePods`, the scalings, the `observedMs` of a pod and the `unobservedMs` of a workload are
 * history.
 */
export class TailModel {
  readonly pods = new Map<string, TailedPod>();
  readonly podSets = new PodSets<TailedPod>();
  readonly workloads = new Map<string, WorkloadFacts>();
  /** The latest pods that were evicted or preempted, and then deleted. */
  gonePods: readonly GonePod[] = [];
  /** The pods that have a node, and that no kubelet has reported. */
  readonly unreportedPods = new Set<TailedPod>();
  /** The nodes of these pods that are proven not to exist. */
  missingNodes: ReadonlySet<string> = new Set();
  /** True during the read. The pods of any workload may then be incomplete. */
  isPartial = false;
  readonly #events = new Map<string, EventFacts>();
  readonly #eventsBySubject = new Map<string, readonly EventFacts[]>();
  readonly #problems = new Map<string, string>();
  /** The keys that are kept, by kind. */
  readonly #keys = new Map(tailedKinds.map(({ kind }) => [kind, new Set<string>()]));
  readonly #incomplete = new Set<ObjectKind>();
  /** The last change of the replicas of each workload, by key. */
  #scalings = new Map<string, Scaling>();
  readonly #selectors: TailSelectors;
  readonly #selections: ReadonlyMap<string, FieldSelection | undefined>;

  constructor(selectors: TailSelectors = {}) {
    this.#selectors = selectors;
    this.#selections = new Map(
      [...plans].map(([kind, { fields }]) => {
        const [own, selector] = [selectFields([...objectFields, ...fields]), selectors.fields?.get(kind)];
        return [kind, selector === undefined ? own : mergeSelections(own, selector.selection)];
      }),
    );
  }

  /** Takes over the history that a new read cannot find. */
  inherit(earlier: TailModel): void {
    this.gonePods = earlier.gonePods;
    this.#scalings = new Map(
      [...earlier.#scalings].filter(([key, { to }]) => this.workloads.get(key)?.replicas.desired === to),
    );
  }

  get selectsAll(): boolean {
    return this.#selectors.labels === undefined && this.#selectors.fields === undefined;
  }

  get incompleteKinds(): readonly ObjectKind[] {
    return [...this.#incomplete];
  }

  /** False if some pods were left out, or cannot be read. */
  get hasAllPods(): boolean {
    return (
      this.#keys.get('Pod')?.size === this.pods.size &&
      !this.incompleteKinds.some(({ kind }) => kind === 'Pod')
    );
  }

  *tallyUnreadable(): Steps<UnreadableTally> {
    const tally = new UnreadableTally();
    yield* visitInSteps(this.#problems.values(), (problem) => tally.add(problem));
    return tally;
  }

  /** Returns the events about an object, newest first. */
  findEvents(
    kind: string,
    object: ObjectFacts & Partial<Pick<PodFacts, 'staticUid'>>,
  ): readonly EventFacts[] {
    const { namespace, name, uid, staticUid } = object;
    const events = this.#eventsBySubject.get(objectId(kind, namespace, name)) ?? [];
    return events.filter((event) => event.uid === '' || event.uid === uid || event.uid === staticUid);
  }

  /** Events about nodes are in the namespace `default`, so a tail of another namespace finds no reboot. */
  findReboots(node: string): readonly EventFacts[] {
    return this.#eventsBySubject.get(objectId('Node', '', node)) ?? [];
  }

  /** Returns a recent change of the replicas. Without one, only the `scale` subresource proves that someone scaled. */
  findScaling({ key, scaler, replicas }: WorkloadFacts, nowMs: number): Scaling | undefined {
    const seen = this.#scalings.get(key);
    if (nowMs - (seen?.change?.atMs ?? 0) < recentMs) {
      return seen;
    }
    return scaler?.usedSubresource === true ? { to: replicas.desired, scaler, change: undefined } : undefined;
  }

  markIncomplete(kind: ObjectKind): void {
    this.#incomplete.add(kind);
  }

  /**
   * @param receivedMs when the change arrived; undefined for an object that was read
   * @param isEstimated true for a past or batched change, whose time is too coarse to measure a pod's start
   */
  put(kind: ObjectKind, stored: StoredObject, receivedMs?: number, isEstimated = false): void {
    const { key, namespace, name } = stored;
    const reading = readStoredObject(kind, stored, this.#selections.get(kind.kind));
    const before = this.pods.get(key);
    const earlier = this.workloads.get(key);
    const waitingMs = earlier?.unobservedMs ?? receivedMs;
    this.#remove(kind, key);
    if (reading.object === undefined) {
      if (this.#admit(kind, key)) {
        this.#problems.set(key, reading.problem);
      }
      return;
    }
    const { tree } = reading.object;
    if (kind.kind === 'Event') {
      this.#addEvent(kind, readEvent(key, namespace, tree));
    } else if (this.#admit(kind, key)) {
      const { labels, fields } = this.#selectors;
      const base: ObjectFacts = {
        key,
        namespace,
        name,
        uid: textAt(tree, 'metadata', 'uid'),
        createdMs: timeAt(tree, 'metadata', 'creationTimestamp'),
        owner: readOwner(tree),
        labels: readLabels(tree),
        isSelected: [labels, fields?.get(kind.kind)].every((selector) => selector?.matches(tree) ?? true),
      };
      if (kind.kind === 'Pod') {
        const facts = readPod(base, tree);
        // A copy by spreading would take more time and memory.
        const pod = Object.assign(facts, {
          observedMs: observePod(facts, before, isEstimated ? undefined : receivedMs),
        });
        this.pods.set(key, pod);
        this.podSets.add(pod);
        if (isUnreported(pod)) {
          this.unreportedPods.add(pod);
        }
      } else {
        const facts = readWorkload(base, kind.kind, tree);
        this.#noteScaling(facts, earlier, receivedMs);
        this.workloads.set(key, {
          ...facts,
          unobservedMs: facts.unobservedMs && (waitingMs ?? facts.unobservedMs),
        });
      }
    }
  }

  delete(kind: ObjectKind, key: string, receivedMs: number): void {
    const pod = this.pods.get(key);
    // Nothing is new about the clean-up of a pod that failed earlier.
    if (pod?.disruption?.isAfterSuccess === false && receivedMs - (pod.disruption.atMs ?? 0) < recentMs) {
      this.gonePods = [...this.gonePods.slice(1 - gonePodsMax), { ...pod, goneMs: receivedMs }];
    }
    this.#scalings.delete(key);
    this.#remove(kind, key);
  }

  #noteScaling(facts: WorkloadFacts, before: WorkloadFacts | undefined, atMs: number | undefined): void {
    const [from, to] = [before?.replicas.desired, facts.replicas.desired];
    if (scalableKinds.has(facts.kind) && atMs !== undefined && from !== undefined && from !== to) {
      const scaler = confirmScaler(facts.scaler, before?.scaler);
      this.#scalings.set(facts.key, { to, scaler, change: { from, atMs } });
    }
  }

  /** Returns false if there is no room for another object of the kind. An event replaces the oldest event. */
  #admit(kind: ObjectKind, key: string): boolean {
    const keys = this.#keys.get(kind.kind) ?? new Set();
    if (keys.size >= limitOf(kind)) {
      if (kind.kind !== 'Event') {
        this.markIncomplete(kind);
        return false;
      }
      const [oldest = ''] = keys;
      this.#remove(kind, oldest);
    }
    keys.add(key);
    return true;
  }

  #addEvent(kind: ObjectKind, event: EventFacts | undefined): void {
    if (event !== undefined && this.#admit(kind, event.key)) {
      this.#events.set(event.key, event);
      const all = [...(this.#eventsBySubject.get(event.subject) ?? []), event];
      this.#eventsBySubject.set(
        event.subject,
        all.sort((one, other) => other.atMs - one.atMs || (one.key < other.key ? 1 : -1)),
      );
    }
  }

  #remove(kind: ObjectKind, key: string): void {
    if (this.#keys.get(kind.kind)?.delete(key) !== true) {
      return;
    }
    const pod = this.pods.get(key);
    if (pod !== undefined) {
      this.podSets.delete(pod);
      this.unreportedPods.delete(pod);
    }
    const event = this.#events.get(key);
    if (event !== undefined) {
      const others = this.#eventsBySubject.get(event.subject)?.filter((each) => each !== event) ?? [];
      if (others.length === 0) {
        this.#eventsBySubject.delete(event.subject);
      } else {
        this.#eventsBySubject.set(event.subject, others);
      }
    }
    for (const each of [this.pods, this.workloads, this.#events, this.#problems]) {
      each.delete(key);
    }
  }
}

const unobserved: Observed = {};

function observePod(pod: PodFacts, before: TailedPod | undefined, receivedMs: number | undefined): Observed {
  if (receivedMs === undefined) {
    return unobserved;
  }
  const isNew = before === undefined && Math.abs(receivedMs - (pod.createdMs ?? 0)) < liveDelayMs;
  const earlier = isNew ? { created: receivedMs } : (before?.observedMs ?? {});
  const reached = milestones.filter((each) => pod.reachedMs[each] !== undefined);
  return earlier.created === undefined
    ? unobserved
    : { ...Object.fromEntries(reached.map((each) => [each, receivedMs])), ...earlier };
}
