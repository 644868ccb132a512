/** How many events took at most as long as each bound. */
export interface Histogram {
  /** Upper bounds in seconds, ascending. The last one is infinity. */
  readonly bounds: readonly number[];
  /** The number of events up to each bound. So the last count is the number of all events. */
  readonly counts: readonly number[];
}

export function countEvents({ counts }: Histogram): number {
  return counts.at(-1) ?? 0;
}

/**
 * The events that `later` has and `earlier` has not. Undefined when `later` does not continue `earlier`, because
 * the server was restarted.
 */
export function subtractHistogram(later: Histogram, earlier: Histogram): Histogram | undefined {
  const isSameKind =
    later.bounds.length === earlier.bounds.length &&
    later.bounds.every((bound, index) => bound === earlier.bounds[index]);
  const counts = later.counts.map((count, index) => count - (earlier.counts[index] ?? 0));
  const isContinued = counts.every((count, index) => count >= (counts[index - 1] ?? 0));
  return isSameKind && isContinued ? { bounds: later.bounds, counts } : undefined;
}

/**
 * The time in seconds that a share of the events did not exceed, estimated within a bucket as Prometheus does
 * (histogram_quantile). Events above the highest bound count as if they took just that long. Undefined without
 * events.
 */
export function estimateQuantile(histogram: Histogram, share: number): number | undefined {
  const { bounds, counts } = histogram;
  const rank = countEvents(histogram) * share;
  const at = counts.findIndex((count) => count > 0 && count >= rank);
  const upper = bounds[at];
  const count = counts[at];
  if (upper === undefined || count === undefined) {
    return undefined;
  }
  const lower = bounds[at - 1] ?? 0;
  const below = counts[at - 1] ?? 0;
  return Number.isFinite(upper) ? lower + ((upper - lower) * (rank - below)) / (count - below) : lower;
}
