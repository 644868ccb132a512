import { describeValue } from '../../kubernetes/codec/describe.js';
import { findWriterOfValues } from '../../kubernetes/codec/writer-scan.js';
import { labelFields, readLabels } from '../../kubernetes/objects/selectors.js';
import { findNodeOfChange } from './changed-object.js';
import { describeChange } from './describe-change.js';
import { isFiltering, isFolded, judgeEntry, type WatchFilter } from './filter.js';
import type { ChangeReader } from './filter-terms.js';
import type { LoggedChange } from './log-entry.js';
import { isCleared } from './log-position.js';
import { estimateCost, mayBeInScope } from './pod-scope.js';
import type { Routine } from './routines/routine.js';
import type { FoldedChanges } from './routines/routine-index.js';
import { hasFigure, readVisibleWords } from './visible-words.js';
import type { LogEntries } from './watch-log.js';

/** Applies a filter to the log a part at a time, so that the keyboard never waits for it. */

const marks = { shown: 1, filtered: 2, folded: 3, unchecked: 4, cleared: 5, routine: 6 } as const;

/**
 * The maximum cost of one pass over the log, in bytes read and steps of patterns. That is about 5 ms. The
 * rest waits for the next tick, and the pane says so.
 */
const passCostMax = 500_000;
/** The cost of testing any entry, and the extra cost of reading an entry for the filter. */
const entryCost = 20;
const readCost = 100;

/**
 * Returns who wrote a change; empty if that is not known. The writer is looked up once, when first needed.
 */
export function findWriterOfChange(change: LoggedChange): string {
  change.notes.writer ??= change.notes.isPlain ? '' : findStoredWriter(change);
  return change.notes.writer;
}

function findStoredWriter({ type, before, after }: LoggedChange): string {
  // Without the previous value, the result would be the writer of the latest change to the object, not of
  // this change.
  if (after === undefined || (type === 'updated' && before === undefined)) {
    return '';
  }
  return findWriterOfValues(before, after);
}

/** Reads whole values, without a limit on the time. */
export const readChange: ChangeReader = {
  writerOf: findWriterOfChange,
  wordsOf: (change) => describeChange(change)?.parts.join(', ') ?? '',
  labelsOf: ({ before, after }) =>
    [after, before].flatMap((value) => {
      const object = value && describeValue(value, labelFields);
      return object?.kind === 'object' ? [readLabels(object.tree)] : [];
    }),
};

/**
 * Decides which entries of a log a filter shows. Each entry is judged once, the newest first. One call judges
 * a limited number, so that a flood of changes, a slow pattern or a filter that reads values does not block
 * the program. It is mutable, like the log.
 */
export class IncrementalFilter {
  readonly #log: LogEntries;
  readonly #filter: WatchFilter;
  readonly #folded: FoldedChanges | undefined;
  readonly #marks: Uint8Array;
  /** The entries from here … */
  #low: number;
  /** … up to, but not including, this one have been judged. */
  #high: number;
  /** The log's oldest entry at the last pass. */
  #first: number;
  #cost = 0;
  #filtered = 0;
  #unchecked = 0;
  #unseen = 0;

  /** @param folded has no effect on a filter that asks for certain changes, which shows each of them */
  constructor(log: LogEntries, filter: WatchFilter, folded?: FoldedChanges) {
    this.#folded = isFiltering(filter) || filter.cleared ? undefined : folded;
    this.#log = log;
    this.#filter = filter;
    this.#marks = new Uint8Array(log.capacity);
    this.#low = log.next;
    this.#high = log.next;
    this.#first = log.first;
  }

