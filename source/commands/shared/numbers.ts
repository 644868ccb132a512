import { type FlagValues, UsageError } from './command.js';
import type { FlagName } from './flag-name.js';

/**
 * Parses a flag that holds a number.
 * @throws UsageError unless it is a whole number in [minimum, 2^53).
 */
export function parseCountFlag(flags: FlagValues, name: FlagName, otherwise: number, minimum = 0): number {
  const text = flags.get(name);
  return typeof text === 'string' ? parseCount(text, `--${name}`, minimum) : otherwise;
}

/** Removes the commas of a number as the program prints it, such as `1,438`. Returns any other text as it is. */
export const ungroupDigits = (text: string): string =>
  /^\d{1,3}(?:,\d{3})+$/u.test(text) ? text.replaceAll(',', '') : text;

/** @throws UsageError unless `text` is a whole number in [minimum, 2^53). */
export function parseCount(text: string, what: string, minimum = 0): number {
  const value = /^\d+$/u.test(ungroupDigits(text)) ? Number(ungroupDigits(text)) : Number.NaN;
  if (!Number.isSafeInteger(value) || value < minimum) {
    throw new UsageError(
      `${what} must be a whole number of at least ${minimum}, not ${JSON.stringify(text)}`,
    );
  }
  return value;
}
