import { isGap, type LogEntry } from '../log-entry.js';
import { logLimits } from '../log-limits.js';
import { WatchLog, type WatchLogView } from '../watch-log.js';
import type { Routine } from './routine.js';
import { findSeries, isSettled, type Membership, RoutineFinder } from './routine-finder.js';

/** The routine of each folded change, by the number of the change. The newest change of a routine stands for it. */
export type FoldedChanges = ReadonlyMap<number, Routine>;

/** The limit of one pass is about 7 ms. Values are decoded, and so cost more than the entry. */
const cost = { pass: 5_000, unread: 1, read: 20, perKilobyte: 20 } as const;
/** A pass that follows this many new changes does nothing, so that a flood costs nothing. */
const floodChanges = 60;
/** After a flood, only this many of the newest entries are read. */
const backlogMax = 1_000;
/** Several times the rows of any list, because the changes of unfinished runs are among them. */
const candidatesMax = 400;

/**
 * Knows which changes of a log are routine. It reads each entry once, a limited number in each pass. An entry that it
 * has not read is not folded. It is mutable, like the log, and a log that gets earlier entries needs a new index.
 */
export class RoutineIndex {
  /** The routines that have a row. The array stays the same until one of them changes. */
  routines: readonly Routine[] = [];
  /** The folds of the changes before the watch, as they were when it began. Undefined until they are all read. */
  past: FoldedChanges | undefined;
  readonly #log: WatchLogView;
  readonly #noise: ReadonlySet<string>;
  readonly #finder = new RoutineFinder();
  readonly #memberships: (Membership | undefined)[];
  /** The numbers of the newest entries that are not folded, or may yet fail. Ascending. */
  #candidates: number[] = [];
  /** The candidates that are not folded now, newest first. */
  #unfolded: readonly number[] = [];
  /** False while the finder has seen nothing since the candidates were judged, as when only leases are renewed. */
  #hasNews = false;
  /** The number of the next entry to read. */
  #next: number;
  /** The log's `next` at the last pass. Lists may have shown the entries before it. */
  #passed: number;
  #lateFolds = 0;

  /** @param noise the rules whose changes no list shows */
  constructor(log: WatchLogView, noise: ReadonlySet<string>) {
    this.#log = log;
    this.#noise = noise;
    this.#memberships = new Array(log.capacity);
    this.#next = log.first;
    this.#passed = log.next;
  }

