/** Names the moment that time travel shows. */

import { calendarDay, clockTime, dayMs, duration, formatAge, formatNumber, minuteMs } from './quantities.js';

/**
 * A revision and its time, if that is known (see keyspace/history/moment.ts). `doubtMs` is the uncertainty of
 * the time.
 */
interface PastRevision {
  readonly revision: number;
  readonly time: { readonly atMs: number; readonly doubtMs: number } | undefined;
}

/** `10:32:05`, with the day before it unless that is today. */
function formatTime(atMs: number, nowMs: number): string {
  const isRecent = nowMs - atMs < dayMs && calendarDay(atMs) === calendarDay(nowMs);
  return isRecent ? clockTime(atMs) : `${calendarDay(atMs)} ${clockTime(atMs)}`;
}

/**
 * Formats a past revision: `rev 28,900,112, about 10:32:05, 10 m ago`. `about` marks an estimated time, and
 * `±` follows for a doubt of over a minute. The last part is left out unless `isRoomy`.
 */
export function formatPastRevision({ revision, time }: PastRevision, nowMs: number, isRoomy = true): string {
  if (time === undefined) {
    return `rev ${formatNumber(revision)}`;
  }
  const about = time.doubtMs > 0 ? 'about ' : '';
  const doubt = time.doubtMs > minuteMs ? ` ± ${duration(time.doubtMs)}` : '';
  const ago = isRoomy ? `, ${formatAge(nowMs - time.atMs)} ago` : '';
  return `rev ${formatNumber(revision)}, ${about}${formatTime(time.atMs, nowMs)}${doubt}${ago}`;
}
