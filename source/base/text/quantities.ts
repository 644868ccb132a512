/** Formats numbers with their units for people. Unknown numbers are a dash. */

export const unknownText = '–';

/**
 * The positions of commas in a number. `Intl` finds them, too, but loading its tables slows down each start.
 */
const thousands = /\B(?=(?:\d{3})+$)/g;

/** `29,253,467`: counts and revisions. */
export function formatNumber(count: number): string {
  return Number.isFinite(count) ? Math.round(count).toString().replace(thousands, ',') : unknownText;
}

/** `1 key`, `2 keys`, `1,204 keys`. `many` is for irregular plurals. */
export function formatCount(count: number, one: string, many = `${one}s`): string {
  return `${formatNumber(count)} ${count === 1 ? one : many}`;
}

const sizeUnits = ['B', 'kB', 'MB', 'GB', 'TB', 'PB'];

/** `512 B`, `4.1 kB`, `41.2 MB`, `412 MB`: decimal units, as etcdctl prints sizes. */
export function byteSize(bytes: number): string {
  if (!(bytes >= 0) || !Number.isFinite(bytes)) {
    return unknownText;
  }
  let scaled = bytes;
  let unit = 0;
  while (scaled >= 999.5 && unit < sizeUnits.length - 1) {
    scaled /= 1000;
    unit += 1;
  }
  const decimals = unit > 0 && scaled < 99.95 ? 1 : 0;
  return `${scaled.toFixed(decimals)} ${sizeUnits[unit]}`;
}

/** `0.4/s`, `214/s`, `12,040/s`. */
export function perSecond(rate: number): string {
  if (!(rate >= 0) || !Number.isFinite(rate)) {
    return unknownText;
  }
  const small = rate < 9.95 && !Number.isInteger(rate);
  return small ? `${rate.toFixed(1)}/s` : `${formatNumber(rate)}/s`;
}

/** `61 %` of a ratio between 0 and 1. */
export function percent(ratio: number): string {
  return Number.isFinite(ratio) ? `${(ratio * 100).toFixed(0)} %` : unknownText;
}

/** Formats a version or a revision of a key. It is 0 where the write-ahead log does not show it. */
export const formatKnown = (count: number): string => (count === 0 ? unknownText : formatNumber(count));

export const secondMs = 1_000;
export const minuteMs = 60 * secondMs;
export const hourMs = 60 * minuteMs;
export const dayMs = 24 * hourMs;

function formatTwoUnits(ms: number, largeMs: number, large: string, smallMs: number, small: string): string {
  const whole = Math.floor(ms / largeMs);
  const rest = Math.floor((ms % largeMs) / smallMs);
  return rest === 0 ? `${whole} ${large}` : `${whole} ${large} ${rest} ${small}`;
}

/** Formats a measured time or a timeout, rounded down: `4 ms`, `1.2 s`, `12 s`, `3 m 12 s`, `2 h 5 m`, `19 d`. */
export function duration(ms: number): string {
  if (!(ms >= 0) || !Number.isFinite(ms)) {
    return unknownText;
  }
  if (ms < secondMs) {
    return `${Math.floor(ms)} ms`;
  }
  if (ms < 10 * secondMs) {
    return `${(Math.floor(ms / 100) / 10).toFixed(1)} s`;
  }
  if (ms < minuteMs) {
    return `${Math.floor(ms / secondMs)} s`;
  }
  if (ms < hourMs) {
    return formatTwoUnits(ms, minuteMs, 'm', secondMs, 's');
  }
  if (ms < dayMs) {
    return formatTwoUnits(ms, hourMs, 'h', minuteMs, 'm');
  }
  if (ms < 10 * dayMs) {
    return formatTwoUnits(ms, dayMs, 'd', hourMs, 'h');
  }
  return `${formatNumber(Math.floor(ms / dayMs))} d`;
}

const ageUnitsMs = { s: secondMs, m: minuteMs, h: hourMs, d: dayMs, y: 365 * dayMs };
type AgeUnit = keyof typeof ageUnitsMs;

