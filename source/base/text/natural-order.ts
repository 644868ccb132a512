let made: Intl.Collator | undefined;

/**
 * Compares texts for sorting, with the numbers in them as numbers: `node-2` comes before `node-10`. The
 * collator is created at the first use, because that takes 15 ms.
 */
export function compareNaturally(one: string, other: string): number {
  made ??= new Intl.Collator('en', { numeric: true });
  return made.compare(one, other);
}
