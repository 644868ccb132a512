import { findIdentifyingValue } from './changed-object.js';
import { findWriterOfChange } from './incremental-filter.js';
import type { LoggedChange } from './log-entry.js';
import type { ChangeRates, CountedChange } from './rates.js';

export const toCountedChange = (change: LoggedChange, writer: string | undefined): CountedChange => ({
  key: change.key,
  bytes: change.key.length + (change.size ?? 0),
  writer,
  value: findIdentifyingValue(change),
  atMs: change.atMs,
});

/** Counts a change, and looks up its writer within the budget. */
export function countChange(
  rates: Pick<ChangeRates, 'count'>,
  change: LoggedChange,
  budget: WriterBudget,
): void {
  const { before, after, atMs } = change;
  const isLookedInto = budget.spendBytes((before?.length ?? 0) + (after?.length ?? 0), atMs);
  rates.count(toCountedChange(change, isLookedInto ? findWriterOfChange(change) : undefined));
}

/** The length of a period in milliseconds. */
const periodMs = 100;
/** The most bytes of values to read in a period to find out who wrote them. That takes 2 ms, or 8 ms if all are decoded. */
const periodBytesMax = 200_000;

/** Limits the cost of looking up writers. Changes beyond the limit are counted without their writer. */
export class WriterBudget {
  #periodStartMs = Number.NEGATIVE_INFINITY;
  #spentBytes = 0;

  /** @returns true if this many bytes may be read now */
  spendBytes(bytes: number, nowMs: number): boolean {
    if (Math.abs(nowMs - this.#periodStartMs) >= periodMs) {
      this.#periodStartMs = nowMs;
      this.#spentBytes = 0;
    }
    const mayTake = this.#spentBytes + bytes <= periodBytesMax;
    if (mayTake) {
      this.#spentBytes += bytes;
    }
    return mayTake;
  }
}
