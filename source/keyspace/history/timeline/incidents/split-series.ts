/**
 * Splits neighbouring single deletions wherever nothing shows that they belong together. etcd records neither the
 * client nor the time of a deletion, so two neighbouring revisions can be weeks apart.
 */

import { findCommonPrefix, findDirectory } from '../key-commands.js';
import { boundRevisions } from '../time-bounds.js';
import type { TimelineClock } from '../timeline.js';
import type { Deletion, Incident } from './incident.js';

/** A deletion that a client has requested, and the deletions of the objects that it owned. */
interface Cascade {
  readonly first: Deletion;
  readonly deletions: Deletion[];
}

/** Fewer deletions in a row may have the pattern of a loop by chance. */
const loopMin = 5;
/** The same for keys without a pattern, if no other write lies between their deletions. */
const unorderedLoopMin = 10;
/** The slowest Lease that serves as a clock is renewed every 10 s. */
const burstMs = 12_000;
/** A GitOps tool prunes an application in waves. */
const applicationMs = 30_000;
const passShareMin = 0.75;

/** Returns other incidents than a series as they are. */
export function splitSeries(incident: Incident, clock: TimelineClock): readonly Incident[] {
  if (incident.cause !== 'series') {
    return [incident];
  }
  return splitStrays(incident.deletions)
    .flatMap((part) => splitUnproven(listCascades(part), clock))
    .map((deletions) => ({
      cause: 'series',
      deletions,
      fromRevision: deletions[0]?.fromRevision ?? 0,
      toRevision: deletions.reduce((newest, { revision }) => Math.max(newest, revision), 0),
    }));
}

/** If most of a series is one pass over one directory, the deletions before and after that pass do not belong to it. */
function splitStrays(deletions: readonly Deletion[]): readonly (readonly Deletion[])[] {
  if (deletions.some(({ place }) => place !== undefined)) {
    return [deletions];
  }
  const shared = findDirectory(deletions.map(({ key }) => key).reduce(findCommonPrefix));
  const middle = deletions[deletions.length >> 1]?.key ?? '';
  const directory = middle.slice(0, middle.indexOf('/', shared.length) + 1);
  const isInPass = ({ key }: Deletion): boolean => key.startsWith(directory);
  const [start, end] = [deletions.findIndex(isInPass), deletions.findLastIndex(isInPass) + 1];
  return end - start < passShareMin * deletions.length
    ? [deletions]
    : [deletions.slice(0, start), deletions.slice(start, end), deletions.slice(end)];
}

function listCascades(deletions: readonly Deletion[]): readonly Cascade[] {
  const cascades = new Set<Cascade>();
  const byOwner = new Map<string, Cascade>();
  for (const deletion of deletions) {
    const { key, relations } = deletion;
    const owner = relations?.owners.map((each) => byOwner.get(each)).find((each) => each !== undefined);
    const cascade = owner ?? { first: deletion, deletions: [] };
    cascade.deletions.push(deletion);
    cascades.add(cascade);
    byOwner.set(relations?.uid || key, cascade);
  }
  return [...cascades];
}

function splitUnproven(cascades: readonly Cascade[], clock: TimelineClock): readonly Deletion[][] {
  const loops = findLoops(cascades.map(({ first }) => first));
  const continuing = new Set(loops.flatMap((loop) => loop.slice(1)));
  const parts = listRuns(
    cascades,
    (previous, next) => continuing.has(next.first) || isBurst(previous.first, next.first, clock),
  );
  return parts.map((part) =>
    part.flatMap(({ deletions }) => deletions).sort((one, other) => one.fromRevision - other.fromRevision),
  );
}

/** Finds the loops over similar names, over a sorted listing, and over any other list. They may overlap. */
function findLoops(deletions: readonly Deletion[]): readonly (readonly Deletion[])[] {
  const similar = listRuns(deletions, differsInOneName).filter(({ length }) => length >= loopMin);
  const loopOf = new Map(similar.flatMap((loop) => loop.map((each) => [each, loop] as const)));
  // A key next to a loop sorts before or after it by chance.
  const isMostlyOneLoop = (run: readonly Deletion[]): boolean =>
    [...Map.groupBy(run, (each) => loopOf.get(each))].some(
      ([loop, own]) => loop !== undefined && own.length >= passShareMin * run.length,
    );
  const sorted = listRuns(deletions, (previous, next) => previous.key < next.key).filter(
    (run) => run.length >= loopMin && !isMostlyOneLoop(run),
  );
  const explained = new Set([...similar, ...sorted].flat());
  const unordered = listRuns(deletions, (previous, next) => next.revision === previous.revision + 1).filter(
    (run) => run.filter((each) => !explained.has(each)).length >= unorderedLoopMin,
  );
  return [...similar, ...sorted, ...unordered];
}

function listRuns<Item>(
  items: readonly Item[],
  follows: (previous: Item, next: Item) => boolean,
): readonly Item[][] {
  const runs: Item[][] = [];
  for (const item of items) {
    const run = runs.at(-1) ?? [];
    const previous = run.at(-1);
    if (previous !== undefined && follows(previous, item)) {
      run.push(item);
    } else {
      runs.push([item]);
    }
  }
  return runs;
}

/** True for keys such as `/jobs/7/state` and `/jobs/3/state`. */
function differsInOneName(previous: Deletion, next: Deletion): boolean {
  const [one, other] = [previous.key.split('/'), next.key.split('/')];
  return one.length === other.length && one.filter((name, index) => name !== other[index]).length === 1;
}

/** The times of files alone are no clock, because they would group the same deletions differently on each host. */
function isBurst(previous: Deletion, next: Deletion, clock: TimelineClock): boolean {
  const { earliestMs, latestMs } = boundRevisions(clock, previous.fromRevision, next.fromRevision);
  if (clock.source === 'files' || earliestMs === undefined || latestMs === undefined) {
    return false;
  }
  const application = previous.relations?.application;
  const isOfOneApplication = application !== undefined && application === next.relations?.application;
  return latestMs - earliestMs <= (isOfOneApplication ? applicationMs : burstMs);
}
