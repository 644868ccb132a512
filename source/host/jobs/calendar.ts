/** The month and the day of a schedule, as cron or systemd writes them: `*`, `1,15`, `1/2`, `1-31/2` or `1..31/2`. */
export interface DatePattern {
  readonly month: string;
  readonly day: string;
}

/** A field that is not understood matches every value. */
const matchesField = (field: string, value: number): boolean =>
  field.split(',').some((item) => {
    const [, first, last, step] =
      /^(\d+)(?:(?:-|\.\.)(\d+))?(?:\/([1-9]\d*))?$/u.exec(item.replace('*', '1-31')) ?? [];
    const [from, to] = [Number(first), Number(last ?? (step === undefined ? first : 31))];
    return first === undefined || (from <= value && value <= to && (value - from) % Number(step ?? 1) === 0);
  });

/** False only if the patterns are known to leave out seven days in a row. */
export function mayMatchWeekly(patterns: readonly DatePattern[]): boolean {
  if (patterns.some(({ month, day }) => month === '*' && day === '*')) {
    return true;
  }
  let missedDays = 0;
  for (let count = 1; count <= 365 + 7 && missedDays < 7; count++) {
    const date = new Date(Date.UTC(2001, 0, count));
    const isMatch = patterns.some(
      ({ month, day }) => matchesField(month, date.getUTCMonth() + 1) && matchesField(day, date.getUTCDate()),
    );
    missedDays = isMatch ? 0 : missedDays + 1;
  }
  return missedDays < 7;
}
