import { type DurationUnits, parseDuration } from '../../../node-core/shared/duration.js';
import { dayMs, hourMs, minuteMs } from './quantities.js';

/** A month has 31 days, so that an age in months never keeps less than the calendar says. A year is kubectl's. */
const ageUnits: DurationUnits = new Map([
  ['s', 1_000],
  ['m', minuteMs],
  ['min', minuteMs],
  ['h', hourMs],
  ['d', dayMs],
  ['w', 7 * dayMs],
  ['mo', 31 * dayMs],
  ['y', 365 * dayMs],
]);

/**
 * Reads a length of time such as `10m`, `1h 30m` or `3mo`, in milliseconds. Undefined if the text is none. Units may be
 * capitals, except `M`: people write it for minutes, months and millions.
 */
export function parseAge(text: string): number | undefined {
  const joined = text.replaceAll(/(?<=\d)\s+(?=[a-z])|(?<=[a-z])\s+(?=\d|$)/giu, '');
  return /M(?![oOiI])/u.test(text) ? undefined : parseDuration(joined.toLowerCase(), ageUnits);
}

/** A valid age with the unit `m`, which means minutes here, and months in restic and borg. */
export interface MinutesOrMonths {
  /** The whole age, spelled without doubt. */
  readonly asMinutes: string;
  readonly asMonths: string;
}

/** Undefined if the age has no `m`, or if hours before it or seconds show that it means minutes, as in `1h30m`. */
export function findMinutesOrMonths(age: string): MinutesOrMonths | undefined {
  const text = age.replaceAll(/\s/gu, '').toLowerCase();
  const [, before, amount, after] = /^([^hs]*?)([\d.]+)m(?![a-z])([^s]*)$/u.exec(text) ?? [];
  const spell = (unit: string): string => `${before}${amount}${unit}${after}`;
  return amount === undefined ? undefined : { asMinutes: spell('min'), asMonths: spell('mo') };
}

/** Explains why `parseAge` refuses a text such as `3M`. Undefined for a text with another fault. */
export const explainAmbiguousAge = (text: string): string | undefined =>
  /\d\s*M(?![a-z])/u.test(text)
    ? 'M is ambiguous: write min for minutes, mo for months, or all digits of a number'
    : undefined;
