/**
 * The one rule for all lists of changes: what has ended well three times is routine. A run is an object with an owner,
 * together with all that it owns, or a plain key from its creation to its deletion, or the renewal of a key.
 */

import { pluralOf } from '../../../kubernetes/codec/kind-path.js';
import type { RegistryKey } from '../../../kubernetes/codec/registry-key.js';
import { findChangedObject } from '../changed-object.js';
import type { LoggedChange } from '../log-entry.js';
import { shortKeyName } from '../rows/name-spans.js';
import { findRhythm, isLate } from './rhythm.js';
import type { Routine, RunTally } from './routine.js';
import { isBookkeeping, isRenewal, type RunFacts, type RunState, readRunFacts } from './run-facts.js';

const repeatsMin = 3;
const startsMax = 64;
/** Lists visit all routines for each frame. The changes of further routines are not folded. */
const routinesMax = 200;
/** Owners can form a cycle. */
const ownersMax = 6;

/** The runs of one owner and resource, of one directory, or of one key. */
interface Series extends Pick<Routine, 'id' | 'type' | 'name'> {
  readonly owner: Run | undefined;
  readonly tally: RunTally;
  /** The times of the last starts, as far as they are known. */
  readonly starts: number[];
  /** For a queue: how often a deletion has followed a creation. Keys that are all created first are no queue. */
  rounds: number;
  /** For a queue: its last deletion, unless a creation has followed. */
  ended?: { readonly run: Run; readonly revision: number } | undefined;
  isRoutine: boolean;
  /** Set when the series can get no further changes. */
  isClosed?: true;
  number: number;
  last: LoggedChange;
  summary?: Routine | undefined;
}

/** An object or a key. It may only be the owner of runs. */
interface Run {
  series?: Series | undefined;
  /** The series of its own runs that changed last. */
  owned?: Series;
  state: RunState | 'aborted';
  /** False for a run that ended before the log, and is only cleaned up. */
  isCounted: boolean;
  talliedAs?: keyof RunTally | undefined;
  /** The facts of its last change. */
  facts?: RunFacts;
  /** The pods in trouble among itself and all that it owns. */
  troubles: number;
  /** The number of the last change of itself, or of what it owns. */
  number?: number;
}

/** The place of a change. Whether it is folded depends on later changes, so `findSeries` decides each time. */
export interface Membership {
  readonly run: Run | undefined;
  /** Set for a renewal, and for the bookkeeping of an owner. */
  readonly series: Series | undefined;
}

/** Returns a run and its owners, the outermost last. */
function listChain(run: Run | undefined): readonly Run[] {
  const chain: Run[] = [];
  for (let each = run; each !== undefined && chain.length < ownersMax; each = each.series?.owner) {
    chain.push(each);
  }
  return chain;
}

/** The pods of a Job repeat too, but they belong to the run of its CronJob. */
const findOutermostRun = (run: Run | undefined): Run | undefined =>
  listChain(run).findLast(({ series }) => series?.isRoutine);

const hasRow = ({ isRoutine, owner }: Series): boolean => isRoutine && findOutermostRun(owner) === undefined;

function judgeRun({ state, troubles, series }: Run): keyof RunTally | undefined {
  // Nothing says whether a key that is still there will ever be deleted.
  if (state === 'other' || (state === 'running' && series?.type === 'queue')) {
    return undefined;
  }
  return (state === 'running' || state === 'succeeded') && troubles > 0 ? 'troubled' : state;
}

const isWell = (run: Run): boolean => ['succeeded', 'running'].includes(judgeRun(run) ?? '');

/** Returns the routine into which a change is folded now. */
export function findSeries({ run, series }: Membership): Series | undefined {
  if (series !== undefined && hasRow(series)) {
    return series;
  }
  const outermost = findOutermostRun(run);
  return outermost !== undefined && isWell(outermost) ? outermost.series : undefined;
}

/** True for a change that is folded, and whose run can no longer fail. */
export const isSettled = (membership: Membership): boolean =>
  findSeries(membership) !== undefined && findOutermostRun(membership.run)?.state !== 'running';

/** A custom resource has its group after a dot, but the reference to an owner has only the kind. */
const identifyObject = (resource: string, namespace: string | undefined, name: string): string =>
  `${resource.split('.', 1)[0]} ${namespace} ${name}`;

