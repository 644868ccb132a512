import type { ByteString } from '../../../base/bytes/byte-string.js';
import { readWriteTime } from '../../../keyspace/history/log/write-time.js';
import type { LoggedChange } from '../../../keyspace/watch/log-entry.js';
import { mayBeInScope } from '../../../keyspace/watch/pod-scope.js';
import { describeValue } from '../../../kubernetes/codec/describe.js';
import {
  type FieldSelection,
  mergeSelections,
  selectFields,
} from '../../../kubernetes/codec/field-selection.js';
import { type KubeMap, textAt } from '../../../kubernetes/codec/tree.js';
import { keysOf, placeOf } from '../../../kubernetes/objects/etcd-objects.js';
import type { ObjectRange, ObjectSource } from '../../../kubernetes/objects/object-source.js';
import type { Selector } from '../../../kubernetes/objects/selectors.js';
import { selectUnhealthy } from '../../../kubernetes/objects/unhealthy.js';
import { guessWorkloadOfObject } from '../../../kubernetes/tail/pod-facts.js';
import { isExcluded } from '../../../kubernetes/tail/selection.js';
import { isViewedByWorkload, type TailSelectors, tailedKinds } from '../../../kubernetes/tail/tail-model.js';

export interface SelectionRequest {
  readonly source: ObjectSource;
  readonly ranges: readonly ObjectRange[];
  readonly selectors: TailSelectors;
  readonly excluded: readonly string[];
  /** The requested names that may be any part of a pod's name. */
  readonly nameParts: readonly string[];
}

/** Keys from `from` up to `to`, and the selectors of their objects. */
interface Part {
  readonly from: ByteString;
  readonly to: ByteString;
  readonly hasKey: (key: ByteString) => boolean;
  readonly selectors: (nowMs: () => number) => readonly Selector[];
  /** The fields that the selectors read. */
  readonly selection: FieldSelection | undefined;
}

/** Chooses the changes of the objects that are asked for. */
export class ChangeSelector {
  readonly #source: ObjectSource;
  readonly #parts: readonly Part[];

  /** @param isByWorkload true for the view in which pods come with their workloads */
  constructor(request: SelectionRequest, isOnlyUnhealthy: boolean, isByWorkload = false) {
    const list = isByWorkload ? listPartsOfView : listParts;
    this.#source = request.source;
    this.#parts = request.ranges.flatMap((range) => list(range, request, isOnlyUnhealthy));
  }

  /** The ends of all ranges of keys, in order. */
  get bounds(): readonly ByteString[] {
    return this.#parts.flatMap(({ from, to }) => [from, to]).sort();
  }

  /** A quick test that rules out changes without their values. */
  hasKey(key: ByteString): boolean {
    return this.#parts.some((part) => isInPart(key, part));
  }

