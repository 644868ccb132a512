/** Reads the schedules of cron and of systemd's timers. Sources: crontab(5), systemd.timer(5) and systemd.time(7). */

import { dayMs, hourMs, minuteMs } from '../../base/text/quantities.js';
import { parseSeconds } from '../systemd/time-span.js';

/** Each field lists its values in ascending order. */
interface Calendar {
  readonly kind: 'calendar';
  readonly minutes: readonly number[];
  readonly hours: readonly number[];
  readonly days: readonly number[];
  readonly months: readonly number[];
  /** Sunday is 0 or 7. */
  readonly weekdays: readonly number[];
  /** True if the last day of the month is day 1. */
  readonly isFromEnd?: boolean;
  /** True if a matching day or a matching weekday is enough. */
  readonly isEitherDay?: boolean;
  /** Undefined for the zone of this process. */
  readonly zone: string | undefined;
}

type Trigger = (Calendar | { readonly kind: 'interval'; readonly intervalMs: number }) & {
  /** The longest random delay of a run. */
  readonly delayMs?: number;
};

/** A trigger is undefined if it was not understood. */
export type Schedule = readonly (Trigger | undefined)[];

/** Parses a field such as `*`, `1,15`, `1/2`, `1-31/2` or `1..31/2`. The result is empty if it is not understood. */
function parseField(field: string, min: number, max: number): readonly number[] {
  const items = field.split(',').map((item) => {
    const [, first, last, step] =
      /^(\d+)(?:(?:-|\.\.)(\d+))?(?:\/([1-9]\d*))?$/u.exec(item.replace(/^[*?]/u, `${min}-${max}`)) ?? [];
    const [from, to] = [Number(first), Number(last ?? (step === undefined ? first : max))];
    return (value: number) => from <= value && value <= to && (value - from) % Number(step ?? 1) === 0;
  });
  const values = Array.from({ length: max - min + 1 }, (_, index) => min + index);
  return values.filter((value) => items.some((matches) => matches(value)));
}

const weekdayNames = 'mon tue wed thu fri sat sun'.split(' ');
const monthNames = 'jan feb mar apr may jun jul aug sep oct nov dec'.split(' ');

const replaceNames = (field: string, names: readonly string[]): string =>
  field.replace(/[a-z]+/giu, (name) => `${names.indexOf(name.slice(0, 3).toLowerCase()) + 1 || name}`);

/** @param fields the five fields of cron */
function parseCalendar(fields: readonly string[], zone: string | undefined): Calendar | undefined {
  const [minute = '', hour = '', day = '', month = '', weekday = ''] = fields;
  const values = {
    minutes: parseField(minute, 0, 59),
    hours: parseField(hour, 0, 23),
    days: parseField(day, 1, 31),
    months: parseField(replaceNames(month, monthNames), 1, 12),
    weekdays: parseField(replaceNames(weekday, weekdayNames).replace(/\b7-(?!7)/u, '0-'), 0, 7),
  };
  const isUnderstood = Object.values(values).every(({ length }) => length > 0);
  return isUnderstood ? { kind: 'calendar', ...values, zone } : undefined;
}

const cronShorthands: ReadonlyMap<string, string> = new Map([
  ['minutely', '* * * * *'],
  ['hourly', '0 * * * *'],
  ['daily', '0 0 * * *'],
  ['midnight', '0 0 * * *'],
  ['weekly', '0 0 * * 0'],
  ['monthly', '0 0 1 * *'],
  ['quarterly', '0 0 1 */3 *'],
  ['semiannually', '0 0 1 */6 *'],
  ['yearly', '0 0 1 1 *'],
  ['annually', '0 0 1 1 *'],
]);

export function parseCronSchedule(text: string, zone: string | undefined): Schedule {
  if (text === '@reboot') {
    return [];
  }
  const fields = (cronShorthands.get(text.slice(1)) ?? text).trim().split(/\s+/u);
  const calendar = fields.length === 5 ? parseCalendar(fields, zone) : undefined;
  // If neither of the two fields begins with a star, either one starts the job.
  const isEitherDay = [fields[2], fields[4]].every((field = '') => !/^[*?]/u.test(field));
  return [calendar && { ...calendar, isEitherDay }];
}

/** `WEEKDAY YEAR-MONTH-DAY HOUR:MINUTE:SECOND ZONE`. Each part is optional, and each is followed by a space. */
const calendarEvent =
  /^(?:([a-z][a-z,.-]+?),? )?(?:(?:\*-)?([\d*][\d,./]*)([-~])([\d*,./]+) )?(?:([\d*,./]+):([\d*,./]+)(?::\S+)? )?(?:(\S+) )?$/iu;

/** The seconds are ignored. An event for certain years is not understood. */
function parseCalendarEvent(text: string, hostZone: string | undefined): Calendar | undefined {
  const words = text.trim().split(/\s+/u);
  const name = words[0]?.toLowerCase() ?? '';
  // systemd's week begins on Monday.
  const shorthand = name === 'weekly' ? '0 0 * * 1' : cronShorthands.get(name);
  if (shorthand !== undefined) {
    return parseCalendar(shorthand.split(' '), words[1] ?? hostZone);
  }
  const match = calendarEvent.exec(`${words.join(' ')} `);
  const [, weekday = '*', month = '*', sign, day = '*', hour = '0', minute = '0', zone] = match ?? [];
  if (match === null || /^[^a-z]/iu.test(zone ?? '')) {
    return undefined;
  }
  // `~7/2` begins with the seventh last day, and repeats towards the end of the month.
  const reversed = day.replace(/^(\d+)\/(\d+)$/u, (_, at, step) => `${((at - 1) % step) + 1}..${at}/${step}`);
  const isFromEnd = sign === '~';
  const calendar = parseCalendar(
    [minute, hour, isFromEnd ? reversed : day, month, weekday],
    zone ?? hostZone,
  );
  return calendar && { ...calendar, isFromEnd };
}

