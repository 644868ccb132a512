/** Groups the pods that do not start by their cause. The causes are those that the pod tail shows. */

import { compareTexts } from '../../../base/collections.js';
import { visitInTurns } from '../../../base/steps.js';
import { safeText } from '../../../base/text/safe-text.js';
import { quoteLine } from '../../../host/logs/quote.js';
import type { KubeMap } from '../../../kubernetes/codec/tree.js';
import type { StoredObject } from '../../../kubernetes/objects/object-source.js';
import { readOwner, timeAt } from '../../../kubernetes/tail/object-facts.js';
import { guessWorkload, readPod } from '../../../kubernetes/tail/pod-facts.js';
import { explainPod, isOverdue } from '../../../kubernetes/tail/pod-trouble.js';
import { findInnermostClause } from '../../evidence/facts.js';
import type { BlockedGroup, BlockedPod, PodCount } from '../../evidence/kubernetes/evidence.js';
import { namesMax } from '../../evidence/kubernetes/names.js';
import { Ranking } from '../../evidence/kubernetes/ranking.js';
import { workloadKinds } from './workloads.js';

/**
 * Undefined for a pod of a Job, which may wait in a queue by design. Also undefined for a pod that crashes or fails its
 * probes, because equal exit codes do not show a common cause.
 */
export function readBlockedPod(
  object: KubeMap,
  { key, namespace, name }: Pick<StoredObject, 'key' | 'namespace' | 'name'>,
): BlockedPod | undefined {
  const [owner, createdMs] = [readOwner(object), timeAt(object, 'metadata', 'creationTimestamp')];
  if (owner === undefined || createdMs === undefined) {
    return undefined;
  }
  const pod = readPod(
    { key, namespace, name, uid: '', createdMs, owner, labels: new Map(), isSelected: true },
    object,
  );
  const { stage, awaited } = pod;
  const workload = guessWorkload(pod) ?? owner;
  const isBlocked = stage === 'pending' ? awaited.step !== 'gates' : stage === 'starting';
  if (!workloadKinds.some((kind) => kind === workload.kind) || !(isBlocked || stage === 'failed')) {
    return undefined;
  }
  // This is the cause if the pod stays as it is. Its age decides later whether it counts.
  const trouble = explainPod(pod, [], Number.POSITIVE_INFINITY);
  const hasReason =
    pod.unscheduled ??
    pod.awaitedScheduler ??
    pod.disruption ??
    pod.containers.find(({ waiting }) => waiting);
  if (trouble === undefined || hasReason === undefined || 'crash' in trouble || trouble.detail === '') {
    return undefined;
  }
  const { cause, detail: message } = trouble;
  const workloadName = `${namespace}/${safeText(workload.name)}`;
  return {
    key,
    namespace,
    workload,
    workloadName,
    createdAtMs: createdMs,
    stage: stage === 'pending' || stage === 'failed' ? stage : 'starting',
    cause,
    message,
    sharedCause: stage === 'failed' ? `${workloadName} ${cause}` : abridgeMessage(stage, message),
  };
}

/** The scheduler gives its reasons in the first sentence, and then says why preemption does not help. */
const abridgeMessage = (stage: string, message: string): string =>
  quoteLine({
    message: stage === 'pending' ? message.replace(/\.(?: .*)?$/u, '') : findInnermostClause(message),
  });

class PodCounter {
  readonly #workloads = new Set<string>();
  readonly #names = new Ranking(namesMax, compareTexts);
  #pods = 0;

  get count(): PodCount {
    return { pods: this.#pods, workloads: this.#workloads.size, workloadNames: this.#names.items };
  }

  add({ workloadName }: BlockedPod): void {
    this.#pods += 1;
    if (!this.#workloads.has(workloadName)) {
      this.#workloads.add(workloadName);
      this.#names.add(workloadName);
    }
  }
}

interface OpenGroup {
  first: BlockedPod;
  firstRecent: BlockedPod | undefined;
  oldestMs: number;
  readonly all: PodCounter;
  readonly overdue: PodCounter;
}

/** The most groups of each stage that the rules get. There may be as many groups as pods, because messages can differ. */
const groupsMax = 100;
const groupedAtOnce = 500;

const chooseFirst = (known: BlockedPod | undefined, pod: BlockedPod): BlockedPod =>
  known === undefined || pod.key < known.key ? pod : known;

/** The size of a group for the ranking. Old failed pods do not count, because only recent failures cause a finding. */
const weigh = ({ first, all, overdue }: BlockedGroup): number =>
  all.pods - (first.stage === 'failed' ? overdue.pods : 0);

const compareKeys = (one: BlockedGroup, other: BlockedGroup): number =>
  compareTexts(one.first.key, other.first.key);

/** Returns the largest groups of each stage, in the order of their keys. The order of `pods` does not matter. */
export async function groupBlockedPods(
  pods: readonly BlockedPod[],
  nowMs: number,
): Promise<readonly BlockedGroup[]> {
  const groups = new Map<string, OpenGroup>();
  const addPod = (pod: BlockedPod): void => {
    const group = groups.get(pod.sharedCause) ?? {
      first: pod,
      firstRecent: undefined,
      oldestMs: pod.createdAtMs,
      all: new PodCounter(),
      overdue: new PodCounter(),
    };
    groups.set(pod.sharedCause, group);
    group.first = chooseFirst(group.first, pod);
    group.oldestMs = Math.min(group.oldestMs, pod.createdAtMs);
    group.all.add(pod);
    if (isOverdue(pod.createdAtMs, nowMs)) {
      group.overdue.add(pod);
    } else {
      group.firstRecent = chooseFirst(group.firstRecent, pod);
    }
  };
  await visitInTurns(pods, addPod, groupedAtOnce);
  const rank = () =>
    new Ranking<BlockedGroup>(
      groupsMax,
      (one, other) => weigh(other) - weigh(one) || compareKeys(one, other),
    );
  const largest = { pending: rank(), starting: rank(), failed: rank() };
  await visitInTurns(
    groups.values(),
    (group) =>
      largest[group.first.stage].add({ ...group, all: group.all.count, overdue: group.overdue.count }),
    groupedAtOnce,
  );
  return Object.values(largest)
    .flatMap(({ items }) => items)
    .toSorted(compareKeys);
}
