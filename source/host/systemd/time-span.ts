/** Source: systemd.time(7). */

export const daySeconds = 86_400;

/** The first pattern that matches a unit applies. */
const unitSeconds: readonly (readonly [RegExp, number])[] = [
  [/^y/u, 365 * daySeconds],
  [/^(?:M|month)/u, 30 * daySeconds],
  [/^w/u, 7 * daySeconds],
  [/^d/u, daySeconds],
  [/^h/u, 3_600],
  [/^ms/u, 1e-3],
  [/^us/u, 1e-6],
  [/^m/u, 60],
];

export const parseSeconds = (span: string): number =>
  [...span.matchAll(/([\d.]+)\s*([a-z]*)/giu)].reduce(
    (sum, [, count, unit = '']) =>
      sum + Number(count) * (unitSeconds.find(([name]) => name.test(unit))?.[1] ?? 1),
    0,
  );
