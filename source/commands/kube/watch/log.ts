import { type ByteString, rangeEnd, rangeStart } from '../../../base/bytes/byte-string.js';
import { showAll } from '../../../keyspace/watch/filter.js';
import type { LoggedChange } from '../../../keyspace/watch/log-entry.js';
import { describeValue } from '../../../kubernetes/codec/describe.js';
import { selectFields } from '../../../kubernetes/codec/field-selection.js';
import type { KubeMap } from '../../../kubernetes/codec/tree.js';
import { keysOf, placeOf } from '../../../kubernetes/objects/etcd-objects.js';
import type { ObjectRange } from '../../../kubernetes/objects/object-source.js';
import type { Selector } from '../../../kubernetes/objects/selectors.js';
import { guessWorkloadOfObject } from '../../../kubernetes/tail/pod-facts.js';
import { isViewedByWorkload, tailedKinds } from '../../../kubernetes/tail/tail-model.js';
import type { Invocation } from '../../shared/command.js';
import { parseCountFlag } from '../../shared/numbers.js';
import { createPrinter } from '../../shared/output/printer.js';
import { printChanges } from '../../watch/watch.js';
import type { OpenObjects } from '../open-objects.js';

interface LogRequest {
  readonly root: ByteString;
  readonly ranges: readonly ObjectRange[];
  readonly labels: Selector | undefined;
  readonly isJson: boolean;
}

/** Keys from `from` up to `to`, and the test of their objects. */
interface Part {
  readonly from: ByteString;
  readonly to: ByteString;
  readonly hasKey: (key: ByteString) => boolean;
  readonly matches: ((object: KubeMap) => boolean) | undefined;
}

/** Several kinds share one watch from their first key to their last, so that one revision resumes them in order. */
export function printLog(
  { client, target }: OpenObjects,
  invocation: Invocation,
  request: LogRequest,
): Promise<number> {
  const { flags, io } = invocation;
  const parts = request.ranges.flatMap((range) => listParts(range, request));
  const bounds = parts.flatMap(({ from, to }) => [from, to]).sort();
  return printChanges(client, target, invocation, {
    range: { key: rangeStart(bounds[0] ?? ''), rangeEnd: rangeEnd(bounds.at(-1) ?? '') },
    startRevision: parseCountFlag(flags, 'rev', 0, 1),
    eventsMax: parseCountFlag(flags, 'max-events', Number.POSITIVE_INFINITY, 1),
    filter: showAll,
    showsSecrets: flags.has('show-secrets'),
    selects: (change) => parts.some((part) => isInPart(change, part)),
    command: 'kube',
    printer: createPrinter({ flags, io }, request.isJson ? 'json' : 'simple'),
  });
}

const kindsBetween: ReadonlyMap<string, string> = new Map([
  ['Deployment', 'ReplicaSet'],
  ['CronJob', 'Job'],
]);

/** A workload comes with its pods, a Deployment also with its ReplicaSets, and a CronJob with its Jobs. */
function listParts(range: ObjectRange, { root, labels }: LogRequest): readonly Part[] {
  const { kind, namespace, name } = range;
  const own: Part = {
    ...keysOf(root, range),
    hasKey: (key) => name === undefined || placeOf(key, root, kind).name === name,
    matches: labels?.matches,
  };
  const isOwned = (object: KubeMap): boolean => {
    const owner = guessWorkloadOfObject(object);
    // A CronJob names its Jobs after itself and the minute.
    const isRun = kind.kind === 'CronJob' && owner?.kind === 'Job' && /-\d{8,}$/u.test(owner.name);
    const workload = isRun ? { kind: 'CronJob', name: owner.name.replace(/-\d+$/u, '') } : owner;
    return (
      workload?.kind === kind.kind &&
      (name ?? workload.name) === workload.name &&
      (labels?.matches(object) ?? true)
    );
  };
  const owned = tailedKinds.filter(
    (each) =>
      each !== kind &&
      isViewedByWorkload(kind) &&
      (each.kind === 'Pod' || each.kind === kindsBetween.get(kind.kind)),
  );
  return [
    own,
    ...owned.map((each) => ({
      ...keysOf(root, { kind: each, namespace }),
      hasKey: () => true,
      matches: isOwned,
    })),
  ];
}

const selection = selectFields(['metadata.labels', 'metadata.ownerReferences']);

/**
 * An object counts if it matches before or after the change. An object that cannot be read may match, so it
 * is shown.
 */
function isInPart({ key, before, after }: LoggedChange, { from, to, hasKey, matches }: Part): boolean {
  if (key < from || key >= to || !hasKey(key)) {
    return false;
  }
  const values = [after, before].filter((value) => value !== undefined);
  return (
    matches === undefined ||
    values.length === 0 ||
    values.some((value) => {
      const object = describeValue(value, selection);
      return object.kind !== 'object' || matches(object.tree);
    })
  );
}