/** Takes the changes of a log in their order. The work for one change does not grow with the log. */
export class RoutineFinder {
  /** Grows whenever earlier changes of objects become folded, or stop being folded. */
  corrections = 0;
  readonly #objects = new Map<string, Run>();
  readonly #keys = new Map<string, Run>();
  readonly #series = new Map<string, Series>();
  readonly #routines = new Set<Series>();

  add(number: number, change: LoggedChange): Membership | undefined {
    if (change.notes.isBypass) {
      return undefined;
    }
    const place = findChangedObject(change);
    const membership = place ? this.#addObject(number, change, place) : this.#addKey(number, change);
    if (membership.series !== undefined || !isRenewal(change)) {
      return membership;
    }
    const series = this.#openSeries(`renewal ${change.key}`, number, change, () => ({
      type: 'renewal',
      name: shortKeyName(change.key, change.head),
      owner: undefined,
    }));
    series.tally.succeeded += 1;
    this.#addStart(series, change);
    this.#touch(series, number, change);
    // The renewals of a key are not a part of its run, because the key may stay.
    return { run: undefined, series };
  }

  /** Call it where changes are missing. A routine across that place might lack a failed run, or seem to pause. */
  interrupt(): void {
    if (this.#series.size + this.#objects.size > 0) {
      for (const series of this.#routines) {
        series.isClosed = true;
      }
      for (const map of [this.#objects, this.#keys, this.#series]) {
        map.clear();
      }
    }
  }

  /** Forgets all that has no change from this number on. */
  forgetBefore(first: number): void {
    for (const map of [this.#objects, this.#keys, this.#series]) {
      for (const [id, { number = 0 }] of map) {
        if (number < first) {
          map.delete(id);
        }
      }
    }
    for (const series of this.#routines) {
      if (series.number < first) {
        series.isRoutine = false;
        this.#routines.delete(series);
      }
    }
  }

  /** @param completeMs the time up to which all changes were added. Without it, nothing is overdue. */
  listRoutines(completeMs: number | undefined): readonly Routine[] {
    return [...this.#routines].filter(hasRow).map((series) => {
      const { id, type, name, number, last, summary, isClosed } = series;
      const rhythm = summary === undefined ? findRhythm(series.starts) : summary.rhythm;
      const isOverdue =
        rhythm !== undefined && !isClosed && isLate((completeMs ?? 0) - rhythm.lastMs, rhythm.intervalMs);
      series.summary =
        summary?.isOverdue === isOverdue
          ? summary
          : { kind: 'routine', id, type, name, tally: { ...series.tally }, rhythm, isOverdue, number, last };
      return series.summary;
    });
  }

  #addObject(number: number, change: LoggedChange, place: RegistryKey): Membership {
    const id = identifyObject(place.resource, place.namespace, place.name);
    const run = this.#openRun(this.#objects, id, change.type === 'created');
    const before = run.facts;
    // A deletion may come without its value.
    const facts =
      readRunFacts(change) ?? (change.type === 'deleted' && before && { ...before, isBeingDeleted: true });
    if (!facts) {
      return { run: undefined, series: undefined };
    }
    const { owner } = facts;
    if (owner !== undefined && run.series === undefined) {
      const [resource, { namespace }] = [pluralOf(owner.kind), place];
      const ownerId = identifyObject(resource, namespace, owner.name);
      const ownerRun = this.#openRun(this.#objects, ownerId, false);
      run.series = this.#openSeries(`runs ${ownerId} ${place.resource}`, number, change, () => ({
        type: 'runs',
        name: { resource, name: namespace === undefined ? owner.name : `${namespace}/${owner.name}` },
        owner: ownerRun,
      }));
      ownerRun.owned = run.series;
    }
    this.#updateRuns(run, facts, number, change);
    const isEdit = before !== undefined && before.generation !== facts.generation && !facts.isBeingDeleted;
    const series = run.owned !== undefined && isBookkeeping(change) ? run.owned : undefined;
    if (series !== undefined) {
      this.#touch(series, number, change);
    }
    return { run: isEdit ? undefined : run, series };
  }

  /** Applies the new facts of an object to it and its owners. */
  #updateRuns(run: Run, facts: RunFacts, number: number, change: LoggedChange): void {
    const chain = listChain(run);
    const outermost = findOutermostRun(run);
    const wasWell = outermost?.facts !== undefined && isWell(outermost);
    const hadChanges = outermost?.number !== undefined;
    // A run that is deleted before its end has not succeeded, whatever its exit code is.
    const isAborted = facts.isBeingDeleted && (facts.state === 'running' || run.state === 'aborted');
    const troubles = Number(facts.hasTrouble) - Number(run.facts?.hasTrouble ?? false);
    run.state = isAborted ? 'aborted' : facts.state;
    run.isCounted ||= change.type === 'created' || facts.state === 'running';
    run.facts = facts;
    if (change.type === 'created' && run.series !== undefined) {
      this.#addStart(run.series, change);
    }
    for (const each of chain) {
      each.troubles += troubles;
      this.#tally(each, number, change);
    }
    this.corrections += Number(outermost !== undefined && hadChanges && wasWell !== isWell(outermost));
  }

  #addKey(number: number, change: LoggedChange): Membership {
    const { key, type, revision } = change;
    const run = type === 'created' ? this.#openRun(this.#keys, key, true) : this.#keys.get(key);
    if (run !== undefined && type === 'created') {
      const directory = key.slice(0, key.lastIndexOf('/') + 1) || key;
      run.series = this.#openSeries(`queue ${directory}`, number, change, () => ({
        type: 'queue',
        name: shortKeyName(directory),
        owner: undefined,
      }));
      Object.assign(run, { state: 'running', isCounted: true, number });
      run.series.ended = undefined;
      this.#addStart(run.series, change);
    }
    if (run?.series !== undefined && type === 'deleted') {
      const { series } = run;
      const { ended } = series;
      series.rounds += Number(ended === undefined);
      run.state = 'succeeded';
      // A request that deletes several keys may have purged the queue.
      for (const each of ended?.revision === revision ? [ended.run, run] : []) {
        each.state = 'other';
        this.#tally(each, number, change);
      }
      series.ended = { run, revision };
      this.#tally(run, number, change);
      this.#keys.delete(key);
    }
    return { run, series: undefined };
  }

  #openRun(runs: Map<string, Run>, id: string, isNew: boolean): Run {
    const run = (isNew ? undefined : runs.get(id)) ?? { state: 'other', isCounted: false, troubles: 0 };
    runs.set(id, run);
    return run;
  }

  #openSeries(
    key: string,
    number: number,
    last: LoggedChange,
    describe: () => Pick<Series, 'type' | 'name' | 'owner'>,
  ): Series {
    let series = this.#series.get(key);
    if (series === undefined) {
      const tally = { succeeded: 0, running: 0, failed: 0, aborted: 0, troubled: 0 };
      const id = `${key} ${number}`;
      series = { ...describe(), id, tally, starts: [], rounds: 0, isRoutine: false, number, last };
      this.#series.set(key, series);
    }
    return series;
  }

  #addStart({ starts }: Series, { isReplayed, writtenAfterMs, atMs }: LoggedChange): void {
    const startMs = isReplayed ? writtenAfterMs : atMs;
    if (startMs !== undefined && starts.push(startMs) > startsMax) {
      starts.shift();
    }
  }

  #tally(run: Run, number: number, change: LoggedChange): void {
    const { series, talliedAs } = run;
    run.number = number;
    if (series === undefined) {
      return;
    }
    run.talliedAs = run.isCounted ? judgeRun(run) : undefined;
    if (talliedAs !== undefined) {
      series.tally[talliedAs] -= 1;
    }
    if (run.talliedAs !== undefined) {
      series.tally[run.talliedAs] += 1;
    }
    this.#touch(series, number, change);
  }

  #touch(series: Series, number: number, change: LoggedChange): void {
    series.number = number;
    series.last = change;
    series.summary = undefined;
    const { tally, type, rounds } = series;
    const repeats = type === 'queue' ? Math.min(rounds, tally.succeeded) : tally.succeeded;
    if (!series.isRoutine && repeats >= repeatsMin && this.#routines.size < routinesMax) {
      series.isRoutine = true;
      this.#routines.add(series);
      this.corrections += Number(type === 'runs');
    }
  }
}
