import { toCountedChange } from './count-change.js';
import { KeyRates } from './key-rates.js';
import { type ChangeRates, type RateDimension, type RateTable, ratesKeptSeconds } from './rates.js';
import type { WatchLogView } from './watch-log.js';

/** A row of the table of kinds, prefixes or writers. */
export interface KeyScope {
  readonly by: RateDimension;
  readonly name: string;
}

const rowsMax = 200;

/**
 * Counts the changes in a watch log by key. It starts with the entries that the log still has, so the watch itself
 * counts no keys, and costs nothing more while nobody looks at them.
 */
export class LoggedKeys {
  readonly log: WatchLogView;
  readonly #scope: KeyScope | undefined;
  readonly #rates: ChangeRates;
  readonly #keys: KeyRates;
  readonly #sinceMs: number;
  #next: number;
  /** The last time at which the log dropped entries before they were counted. */
  #overrunMs = Number.NEGATIVE_INFINITY;

  constructor(log: WatchLogView, rates: ChangeRates, scope: KeyScope | undefined, nowMs: number) {
    this.log = log;
    this.#scope = scope;
    this.#rates = rates;
    this.#next = log.first;
    const oldestMs = log.peek(log.first)?.atMs ?? nowMs;
    // A log that has dropped entries lacks a part of its oldest second.
    this.#sinceMs = Math.max(
      nowMs - (ratesKeptSeconds + 1) * 1_000,
      log.hasDropped ? Math.ceil(oldestMs / 1_000) * 1_000 : oldestMs,
    );
    this.#keys = new KeyRates(this.#sinceMs);
  }

  /** Call this at each tick of the watch, because a flood soon overwrites the log. */
  countNewEntries(nowMs: number): void {
    const [log, scope] = [this.log, this.#scope];
    if (this.#next < log.first) {
      this.#overrunMs = nowMs;
    }
    for (let number = Math.max(this.#next, log.first); number < log.next; number += 1) {
      const entry = log.peek(number);
      if (entry?.kind === 'change' && entry.isReplayed !== true && entry.atMs >= this.#sinceMs) {
        const change = toCountedChange(entry, entry.notes.writer);
        if (scope === undefined || this.#rates.findName(scope.by, change) === scope.name) {
          this.#keys.count(change);
        }
      }
    }
    this.#next = log.next;
  }

  buildTable(seconds: number, nowMs: number, sortBy: 'events' | 'bytes'): RateTable {
    this.countNewEntries(nowMs);
    const table = this.#keys.buildTable(seconds, nowMs, sortBy, rowsMax);
    return nowMs - this.#overrunMs <= (seconds + 1) * 1_000 ? { ...table, isApproximate: true } : table;
  }
}
