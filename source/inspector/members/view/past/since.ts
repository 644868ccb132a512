import { calendarDay, clockTime, dayMs, formatAge, secondMs } from '../../../../base/text/quantities.js';
import type { MemberPast, RecentPast, Since } from '../../../../triage/result/recent/recent-past.js';

/** `since 10:42:07`, `since ~10:42:07`, `since 2026-11-21`, `for at least 45s`, or only `now`. */
export function formatSince({ atMs, precision }: Since, nowMs: number): string {
  if (precision === 'at-least') {
    return nowMs - atMs < secondMs ? 'now' : `for at least ${formatAge(nowMs - atMs)}`;
  }
  if (nowMs - atMs >= dayMs) {
    return `since ${calendarDay(atMs)}`;
  }
  return `since ${precision === 'estimate' ? '~' : ''}${clockTime(atMs)}`;
}

/** Says since when a member is up or down. Undefined if neither is proven. */
export function describeUptime({ upSince, periods }: MemberPast, { toMs }: RecentPast): string | undefined {
  if (upSince !== undefined) {
    return `up ${formatSince(upSince, toMs)}`;
  }
  const last = periods.at(-1);
  return last?.state === 'down' && last.toMs >= toMs
    ? `down ${formatSince({ atMs: last.fromMs, precision: 'at-least' }, toMs)}`
    : undefined;
}
