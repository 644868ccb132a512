/** Parses durations in the flags of etcd and etcdctl, and ages, which have additional units. */

/** Milliseconds by the name of a unit. Names are case-sensitive. */
export type DurationUnits = ReadonlyMap<string, number>;

const part = /(\d+\.?\d*|\.\d+)([^\d.]+)/gy;

/** Parses numbers with units, such as `1h30m`, into milliseconds. Undefined when the text is anything else. */
export function parseDuration(text: string, units: DurationUnits): number | undefined {
  let [sumMs, length] = [0, 0];
  for (const [whole, amount, unit = ''] of text.matchAll(part)) {
    sumMs += Number(amount) * (units.get(unit) ?? Number.NaN);
    length += whole.length;
  }
  return length > 0 && length === text.length && Number.isFinite(sumMs) ? sumMs : undefined;
}

const goUnits: DurationUnits = new Map([
  ['ns', 1e-6],
  ['us', 1e-3],
  ['µs', 1e-3], // U+00B5, the micro sign
  ['μs', 1e-3], // U+03BC, the Greek letter
  ['ms', 1],
  ['s', 1_000],
  ['m', 60_000],
  ['h', 3_600_000],
]);

/** Parses as Go's time.ParseDuration does: `300ms`, `1m30s`, `-1.5h`. A number needs a unit, except 0. */
export function parseGoDuration(text: string): number | undefined {
  const unsigned = text.replace(/^[+-]/u, '');
  if (unsigned === '0') {
    return 0;
  }
  const ms = parseDuration(unsigned, goUnits);
  return ms !== undefined && text.startsWith('-') ? -ms : ms;
}