/** @param timer the unit's text, followed by its drop-ins */
export function parseTimer(timer: string, zone: string | undefined): Schedule {
  const settings = [...timer.matchAll(/^[ \t]*(\w+)[ \t]*=(.*)/gmu)].map(([, key = '', value = '']) => ({
    key,
    value: value.trim(),
  }));
  const readMs = (key: string): number =>
    1000 * parseSeconds(settings.findLast((each) => each.key === key)?.value ?? '');
  const delayMs = readMs('RandomizedDelaySec') + readMs('AccuracySec');
  const all = settings.filter(({ key }) => /^On(?:Calendar|\w+Sec)$/u.test(key));
  // An empty value resets the triggers of all kinds.
  return all.slice(all.findLastIndex(({ value }) => value === '') + 1).flatMap(({ key, value }): Schedule => {
    if (key === 'OnCalendar') {
      const calendar = parseCalendarEvent(value, zone);
      return [calendar && { ...calendar, delayMs }];
    }
    // The delay comes on top of each interval.
    const intervalMs = 1000 * parseSeconds(value) + delayMs;
    return key.startsWith('OnUnit') && /\d/u.test(value) ? [{ kind: 'interval', intervalMs }] : [];
  });
}

/** @param localMs a time whose UTC date is the local date */
function matchesDay(calendar: Calendar, localMs: number): boolean {
  const { days, months, weekdays, isFromEnd, isEitherDay } = calendar;
  const date = new Date(localMs);
  const lastDay = new Date(Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + 1, 0)).getUTCDate();
  const isDay = days.includes(isFromEnd ? lastDay - date.getUTCDate() + 1 : date.getUTCDate());
  const isWeekday = weekdays.some((weekday) => weekday % 7 === date.getUTCDay());
  return months.includes(date.getUTCMonth() + 1) && (isEitherDay ? isDay || isWeekday : isDay && isWeekday);
}

/** False only if the schedule is known to leave out seven days in a row. */
export function mayRunWeekly(schedule: Schedule): boolean {
  const mayRunOn = (localMs: number): boolean =>
    schedule.some((trigger) =>
      trigger?.kind === 'calendar'
        ? matchesDay(trigger, localMs)
        : trigger === undefined || trigger.intervalMs < 8 * dayMs,
    );
  let missedDays = 0;
  for (let day = 0; day <= 365 + 7 && missedDays < 7; day++) {
    missedDays = mayRunOn(day * dayMs) ? 0 : missedDays + 1;
  }
  return missedDays < 7;
}

/** Returns a function that gives the zone's distance from UTC at a time. Undefined for an unknown zone. */
function openZone(timeZone: string | undefined): ((atMs: number) => number) | undefined {
  if (timeZone === undefined) {
    return (atMs) => -new Date(atMs).getTimezoneOffset() * minuteMs;
  }
  // Intl takes long to load, and most servers run on UTC.
  if (/^(?:Etc\/)?UTC$/u.test(timeZone)) {
    return () => 0;
  }
  try {
    const format = new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' });
    return (atMs) => {
      const [, sign, hours = 0, minutes = 0] = /GMT(.)(\d\d):(\d\d)/u.exec(format.format(atMs)) ?? [];
      return (sign === '+' ? 1 : -1) * (Number(hours) * hourMs + Number(minutes) * minuteMs);
    };
  } catch {
    return undefined;
  }
}

const searchedDays = 4 * 366;

function* listCalendarTimes(calendar: Calendar, afterMs: number): Generator<number> {
  const offsetAt = openZone(calendar.zone);
  if (offsetAt === undefined || !Number.isFinite(afterMs)) {
    return;
  }
  const startMs = afterMs + offsetAt(afterMs);
  const firstDay = Math.floor(startMs / dayMs);
  const times = calendar.hours.flatMap((hour) => calendar.minutes.map((at) => hour * hourMs + at * minuteMs));
  for (let day = firstDay; day < firstDay + searchedDays; day++) {
    for (const timeMs of matchesDay(calendar, day * dayMs) ? times : []) {
      const localMs = day * dayMs + timeMs;
      if (localMs > startMs) {
        yield localMs - offsetAt(localMs - offsetAt(localMs));
      }
    }
  }
}

/** Returns the time by which a job has started `count` times after `afterMs`. Undefined if that is not known. */
export function findDueTime(schedule: Schedule, afterMs: number, count: number): number | undefined {
  const listTimes = (trigger: Trigger): readonly number[] =>
    trigger.kind === 'calendar'
      ? [...listCalendarTimes(trigger, afterMs).take(count)]
      : Array.from({ length: count }, (_, index) => afterMs + (index + 1) * trigger.intervalMs);
  const known = schedule.filter((trigger) => trigger !== undefined);
  const dueMs = [...new Set(known.flatMap(listTimes))].toSorted((a, b) => a - b)[count - 1];
  return dueMs === undefined ? undefined : dueMs + Math.max(...known.map(({ delayMs = 0 }) => delayMs));
}