/** An age below `belowMs` is printed in `unit`, followed by `rest` where that is not 0. */
const ageSteps: readonly (readonly [belowMs: number, unit: AgeUnit, rest?: AgeUnit])[] = [
  [2 * minuteMs, 's'],
  [10 * minuteMs, 'm', 's'],
  [3 * hourMs, 'm'],
  [8 * hourMs, 'h', 'm'],
  [2 * dayMs, 'h'],
  [8 * dayMs, 'd', 'h'],
  [2 * ageUnitsMs.y, 'd'],
  [8 * ageUnitsMs.y, 'y', 'd'],
  [Number.POSITIVE_INFINITY, 'y'],
];

/**
 * Formats how long ago something was, has lasted or has left, as kubectl prints ages: `47s`, `4m38s`, `3d`.
 * A negative age is `0s`, because clocks differ.
 */
export function formatAge(ageMs: number): string {
  const ms = Math.max(0, ageMs);
  const step = ageSteps.find(([belowMs]) => ms < belowMs);
  if (step === undefined) {
    return unknownText;
  }
  const [, unit, rest] = step;
  const left = rest === undefined ? 0 : Math.floor((ms % ageUnitsMs[unit]) / ageUnitsMs[rest]);
  return `${Math.floor(ms / ageUnitsMs[unit])}${unit}${left === 0 ? '' : `${left}${rest}`}`;
}

const padTwoDigits = (part: number): string => part.toString().padStart(2, '0');

/** `0.4 ms`, `8.1 ms`, then as `duration`: times of disks and networks, which may be far below a millisecond. */
export function shortDuration(ms: number): string {
  return ms >= 0 && ms < 9.95 ? `${ms.toFixed(1)} ms` : duration(ms);
}

/** `10:42:07`, local time. */
export function clockTime(wallMs: number): string {
  const date = new Date(wallMs);
  if (Number.isNaN(date.getTime())) {
    return unknownText;
  }
  return `${padTwoDigits(date.getHours())}:${padTwoDigits(date.getMinutes())}:${padTwoDigits(date.getSeconds())}`;
}

/** `10:42:05.118`, local time. */
export function clockTimeMs(wallMs: number): string {
  const time = clockTime(wallMs);
  if (time === unknownText) {
    return time;
  }
  return `${time}.${new Date(wallMs).getMilliseconds().toString().padStart(3, '0')}`;
}

/** `2026-11-21`, local time. */
export function calendarDay(wallMs: number): string {
  const date = new Date(wallMs);
  if (Number.isNaN(date.getTime())) {
    return unknownText;
  }
  return `${date.getFullYear()}-${padTwoDigits(date.getMonth() + 1)}-${padTwoDigits(date.getDate())}`;
}

/** `2026-11-21`, or `2026-11-21 10:42:07` if the time that it is compared with is on the same day. Local time. */
export function formatDay(wallMs: number, comparedMs: number): string {
  const day = calendarDay(wallMs);
  return day === calendarDay(comparedMs) ? `${day} ${clockTime(wallMs)}` : day;
}

/** `8e9e05c52164694d`: member and cluster ids, as etcdctl prints them. */
export function hexId(id: bigint): string {
  return BigInt.asUintN(64, id).toString(16);
}

/** `0e69a1fd9a8f7905`: lease ids, which etcdctl always prints with 16 digits. */
export function hexLease(id: bigint): string {
  return hexId(id).padStart(16, '0');
}

const levels = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];

/**
 * Draws one cell of a bar that is `height` rows high. Row 0 is the lowest. A share of 0 is the lowest level, and
 * any greater share is higher.
 */
export function drawBarCell(share: number, row = 0, height = 1): string {
  const level = share > 0 ? Math.ceil(share * (levels.length * height - 1)) : 0;
  return levels[Math.min(levels.length - 1, level - row * levels.length)] ?? ' ';
}

/** Draws the last `width` values as bars. The greatest is the tallest, and zero is the lowest bar. */
export function sparkline(values: readonly number[], width: number): string {
  const shown = width > 0 ? values.slice(-width) : [];
  const greatest = Math.max(...shown);
  return shown.map((value) => drawBarCell(value / greatest)).join('');
}

/** Formats the progress of work, from 0 to 1. It rounds down, so that only finished work has 100 %. */
export const formatProgress = (share: number): string => `${Math.floor(share * 100)} %`;
