/** Decides whether `--keep 6m` may mean six months, as it does in restic and borg. */

import type { MinutesOrMonths } from '../../base/text/parse-age.js';
import { dayMs, minuteMs } from '../../base/text/quantities.js';

/** The masters of a cluster, or an operator who tries the command, save several backups within this time. */
const roundMs = 15 * minuteMs;

/**
 * True if the usual interval is longer than `minutesMs`. A count of the gaps is not enough, because three masters
 * make two short gaps a day and one long gap. So the short gaps must also last longer than such rounds. The first
 * long gap needs less, because it may be a pause of a frequent job.
 */
function isInfrequent(gaps: readonly number[], minutesMs: number): boolean {
  // A job that runs just that often is sometimes late.
  const short = gaps.filter((gapMs) => gapMs <= 1.1 * minutesMs);
  const longCount = gaps.length - short.length;
  const shortMs = short.reduce((sum, gapMs) => sum + gapMs, 0);
  return longCount > short.length || shortMs < minuteMs + (longCount - 1) * roundMs;
}

export interface Ambiguity {
  /** The backups from this time and before stay. */
  readonly keptUntilMs: number;
  readonly warning: string;
}

/**
 * Undefined if the job runs often enough for minutes to make sense.
 * @param times of the new backup and the older backups, the newest first
 */
export function findAmbiguity(
  times: readonly number[],
  { minutesMs, asMinutes, asMonths }: MinutesOrMonths,
): Ambiguity | undefined {
  const [savedAtMs = 0, ...older] = times;
  const gaps = older.map((timeMs, index) => (times[index] ?? 0) - timeMs);
  if (!isInfrequent(gaps, minutesMs)) {
    return undefined;
  }
  // Yesterday's run of a daily job counts as a day old, also if today's run is early.
  const yesterdayMs = older.find((_, index) => (gaps[index] ?? 0) > dayMs / 2) ?? 0;
  return {
    keptUntilMs: Math.max(savedAtMs - dayMs, yesterdayMs),
    warning: `the m in --keep is ambiguous, because the backups are further apart than that many minutes, so all that are older than a day stay: write --keep ${asMonths} for months, or --keep ${asMinutes} for minutes`,
  };
}
