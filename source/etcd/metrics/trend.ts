import { estimateQuantile, type Histogram, subtractHistogram } from './histogram.js';
import type { MetricsReading } from './reading.js';

type ReadHistograms = (reading: MetricsReading) => readonly (Histogram | undefined)[];

/**
 * The p99 between one reading and the next, in milliseconds, for the last `width`
 * readings. Of several histograms the slowest counts. While nothing happened, the figure stays as it was.
 */
export function measureTrend(
  readings: readonly MetricsReading[],
  width: number,
  read: ReadHistograms,
): readonly number[] {
  const all = readings.slice(-width - 1).map(read);
  let last = 0;
  return all.slice(1).map((now, index) => {
    const before = all[index] ?? [];
    const times = now.flatMap((histogram, at) => {
      const earlier = before[at];
      const between = histogram && earlier && subtractHistogram(histogram, earlier);
      return (between && estimateQuantile(between, 0.99)) ?? [];
    });
    last = times.length === 0 ? last : 1000 * Math.max(...times);
    return last;
  });
}

/** Joins the trends of several members: the slowest counts, and the latest figures are aligned. */
export function joinTrends(trends: readonly (readonly number[])[]): readonly number[] {
  const length = Math.max(0, ...trends.map((trend) => trend.length));
  return Array.from({ length }, (_, index) =>
    Math.max(...trends.map((trend) => trend[trend.length - length + index] ?? 0)),
  );
}
