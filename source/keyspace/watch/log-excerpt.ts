import type { LogEntry } from './log-entry.js';
import { createNewsTest, isPastChange, isSummarized } from './pod-news.js';
import { estimateCost, isInScope, mayBeInScope, type PodScope } from './pod-scope.js';
import type { RoutineIndex } from './routines/routine-index.js';
import type { WatchLogView } from './watch-log.js';

/** The newest changes of a scope. They are copies, so they stay when a flood of other changes overwrites the log. */
export interface LogExcerpt {
  readonly scope: PodScope;
  /** The part of the scope that another excerpt has. That excerpt also has the marks of the watch. */
  readonly except?: PodScope | undefined;
  /** Oldest first. The array stays the same until an entry is added. */
  readonly entries: readonly LogEntry[];
  /** The entries of the log from `low` up to, but not including, `high` were searched. */
  readonly low: number;
  readonly high: number;
  /** The oldest entry that was searched, for its time. Its values may have been overwritten. */
  readonly oldest: LogEntry | undefined;
}

export function beginExcerpt(at: number, scope: PodScope, except?: PodScope): LogExcerpt {
  return { scope, except, entries: [], low: at, high: at, oldest: undefined };
}

/** The limits of one search in keys: new entries may fill the log, and older entries can wait. */
const costMax = { newer: 12_000, older: 4_000 };
/** Copying an entry takes as long as testing this many keys. */
const copyCost = 20;
/** Judging a past change decodes both of its values. */
const newsCost = 30;

interface ExcerptSource {
  readonly log: WatchLogView;
  /** A list of many pods leaves out the changes that are folded. */
  readonly routines?: RoutineIndex | undefined;
}

/** Searches from `high` down to `low`, until it has `count` entries. Its result has the `low` that it has reached. */
function search(
  { log, routines }: ExcerptSource,
  range: LogExcerpt,
  count: number,
  limit: number,
): LogExcerpt {
  const { scope, except } = range;
  const isNews = createNewsTest(range.entries);
  const isWanted = (entry: LogEntry): boolean =>
    entry.kind === 'change'
      ? isInScope(entry, scope) &&
        !(except && isInScope(entry, except)) &&
        (!isSummarized(scope) || isNews(entry))
      : entry.kind !== 'started' && except === undefined && isNews(entry);
  const folding = isSummarized(scope) ? routines : undefined;
  const valueCost = copyCost + estimateCost(except ?? scope);
  const entries: LogEntry[] = [];
  const end = Math.max(range.low, log.first);
  let low = range.high;
  for (let cost = 0; low > end && entries.length < count && cost < limit; cost += 1) {
    low -= 1;
    const key = log.keyAt(low);
    const isCandidate = key === undefined || (mayBeInScope(key, scope) && !folding?.isFolded(low));
    const entry = isCandidate ? log.at(low) : undefined;
    if (entry !== undefined) {
      cost += valueCost + (isPastChange(entry) ? newsCost : 0);
      if (isWanted(entry)) {
        entries.unshift(entry);
      }
    }
  }
  return { ...range, entries, low, oldest: log.peek(low) };
}

export const hasOlderEntries = ({ entries, low }: LogExcerpt, log: WatchLogView, count: number): boolean =>
  entries.length < count && low > log.first;

const join = (older: LogExcerpt, newer: LogExcerpt): LogExcerpt => ({
  ...older,
  high: newer.high,
  oldest: older.oldest ?? newer.oldest,
  entries: concatenate(older.entries, newer.entries),
});

function concatenate(older: readonly LogEntry[], newer: readonly LogEntry[]): readonly LogEntry[] {
  if (older.length === 0 || newer.length === 0) {
    return newer.length === 0 ? older : newer;
  }
  return [...older, ...newer];
}

/**
 * Adds the entries before `high`, and some older entries while it has fewer than `count`. An excerpt has no gaps: if
 * the search does not reach the earlier entries, it drops them.
 */
export function extendExcerpt(
  known: LogExcerpt,
  log: WatchLogView,
  high: number,
  count: number,
  routines?: RoutineIndex,
): LogExcerpt {
  const newer = search({ log, routines }, { ...known, low: known.high, high }, count, costMax.newer);
  const next = newer.low === known.high ? join(known, newer) : newer;
  if (hasOlderEntries(next, log, count)) {
    const missing = count - next.entries.length;
    return join(search({ log, routines }, { ...next, low: 0, high: next.low }, missing, costMax.older), next);
  }
  const entries = next.entries.slice(-count);
  return next.entries.length > count ? { ...next, entries, oldest: entries[0] } : next;
}