  async select(change: LoggedChange, signal: AbortSignal): Promise<LoggedChange | undefined> {
    for (const part of this.#parts.filter((each) => isInPart(change.key, each))) {
      const selected = await selectChange(change, part, this.#source, signal);
      if (selected !== undefined) {
        return selected;
      }
    }
    return undefined;
  }
}

const isInPart = (key: ByteString, { from, to, hasKey }: Part): boolean =>
  key >= from && key < to && hasKey(key);

const kindsBetween: ReadonlyMap<string, string> = new Map([
  ['Deployment', 'ReplicaSet'],
  ['CronJob', 'Job'],
]);

/** A workload comes with its pods, a Deployment also with its ReplicaSets, and a CronJob with its Jobs. */
function listParts(
  range: ObjectRange,
  { source: { root }, selectors: { labels, fields }, excluded }: SelectionRequest,
  isOnlyUnhealthy: boolean,
): readonly Part[] {
  const { kind, namespace, name } = range;
  const toPart = (keys: ObjectRange, selector: Selector | undefined): Part => {
    const selectors: Part['selectors'] = (nowMs) =>
      [labels, selector, isOnlyUnhealthy ? selectUnhealthy(keys.kind, nowMs) : undefined].filter(
        (each) => each !== undefined,
      );
    return {
      ...keysOf(root, keys),
      hasKey: (key) => {
        const place = placeOf(key, root, keys.kind);
        return (keys.name ?? place.name) === place.name && !isExcluded(excluded, place.namespace, place.name);
      },
      selectors,
      selection: selectors(() => 0)
        .map((each) => each.selection)
        .reduce(mergeSelections, selectFields([])),
    };
  };
  const ownFields = fields?.get(kind.kind);
  const isOwned = (object: KubeMap): boolean => {
    const owner = guessWorkloadOfObject(object);
    // A CronJob names its Jobs after itself and the minute.
    const isRun = kind.kind === 'CronJob' && owner?.kind === 'Job' && /-\d{8,}$/u.test(owner.name);
    const workload = isRun ? { kind: 'CronJob', name: owner.name.replace(/-\d+$/u, '') } : owner;
    const place = { namespace: textAt(object, 'metadata', 'namespace'), name: workload?.name ?? '' };
    return (
      workload?.kind === kind.kind &&
      (name ?? workload.name) === workload.name &&
      ownFields?.matchesPlace?.(place) !== false
    );
  };
  const owned = tailedKinds.filter(
    (each) =>
      each !== kind &&
      isViewedByWorkload(kind) &&
      (each.kind === 'Pod' || each.kind === kindsBetween.get(kind.kind)),
  );
  const ownership = { selection: ownerFields, matches: isOwned };
  return [toPart(range, ownFields), ...owned.map((each) => toPart({ kind: each, namespace }, ownership))];
}

function listPartsOfView(
  range: ObjectRange,
  request: SelectionRequest,
  isOnlyUnhealthy: boolean,
): readonly Part[] {
  const { kind, namespace, name } = range;
  const narrow = (parts: readonly Part[], hasKey: Part['hasKey']): readonly Part[] =>
    parts.map((part) => ({ ...part, hasKey: (key) => hasKey(key) && part.hasKey(key) }));
  if (name !== undefined && !(kind.kind === 'Pod' && request.nameParts.includes(name))) {
    // The read of the past is bounded, and must not be filled with the pods of other workloads.
    const scope = { namespaces: [], workload: { kind: kind.kind, name } };
    return narrow(listParts(range, request, isOnlyUnhealthy), (key) => mayBeInScope(key, scope));
  }
  // A field selector for pods says nothing about their workloads.
  const hasWorkloads = kind.kind === 'Pod' && request.selectors.fields === undefined;
  const kinds = hasWorkloads ? tailedKinds.filter(isViewedByWorkload) : [kind];
  return narrow(
    kinds.flatMap((each) => listParts({ kind: each, namespace }, request, isOnlyUnhealthy)),
    (key) => key.slice(key.lastIndexOf('/') + 1).includes(name ?? ''),
  );
}

const ownerFields = selectFields(['metadata.namespace', 'metadata.labels', 'metadata.ownerReferences']);

/**
 * Returns the change if its object is selected before or after it, and marks an object that leaves the selection. An
 * object that cannot be read may be selected, so it is shown.
 */
async function selectChange(
  change: LoggedChange,
  { selectors, selection }: Part,
  source: ObjectSource,
  signal: AbortSignal,
): Promise<LoggedChange | undefined> {
  // An object becomes unhealthy by waiting, so a past change is judged at its own time.
  const { before, after, isReplayed, writtenAfterMs, atMs } = change;
  const all = selectors(() => (isReplayed && (writtenAfterMs ?? (after && readWriteTime(after)))) || atMs);
  const judge = async (value: Uint8Array): Promise<'selected' | 'excepted' | 'rejected'> => {
    const object = describeValue(value, selection);
    if (object.kind !== 'object') {
      return 'selected';
    }
    if (!all.every(({ matches }) => matches(object.tree))) {
      return 'rejected';
    }
    const exceptions = await Promise.all(
      all.map((each) => each.findExceptions?.(source, [object.tree], signal)),
    );
    return exceptions.some((some) => some?.has(object.tree)) ? 'excepted' : 'selected';
  };
  if (all.length === 0 || (after ?? before) === undefined) {
    return change;
  }
  const verdict = after && (await judge(after));
  if (verdict !== 'selected' && (before === undefined || (await judge(before)) !== 'selected')) {
    return undefined;
  }
  // Exceptions come from the present objects, so they do not say that the object left with this change.
  return verdict === 'rejected' ? { ...change, hasLeft: true } : change;
}
