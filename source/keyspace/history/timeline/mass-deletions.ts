/** Finds mass deletions: deletions by one request, deletions of a namespace, and bursts. */

import type { ByteString } from '../../../base/bytes/byte-string.js';
import { findCommonPrefix } from './key-commands.js';
import { type Run, splitRuns } from './runs.js';
import { countLeading } from './time-bounds.js';
import type { RevisionRange, TimelineClock } from './timeline.js';

/** The keys of one kind and namespace, or of one top directory, that one revision deleted. */
export interface Deletion extends RevisionRange {
  /** Undefined outside a registry. */
  readonly resource: string | undefined;
  readonly namespace: ByteString | undefined;
  readonly directory: ByteString;
  readonly isLeaseEnd: boolean;
  readonly isComplete: boolean;
  prefix: ByteString;
  count: number;
}

export interface MassDeletion extends Run<Deletion> {
  /** Set if a namespace itself was deleted. */
  readonly whole?: { readonly namespace: ByteString; readonly isGone: boolean };
  /** The name of a CustomResourceDefinition that was deleted. Its own deletion is the last item. */
  readonly definition?: ByteString;
  /** Set if the WAL cannot name all keys. `prefix` is the prefix of the deleted ranges. */
  readonly unnamed?: Pick<UnnamedDeletion, 'prefix' | 'isLeaseEnd'>;
}

/** The deletion of a range or the end of a lease, with keys that may be older than the WAL. */
export interface UnnamedDeletion extends RevisionRange {
  readonly prefix: ByteString;
  readonly isLeaseEnd: boolean;
}

export interface Termination {
  readonly namespace: ByteString;
  readonly revision: number;
}

const keysMin = 20;

export const findTopDirectory = (key: ByteString): ByteString => key.slice(0, key.indexOf('/', 1) + 1);

export const countKeys = (items: readonly Deletion[]): number =>
  items.reduce((sum, { count }) => sum + count, 0);

/** Only a direct request deletes many objects in one revision. */
export function findRequests(deletions: readonly Deletion[]): readonly MassDeletion[] {
  const objects = deletions.filter(({ resource }) => resource !== undefined);
  return [...Map.groupBy(objects, ({ fromRevision }) => fromRevision)].flatMap(([revision, items]) =>
    countKeys(items) >= keysMin ? [{ fromRevision: revision, toRevision: revision, items }] : [],
  );
}

/** A namespace goes from the write that makes it Terminating to the deletion of its key, which may never come. */
export function findNamespaces(
  deletions: readonly Deletion[],
  terminations: readonly Termination[],
): readonly MassDeletion[] {
  const byNamespace = Map.groupBy(deletions, ({ namespace }) => namespace);
  const begun = terminations.map(({ namespace, revision }): MassDeletion => {
    const later = (byNamespace.get(namespace) ?? []).filter(({ fromRevision }) => fromRevision >= revision);
    const end = later.findIndex(({ resource }) => resource === 'namespaces');
    const items = end < 0 ? later : later.slice(0, end + 1);
    const toRevision = items.at(-1)?.toRevision ?? revision;
    return { fromRevision: revision, toRevision, items, whole: { namespace, isGone: end >= 0 } };
  });
  const told = new Set(begun.flatMap(({ items }) => items.slice(-1)));
  const others = deletions.flatMap((each) =>
    each.resource === 'namespaces' && !told.has(each)
      ? [{ ...each, items: [each], whole: { namespace: each.namespace ?? '', isGone: true } }]
      : [],
  );
  return [...begun, ...others];
}

const definitionResource = 'customresourcedefinitions.apiextensions.k8s.io';

/** An API server deletes all objects of a kind right before its definition. */
export function findDefinitions(
  deletions: readonly Deletion[],
  clock: TimelineClock,
): readonly MassDeletion[] {
  const byResource = Map.groupBy(deletions, ({ resource }) => resource);
  return (byResource.get(definitionResource) ?? []).flatMap((own) => {
    const definition = own.prefix.slice(own.prefix.lastIndexOf('/') + 1);
    const before = (byResource.get(definition) ?? []).filter(({ toRevision }) => toRevision < own.toRevision);
    const run = splitRuns([...before, own], clock).at(-1);
    return run === undefined || own.count > 1 ? [] : [{ ...run, definition }];
  });
}