  /** Returns a filter for a log that was frozen just now. It starts with the verdicts of this filter. */
  copyFor(frozen: LogEntries): IncrementalFilter {
    const copy = new IncrementalFilter(frozen, this.#filter, this.#folded);
    copy.#marks.set(this.#marks);
    copy.#low = this.#low;
    copy.#high = this.#high;
    copy.#first = this.#first;
    copy.#filtered = this.#filtered;
    copy.#unchecked = this.#unchecked;
    copy.#unseen = this.#unseen;
    return copy;
  }

  get first(): number {
    return this.#log.first;
  }

  get next(): number {
    return this.#log.next;
  }

  /** The number of entries that wait to be judged. */
  get behind(): number {
    return this.#log.next - this.#high + Math.max(0, this.#low - this.#log.first);
  }

  /** The number of entries that the log dropped before they were judged. */
  get unseen(): number {
    return this.#unseen;
  }

  /** The number of entries in the log that the filter hides. Folded entries are not counted. */
  get filtered(): number {
    return this.#filtered;
  }

  /** The number of entries in the log that are hidden because the filter needs values that cannot be read. */
  get unchecked(): number {
    return this.#unchecked;
  }

  isShown(number: number): boolean {
    return number >= this.#log.first && number < this.#log.next && this.#markOf(number) === marks.shown;
  }

  /** Returns the routine whose row stands for an entry. */
  routineAt(number: number): Routine | undefined {
    return this.#folded?.get(number);
  }

  /** Judges new entries, then older entries, until the cost reaches its limit. */
  judgeEntries(): void {
    this.#forgetDropped();
    this.#cost = 0;
    while (this.#high < this.#log.next && this.#cost < passCostMax) {
      this.#judge(this.#high);
      this.#high += 1;
    }
    while (this.#low > this.#log.first && this.#cost < passCostMax) {
      this.#low -= 1;
      this.#judge(this.#low);
    }
  }

  #forgetDropped(): void {
    const { first } = this.#log;
    for (let number = Math.max(this.#first, this.#low); number < Math.min(first, this.#high); number += 1) {
      const mark = this.#marks[number % this.#marks.length];
      if (mark === marks.filtered) {
        this.#filtered -= 1;
      } else if (mark === marks.unchecked) {
        this.#unchecked -= 1;
      }
    }
    if (first > this.#high) {
      this.#unseen += first - this.#high;
      this.#high = first;
    }
    this.#low = Math.max(this.#low, first);
    this.#first = first;
  }

  #markOf(number: number): number | undefined {
    const isJudged = number >= this.#low && number < this.#high;
    return isJudged ? this.#marks[number % this.#marks.length] : undefined;
  }

  #judge(number: number): void {
    const before = this.#patternWork();
    const verdict = this.#verdictOf(number);
    this.#marks[number % this.#marks.length] = marks[verdict];
    if (verdict === 'filtered') {
      this.#filtered += 1;
    } else if (verdict === 'unchecked') {
      this.#unchecked += 1;
    }
    this.#cost += entryCost + (this.#patternWork() - before);
  }

  /** Reads the entry only if the filter asks for more than the noise rule. */
  #verdictOf(number: number): keyof typeof marks {
    if (isFolded(this.#log.noiseAt(number), this.#filter)) {
      return 'folded';
    }
    if ((this.routineAt(number)?.number ?? number) !== number) {
      return 'routine';
    }
    const { scope, cleared } = this.#filter;
    const entry = cleared || isFiltering(this.#filter) ? this.#log.peek(number) : undefined;
    if (entry === undefined) {
      return 'shown';
    }
    if (isCleared(entry, cleared)) {
      this.#cost += readCost;
      return 'cleared';
    }
    const isCandidate = scope !== undefined && entry.kind === 'change' && mayBeInScope(entry.key, scope);
    this.#cost += isCandidate ? entryCost * estimateCost(scope) : readCost;
    return judgeEntry(entry, this.#filter, this.#read);
  }

  readonly #read: ChangeReader = {
    writerOf: (change) => {
      if (change.notes.writer === undefined) {
        this.#cost += valueBytes(change);
      }
      return findWriterOfChange(change);
    },
    wordsOf: (change) => {
      if (change.notes.masked?.words === undefined) {
        this.#cost += valueBytes(change);
      }
      return readVisibleWords(change);
    },
    hasFigure,
    nodeOf: (change) => {
      this.#cost += valueBytes(change);
      return findNodeOfChange(change);
    },
    labelsOf: (change) => {
      this.#cost += valueBytes(change);
      return readChange.labelsOf(change);
    },
  };

  #patternWork(): number {
    return this.#filter.terms.reduce((sum, { pattern }) => sum + (pattern?.work ?? 0), 0);
  }
}

const valueBytes = ({ before, after }: LoggedChange): number => (before?.length ?? 0) + (after?.length ?? 0);

/** Returns the next entry that is shown, from `number` on in either direction; undefined if there is none. */
export function findNextShown(
  incrementalFilter: IncrementalFilter,
  number: number,
  by: 1 | -1,
): number | undefined {
  for (let at = number; at >= incrementalFilter.first && at < incrementalFilter.next; at += by) {
    if (incrementalFilter.isShown(at)) {
      return at;
    }
  }
  return undefined;
}

/** Returns the numbers of the last `count` entries that are shown up to `last`, oldest first. */
export function findLastShown(
  incrementalFilter: IncrementalFilter,
  last: number,
  count: number,
): readonly number[] {
  const found: number[] = [];
  for (
    let at = Math.min(last, incrementalFilter.next - 1);
    at >= incrementalFilter.first && found.length < count;
    at -= 1
  ) {
    if (incrementalFilter.isShown(at)) {
      found.push(at);
    }
  }
  return found.reverse();
}
