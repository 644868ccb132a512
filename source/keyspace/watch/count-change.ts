import { findIdentifyingValue } from './changed-object.js';
import { findWriterOfChange } from './incremental-filter.js';
import type { LoggedChange } from './log-entry.js';
import type { ChangeRates } from './rates.js';
import type { WriterBudget } from './writer-budget.js';

/** Counts a change by kind, by prefix and, within the budget, by writer. */
export function countChange(rates: ChangeRates, change: LoggedChange, budget: WriterBudget): void {
  const { key, size, before, after, atMs } = change;
  const isLookedInto = budget.spendBytes((before?.length ?? 0) + (after?.length ?? 0), atMs);
  rates.count({
    key,
    bytes: key.length + (size ?? 0),
    writer: isLookedInto ? findWriterOfChange(change) : undefined,
    value: findIdentifyingValue(change),
    atMs,
  });
}
