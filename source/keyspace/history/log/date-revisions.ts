import type { LogTicks } from './log-clock.js';

/** Revisions whose times are known this well need no further sample between them. */
const resolutionMs = 2_000;
const samplesAtOnce = 16;

/**
 * Returns for each of some ascending revisions a time at or after which it was written; undefined where none is known.
 * It bisects, so a burst of revisions costs few samples.
 */
export async function dateRevisions(
  revisions: readonly number[],
  ticks: LogTicks,
): Promise<readonly (number | undefined)[]> {
  const times: (number | undefined)[] = revisions.map(() => undefined);
  const date = async (index: number): Promise<void> => {
    const revision = revisions[index] ?? 0;
    const tick = await ticks.at(revision);
    times[index] = (
      tick?.isMark === true && tick.revision === revision ? await ticks.at(revision - 1) : tick
    )?.atMs;
  };
  const fill = async (low: number, high: number, concurrency: number): Promise<void> => {
    if (high - low <= 1 || (times[high] ?? 0) - (times[low] ?? 0) <= resolutionMs) {
      times.fill(times[low], low, high);
      return;
    }
    const middle = Math.floor((low + high) / 2);
    await date(middle);
    if (concurrency > 1) {
      await Promise.all([fill(low, middle, concurrency / 2), fill(middle, high, concurrency / 2)]);
    } else {
      await fill(low, middle, 1);
      await fill(middle, high, 1);
    }
  };
  if (revisions.length > 0) {
    await date(0);
    await date(revisions.length - 1);
    await fill(0, revisions.length - 1, samplesAtOnce);
  }
  return times;
}