  /** Returns a new index of the same log. */
  restart(): RoutineIndex {
    return new RoutineIndex(this.#log, this.#noise);
  }

  get isBehind(): boolean {
    return this.#next < this.#log.next;
  }

  /** Grows whenever `isFolded` has changed for an object's change that a list may have shown. */
  get corrections(): number {
    return this.#finder.corrections + this.#lateFolds;
  }

  isFolded(number: number): boolean {
    const membership = this.#membershipAt(number);
    return membership !== undefined && findSeries(membership) !== undefined;
  }

  /** Returns the numbers of the newest entries that are neither noise nor folded, newest first. */
  listUnfolded(count: number): readonly number[] {
    const log = this.#log;
    const numbers: number[] = [];
    const unread = Math.max(this.#next, log.first);
    for (let number = log.next - 1; number >= unread && numbers.length < count; number -= 1) {
      if (!this.#isNoise(number)) {
        numbers.push(number);
      }
    }
    return [...numbers, ...this.#unfolded.slice(0, count - numbers.length)];
  }

  /** Reads new entries, until the cost reaches its limit. */
  readEntries(): void {
    const log = this.#log;
    if (this.#next < log.first) {
      this.#finder.interrupt();
      this.#hasNews = true;
      this.#next = log.first;
    }
    if (!this.#isFlooded()) {
      for (let left: number = cost.pass; left > 0 && this.isBehind; this.#next += 1) {
        this.#keepPast();
        left -= this.#read(this.#next);
      }
      this.#keepPast();
    }
    if (this.#hasNews) {
      this.#judgeCandidates();
    }
    this.#passed = log.next;
  }

  #judgeCandidates(): void {
    this.#hasNews = false;
    this.#candidates = this.#candidates
      .filter((number) => {
        const membership = this.#membershipAt(number);
        return membership === undefined || !isSettled(membership);
      })
      .slice(-candidatesMax);
    this.#unfolded = this.#candidates.filter((number) => !this.isFolded(number)).reverse();
  }

  /**
   * Brings `routines` up to date.
   * @param liveMs the present time, if the log gets all changes as they happen
   * @returns true if `routines` has changed
   */
  updateRoutines(liveMs: number | undefined): boolean {
    // Counts that grow while the past is read would need a frame for each pass.
    if (this.past === undefined) {
      return false;
    }
    const known = this.routines;
    const routines = this.#finder
      .listRoutines(this.isBehind ? undefined : liveMs)
      .filter(({ number }) => number >= this.#log.first);
    if (routines.length !== known.length || routines.some((routine, at) => routine !== known[at])) {
      this.routines = routines;
    }
    return this.routines !== known;
  }

  #isNoise(number: number): boolean {
    return this.#noise.has(this.#log.noiseAt(number) ?? '');
  }

  #isFlooded(): boolean {
    const { first, next } = this.#log;
    let changes = 0;
    for (
      let number = next - 1;
      number >= Math.max(first, this.#passed) && changes < floodChanges;
      number -= 1
    ) {
      changes += Number(!this.#isNoise(number));
    }
    return changes >= floodChanges;
  }

  #membershipAt(number: number): Membership | undefined {
    const isRead = number >= this.#log.first && number < this.#next;
    return isRead ? this.#memberships[number % this.#log.capacity] : undefined;
  }

  /** @returns the cost */
  #read(number: number): number {
    const log = this.#log;
    const slot = number % log.capacity;
    this.#memberships[slot] = undefined;
    if (slot === 0) {
      this.#finder.forgetBefore(log.first);
    }
    if (this.#isNoise(number)) {
      return cost.unread;
    }
    this.#candidates.push(number);
    this.#hasNews = true;
    const entry = number >= log.start && number < log.next - backlogMax ? undefined : log.peek(number);
    if (entry?.kind !== 'change') {
      // A remark of the history says that changes are missing.
      if (entry === undefined || isGap(entry) || (entry.kind === 'history' && entry.noise === undefined)) {
        this.#finder.interrupt();
      }
      return cost.unread;
    }
    const membership = this.#finder.add(number, entry);
    this.#memberships[slot] = membership;
    this.#lateFolds += Number(number < this.#passed && membership && findSeries(membership)?.type === 'runs');
    return cost.read + (cost.perKilobyte * ((entry.after ?? entry.before)?.length ?? 0)) / 1_000;
  }

  #keepPast(): void {
    const log = this.#log;
    if (this.past !== undefined || this.#next < log.start) {
      return;
    }
    const mark = log.peek(log.start);
    const isLive = mark?.kind === 'started' && !mark.isFile && mark.since === undefined;
    const routines = this.#finder.listRoutines(isLive ? mark.atMs : undefined);
    const byId = new Map(routines.map((routine) => [routine.id, routine]));
    const rows = new Map<string, Routine>();
    const past = new Map<number, Routine>();
    for (let number = log.start - 1; number >= log.first && routines.length > 0; number -= 1) {
      const membership = this.#membershipAt(number);
      const routine = membership && byId.get(findSeries(membership)?.id ?? '');
      const last = routine && log.peek(number);
      if (routine !== undefined && last?.kind === 'change') {
        // The newest change of a routine may belong to a failed run, which keeps its rows.
        const row = rows.get(routine.id) ?? { ...routine, number, last };
        rows.set(routine.id, row);
        past.set(number, row);
      }
    }
    this.past = past;
  }
}

/** Finds the routines of past changes at once, for a list without a log. The number of a change is its index. */
export function foldPast(entries: readonly LogEntry[]): FoldedChanges {
  const log = new WatchLog({ ...logLimits, entries: entries.length + 1 }, entries.length);
  log.prepend(entries);
  const index = new RoutineIndex(log, new Set());
  while (index.past === undefined) {
    index.readEntries();
  }
  return index.past;
}
