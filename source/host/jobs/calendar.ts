import { daySeconds, parseSeconds } from '../systemd/time-span.js';

/** The month and the day of a schedule, as cron or systemd writes them: `*`, `1,15`, `1/2`, `1-31/2` or `1..31/2`. */
interface DatePattern {
  readonly month: string;
  readonly day: string;
}

/** A field that is not understood matches every value. */
const matchesField = (field: string, value: number): boolean =>
  field.split(',').some((item) => {
    const [, first, last, step] =
      /^(\d+)(?:(?:-|\.\.)(\d+))?(?:\/([1-9]\d*))?$/u.exec(item.replace('*', '1-31')) ?? [];
    const [from, to] = [Number(first), Number(last ?? (step === undefined ? first : 31))];
    return first === undefined || (from <= value && value <= to && (value - from) % Number(step ?? 1) === 0);
  });

/** False only if the patterns are known to leave out seven days in a row. */
function mayMatchWeekly(patterns: readonly DatePattern[]): boolean {
  if (patterns.some(({ month, day }) => month === '*' && day === '*')) {
    return true;
  }
  let missedDays = 0;
  for (let count = 1; count <= 365 + 7 && missedDays < 7; count++) {
    const date = new Date(Date.UTC(2001, 0, count));
    const isMatch = patterns.some(
      ({ month, day }) => matchesField(month, date.getUTCMonth() + 1) && matchesField(day, date.getUTCDate()),
    );
    missedDays = isMatch ? 0 : missedDays + 1;
  }
  return missedDays < 7;
}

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
 * Sources: systemd.timer(5) and systemd.time(7).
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

export function isRegularCronSchedule(schedule: string): boolean {
  if (schedule.startsWith('@')) {
    return /^@(?:hourly|daily|midnight|weekly)/u.test(schedule);
  }
  const [, , day = '', month = '', weekday = ''] = schedule.split(/\s+/u);
  // If neither of the two fields begins with a star, either one starts the job.
  const hasWeekday = !day.startsWith('*') && !weekday.startsWith('*');
  return mayMatchWeekly([{ month, day: hasWeekday ? '*' : day }]);
}
