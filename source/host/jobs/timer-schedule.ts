/** Sources: systemd.timer(5) and systemd.time(7). */

import { daySeconds, parseSeconds } from '../systemd/time-span.js';
import { type DatePattern, mayMatchWeekly } from './calendar.js';

/** Days that count from the end of the month, after `~`, are taken as if they counted from its beginning. */
function parseDate(calendar: string): DatePattern {
  if (/monthly|quarterly|yearly|annually/iu.test(calendar)) {
    return { month: '*', day: '1' };
  }
  const [, month = '*', sign, day = '*'] =
    /(?:^|\s)(?:[\d*][^\s~-]*-)?([\d*][^\s~-]*)([-~])(\S+)/u.exec(calendar) ?? [];
  // `~7/1` means the last seven days.
  return { month, day: sign === '~' ? day.replace(/^(\d+)\//u, '1..$1/') : day };
}

/**
 * True if the timer fires at least once a week, or if its calendar is not understood.
 * @param timer the unit's text, followed by its drop-ins
 */
export function isRegularTimer(timer: string): boolean {
  const all = [...timer.matchAll(/^[ \t]*On(Calendar|\w+Sec)[ \t]*=(.*)/gmu)];
  // An empty value resets the triggers of all kinds.
  const triggers = all.slice(all.findLastIndex(([, , value = '']) => value.trim() === '') + 1);
  const listValues = (prefix: string) =>
    triggers.flatMap(([, kind, value = '']) => (kind?.startsWith(prefix) ? [value] : []));
  return (
    listValues('Unit').some((value) => /\d/u.test(value) && parseSeconds(value) <= 7 * daySeconds) ||
    mayMatchWeekly(listValues('Calendar').map(parseDate))
  );
}