/** Such a deletion may be of any size, however few of its keys the WAL names. */
export function findUnnamed(
  deletions: readonly Deletion[],
  unnamed: readonly UnnamedDeletion[],
  clock: TimelineClock,
): readonly MassDeletion[] {
  const byRevision = Map.groupBy(deletions, ({ fromRevision }) => fromRevision);
  const groups = Map.groupBy(
    unnamed,
    ({ prefix, isLeaseEnd }) => `${isLeaseEnd} ${findTopDirectory(prefix)} ${prefix.split('/').length}`,
  );
  return [...groups.values()]
    .flatMap((own) => joinRoutine(splitRuns(own, clock)))
    .map(({ items, ...range }) => ({
      ...range,
      items: items.flatMap(({ fromRevision }) => byRevision.get(fromRevision) ?? []),
      unnamed: {
        prefix: items.map(({ prefix }) => prefix).reduce(findCommonPrefix),
        isLeaseEnd: items.every(({ isLeaseEnd }) => isLeaseEnd),
      },
    }));
}

const runsMax = 3;

/** A program that deletes such ranges all the time gets one mark. */
function joinRoutine(runs: readonly Run<UnnamedDeletion>[]): readonly Run<UnnamedDeletion>[] {
  const [first, last] = [runs[0], runs.at(-1)];
  return first && last && runs.length > runsMax
    ? [{ ...first, toRevision: last.toRevision, items: runs.flatMap(({ items }) => items) }]
    : runs;
}

const windowMs = 30_000;
/** The width of a window where no times are known. */
const windowRevisions = 50;
/** A burst has this many times the usual number of deletions. */
const burstFactor = 5;

/** Finds where a group's deletions are many, and many more than usual. A busy cluster deletes pods all the time. */
export function findBursts(
  deletions: readonly Deletion[],
  nameOf: (deletion: Deletion) => string | undefined,
  { clock, range }: { readonly clock: TimelineClock; readonly range: RevisionRange },
): readonly MassDeletion[] {
  const locate = (revision: number): number => {
    const { samples } = clock;
    const sample = samples[Math.max(0, countLeading(samples, (each) => each.revision <= revision) - 1)];
    return sample === undefined ? revision / windowRevisions : sample.atMs / windowMs;
  };
  const windows = Math.floor(locate(range.toRevision)) - Math.floor(locate(range.fromRevision)) + 1;
  return [...Map.groupBy(deletions, nameOf)].flatMap(([name, own]) => {
    if (name === undefined || countKeys(own) < keysMin) {
      return [];
    }
    const counts = [...Map.groupBy(own, ({ fromRevision }) => Math.floor(locate(fromRevision))).values()].map(
      countKeys,
    );
    // The median, with the windows that have none. A history of one or two windows shows nothing as usual.
    const usual = windows < 3 ? 0 : (counts.sort((one, other) => other - one)[Math.floor(windows / 2)] ?? 0);
    const places = own.map(({ fromRevision }) => locate(fromRevision));
    return splitRuns(selectDense(own, places, Math.max(keysMin, burstFactor * usual)), clock).map(
      dropStragglers,
    );
  });
}

/** A few deletions before one large request are no part of it. The state before them may have outdated values. */
function dropStragglers(run: MassDeletion): MassDeletion {
  const at = run.items.findIndex(({ count }) => count >= keysMin);
  const large = run.items[at];
  return large === undefined || countKeys(run.items.slice(0, at)) >= keysMin
    ? run
    : { ...run, fromRevision: large.fromRevision, items: run.items.slice(at) };
}

/** Selects the deletions that lie in a window with at least this many keys. */
function selectDense(
  deletions: readonly Deletion[],
  places: readonly number[],
  least: number,
): readonly Deletion[] {
  const dense: Deletion[] = [];
  let [first, taken, count] = [0, 0, 0];
  for (const [index, deletion] of deletions.entries()) {
    count += deletion.count;
    for (; (places[index] ?? 0) - (places[first] ?? 0) > 1; first += 1) {
      count -= deletions[first]?.count ?? 0;
    }
    if (count >= least) {
      for (const each of deletions.slice(Math.max(first, taken), index + 1)) {
        dense.push(each);
      }
      taken = index + 1;
    }
  }
  return dense;
}
