let made: Intl.Collator | undefined;

/**
 * Compares texts for sorting, with the numbers in them as numbers: `node-2` comes before `node-10`. The
 * collator is created at the first use, because that takes 15 ms.
 */
export function compareNaturally(one: string, other: string): number {
  made ??= new Intl.Collator('en', { numeric: true });
  return made.compare(one, other);
}

/** The collator orders these characters as ASCII does. */
const hostName = /^[a-z\d.-]{0,63}$/u;
const padNumbers = (name: string): string => name.replaceAll(/\d+/gu, (digits) => digits.padStart(63, '0'));

/** Gives the order of `compareNaturally`. Host names need no collator, which is faster for a short list. */
export function compareHostNames(one: string, other: string): number {
  if (!(hostName.test(one) && hostName.test(other))) {
    return compareNaturally(one, other);
  }
  const [left, right] = [padNumbers(one), padNumbers(other)];
  return Number(left > right) - Number(left < right);
}
