import { type DurationUnits, parseDuration } from '../../../node-core/shared/duration.js';
import { dayMs, hourMs, minuteMs } from './quantities.js';

/** A month has 31 days, so that an age in months never keeps less than the calendar says. A year is kubectl's. */
const ageUnits: DurationUnits = new Map([
  ['s', 1_000],
  ['m', minuteMs],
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
  return /M(?![oO])/u.test(text) ? undefined : parseDuration(joined.toLowerCase(), ageUnits);
}

/** Explains why `parseAge` refuses a text such as `3M`. Undefined for a text with another fault. */
export const explainAmbiguousAge = (text: string): string | undefined =>
  /\d\s*M(?![a-z])/u.test(text)
    ? 'M is ambiguous: write m for minutes, mo for months, or all digits of a number'
    : undefined;
