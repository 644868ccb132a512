import { explainAmbiguousAge, parseAge } from '../../base/text/parse-age.js';
import { dayMs } from '../../base/text/quantities.js';

/** A point in the past, as the operator typed it. */
export type RequestedMoment =
  | { readonly kind: 'now' }
  | { readonly kind: 'revision'; readonly revision: number }
  /** A number of revisions before the newest. */
  | { readonly kind: 'back'; readonly revisions: number }
  /** Wall time in milliseconds. */
  | { readonly kind: 'time'; readonly atMs: number };

export type ParsedMoment =
  | { readonly kind: 'wanted'; readonly wanted: RequestedMoment }
  | { readonly kind: 'refused'; readonly reason: string };

const acceptMoment = (moment: RequestedMoment): ParsedMoment => ({ kind: 'wanted', wanted: moment });
const refuseMoment = (reason: string): ParsedMoment => ({ kind: 'refused', reason });

const parseCount = (digits: string): number => Number(digits.replaceAll(/[,_]/g, ''));

/**
 * Reads a revision or a time. Times without a zone are in this machine's zone.
 * - `now`
 * - a revision: `28900112`, `28,900,112`
 * - a number of revisions back: `-500`
 * - an age: `10m`, `1h30m`, `2d ago`
 * - a time of day, the latest that has passed: `10:32`, `10:32:05`
 * - a day and a time: `2026-11-21 10:32`, or with a zone `2026-11-21T10:32:00Z`
 * - a Unix time: `@1764153000`
 */
export function parseMoment(text: string, nowMs: number): ParsedMoment {
  const typed = text.trim().toLowerCase();
  if (typed === 'now' || typed === '') {
    return acceptMoment({ kind: 'now' });
  }
  if (/^-?\d[\d,_]*$/.test(typed)) {
    return parseRevision(typed);
  }
  const ambiguity = explainAmbiguousAge(text);
  if (ambiguity !== undefined) {
    return refuseMoment(`${ambiguity}.`);
  }
  const atMs =
    parseUnixTime(typed) ??
    parseTimeAgo(typed, nowMs) ??
    parseTimeOfDay(typed, nowMs) ??
    parseDayAndTime(typed);
  if (atMs === undefined) {
    return refuseMoment(
      'That is neither a revision nor a time: write 28900112, -500, 10m, 10:32, 2026-11-21 10:32 or now.',
    );
  }
  return atMs > nowMs ? refuseMoment('That time is in the future.') : acceptMoment({ kind: 'time', atMs });
}

function parseRevision(typed: string): ParsedMoment {
  const isBack = typed.startsWith('-');
  const count = parseCount(isBack ? typed.slice(1) : typed);
  if (!Number.isSafeInteger(count)) {
    return refuseMoment('That number is larger than any revision.');
  }
  if (isBack) {
    return acceptMoment({ kind: 'back', revisions: count });
  }
  return count === 0
    ? refuseMoment('There is no revision 0: an empty store is at revision 1.')
    : acceptMoment({ kind: 'revision', revision: count });
}

function parseUnixTime(typed: string): number | undefined {
  const [, seconds] = /^@(\d{1,11}(?:\.\d+)?)$/.exec(typed) ?? [];
  return seconds === undefined ? undefined : Number(seconds) * 1_000;
}

function parseTimeAgo(typed: string, nowMs: number): number | undefined {
  const ageMs = parseAge(typed.replace(/ago$/, ''));
  return ageMs === undefined ? undefined : nowMs - ageMs;
}

interface ClockTime {
  readonly hours: number;
  readonly minutes: number;
  readonly seconds: number;
}

function parseClockTime(typed: string): ClockTime | undefined {
  const [, hours, minutes, seconds = '0'] = /^(\d{1,2}):(\d{2})(?::(\d{2}(?:\.\d+)?))?$/.exec(typed) ?? [];
  const time = { hours: Number(hours), minutes: Number(minutes), seconds: Number(seconds) };
  return time.hours < 24 && time.minutes < 60 && time.seconds < 60 ? time : undefined;
}

/** Returns that time today, or yesterday if today's is still in the future. */
function parseTimeOfDay(typed: string, nowMs: number): number | undefined {
  const time = parseClockTime(typed);
  if (time === undefined) {
    return undefined;
  }
  const day = new Date(nowMs);
  const today = timeOnDay(day, time);
  if (today <= nowMs) {
    return today;
  }
  return timeOnDay(new Date(nowMs - dayMs), time);
}

function timeOnDay(day: Date, { hours, minutes, seconds }: ClockTime): number {
  const start = new Date(day.getFullYear(), day.getMonth(), day.getDate(), hours, minutes);
  return start.getTime() + seconds * 1_000;
}

function parseDayAndTime(typed: string): number | undefined {
  const [, day, time, zone = ''] =
    /^(\d{4}-\d{2}-\d{2})(?:[t\s]+(\d{2}:\d{2}(?::\d{2}(?:\.\d+)?)?)\s*(z|[+-]\d{2}:\d{2})?)?$/.exec(typed) ??
    [];
  if (day === undefined) {
    return undefined;
  }
  const parsed = Date.parse(`${day}T${time ?? '00:00'}${zone.toUpperCase()}`);
  return Number.isNaN(parsed) ? undefined : parsed;
}
