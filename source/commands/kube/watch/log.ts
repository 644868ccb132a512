import { type ByteString, rangeEnd, rangeStart } from '../../../base/bytes/byte-string.js';
import { readWriteTime } from '../../../keyspace/history/log/write-time.js';
import { showAll } from '../../../keyspace/watch/filter.js';
import type { LoggedChange } from '../../../keyspace/watch/log-entry.js';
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
import type { Invocation } from '../../shared/command.js';
import { parseCountFlag } from '../../shared/numbers.js';
import { createPrinter } from '../../shared/output/printer.js';
import { printChanges } from '../../watch/watch.js';
import type { OpenObjects } from '../open-objects.js';
import type { TailPast } from './replay.js';

interface LogRequest {
  readonly source: ObjectSource;
  readonly ranges: readonly ObjectRange[];
  readonly selectors: TailSelectors;
  readonly past: TailPast | undefined;
  readonly isJson: boolean;
  readonly excluded: readonly string[];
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

/** Several kinds share one watch from their first key to their last, so that one revision resumes them in order. */
export function printLog(
  { client, target }: OpenObjects,
  invocation: Invocation,
  request: LogRequest,
): Promise<number> {
  const { flags, io } = invocation;
  const parts = request.ranges.flatMap((range) => listParts(range, request, flags.has('unhealthy')));
  const bounds = parts.flatMap(({ from, to }) => [from, to]).sort();
  return printChanges(client, target, invocation, {
    range: { key: rangeStart(bounds[0] ?? ''), rangeEnd: rangeEnd(bounds.at(-1) ?? '') },
    startRevision: request.past ? request.past.start.revision + 1 : parseCountFlag(flags, 'rev', 0, 1),
    eventsMax: parseCountFlag(flags, 'max-events', Number.POSITIVE_INFINITY, 1),
    filter: showAll,
    showsSecrets: flags.has('show-secrets'),
    select: async (change) => {
      const { key } = change;
      for (const part of parts.filter(({ from, to, hasKey }) => key >= from && key < to && hasKey(key))) {
        const selected = await selectChange(change, part, request.source, io.signal);
        if (selected !== undefined) {
          return selected;
        }
      }
      return undefined;
    },
    command: 'kube',
    printer: createPrinter({ flags, io }, request.isJson ? 'json' : 'simple'),
  });
}

const kindsBetween: ReadonlyMap<string, string> = new Map([
  ['Deployment', 'ReplicaSet'],
  ['CronJob', 'Job'],
]);

/** A workload comes with its pods, a Deployment also with its ReplicaSets, and a CronJob with its Jobs. */
function listParts(
  range: ObjectRange,
  { source: { root }, selectors: { labels, fields }, excluded }: LogRequest,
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
