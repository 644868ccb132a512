/** Sources: systemd.timer(5) and systemd.time(7). */

const daySeconds = 86_400;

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

const parseSeconds = (span: string): number =>
  [...span.matchAll(/([\d.]+)\s*([a-z]*)/giu)].reduce(
    (sum, [, count, unit = '']) =>
      sum + Number(count) * (unitSeconds.find(([name]) => name.test(unit))?.[1] ?? 1),
    0,
  );

/** True if the timer fires at least once a week. @param timer the unit's text, followed by its drop-ins */
export function isRegularTimer(timer: string): boolean {
  const triggers = [...timer.matchAll(/^[ \t]*On(Calendar|\w+Sec)[ \t]*=(.*)/gmu)];
  // An empty value resets the triggers of all kinds.
  return triggers
    .slice(triggers.findLastIndex(([, , value = '']) => value.trim() === '') + 1)
    .some(([, kind = '', value = '']) =>
      kind === 'Calendar'
        ? !/monthly|quarterly|yearly|annually|[-~]\d/u.test(value)
        : kind.startsWith('Unit') && /\d/u.test(value) && parseSeconds(value) <= 7 * daySeconds,
    );
}
