import { secondMs } from '../../../base/text/quantities.js';

/** The regular interval at which runs start. Times are wall time in milliseconds. */
export interface Rhythm {
  readonly intervalMs: number;
  /** Set if the last runs have another interval than the runs before them. */
  readonly earlierMs?: number;
  /** The last time that runs were left out. */
  readonly pause?: { readonly fromMs: number; readonly ms: number } | undefined;
  readonly lastMs: number;
}

const gapsMin = 3;

const isNear = (gapMs: number, intervalMs: number): boolean => Math.abs(gapMs - intervalMs) <= intervalMs / 4;

/** The times of past changes are a few seconds off, and so are the starts of a busy controller. */
export const isLate = (gapMs: number, intervalMs: number): boolean => gapMs > 1.5 * intervalMs + 5 * secondMs;

/** Returns the median, if at least three of four gaps are near it. */
function findInterval(gaps: readonly number[]): number | undefined {
  const median = gaps.toSorted((one, other) => one - other)[Math.floor(gaps.length / 2)] ?? 0;
  const near = gaps.filter((gap) => isNear(gap, median)).length;
  return median >= secondMs / 2 && near >= Math.max(gapsMin, 0.75 * gaps.length) ? median : undefined;
}

/**
 * Returns undefined if the starts are too few or irregular. Nothing can be overdue then.
 * @param starts ascending
 */
export function findRhythm(starts: readonly number[]): Rhythm | undefined {
  const gaps = starts.slice(1).map((atMs, at) => atMs - (starts[at] ?? atMs));
  const lastMs = starts.at(-1) ?? 0;
  const [earlierMs, recentMs] = [gaps.slice(0, -gapsMin), gaps.slice(-gapsMin)].map(findInterval);
  if (earlierMs !== undefined && recentMs !== undefined && !isNear(recentMs, earlierMs)) {
    return { intervalMs: recentMs, earlierMs, lastMs };
  }
  const intervalMs = findInterval(gaps);
  if (intervalMs === undefined) {
    return undefined;
  }
  const at = gaps.findLastIndex((gap) => isLate(gap, intervalMs));
  return { intervalMs, lastMs, pause: at < 0 ? undefined : { fromMs: starts[at] ?? 0, ms: gaps[at] ?? 0 } };
}
