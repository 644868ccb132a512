/** Reads Prometheus's text format, version 0.0.4. */

export interface Series {
  readonly name: string;
  readonly labels: ReadonlyMap<string, string>;
  readonly value: number;
}

/** More series than any etcd has under the names that are read. */
const seriesMax = 20_000;

/**
 * Makes a parser for the series with one of these names. It skips all others unread, and returns undefined
 * when a wanted series is malformed, or when there are too many: nothing on such a page can be trusted.
 * @param sparse names with hundreds of series that are mostly 0. Series with that value are skipped, too
 */
export function createSeriesParser(
  names: readonly string[],
  sparse: readonly string[] = [],
): (page: string) => readonly Series[] | undefined {
  const wanted = new RegExp(`[ \\t]*(${names.join('|')})(?![a-zA-Z0-9_:])`, 'y');
  return (page) => {
    const found: Series[] = [];
    for (let start = 0; start < page.length;) {
      const newline = page.indexOf('\n', start);
      const end = newline < 0 ? page.length : newline;
      wanted.lastIndex = start;
      const name = wanted.exec(page)?.[1];
      if (name !== undefined && !(sparse.includes(name) && page.endsWith('} 0', end))) {
        const rest = page.slice(wanted.lastIndex, end);
        const series = rest.length <= lineMax ? parseRest(name, rest) : undefined;
        if (series === undefined || found.length === seriesMax) {
          return undefined;
        }
        found.push(series);
      }
      start = end + 1;
    }
    return found;
  };
}

/** Longer than any line of etcd. */
const lineMax = 10_000;

const labelPattern = /[ \t]*([a-zA-Z_][a-zA-Z0-9_]*)[ \t]*=[ \t]*"((?:[^"\\]|\\.)*)"[ \t]*(?:,|(?=\}))/y;
const labelsEnd = /[ \t]*\}/y;

/** Parses what follows the name: labels, the value, and perhaps a timestamp. */
function parseRest(name: string, rest: string): Series | undefined {
  const labels = new Map<string, string>();
  let at = rest.search(/[^ \t]/u);
  if (rest[at] === '{') {
    at += 1;
    labelPattern.lastIndex = at;
    for (let match = labelPattern.exec(rest); match !== null; match = labelPattern.exec(rest)) {
      const [, label = '', value = ''] = match;
      labels.set(label, unescapeValue(value));
      at = labelPattern.lastIndex;
    }
    labelsEnd.lastIndex = at;
    if (!labelsEnd.test(rest)) {
      return undefined;
    }
    at = labelsEnd.lastIndex;
  }
  const [text = ''] = rest.slice(Math.max(0, at)).trim().split(/[ \t]/u, 1);
  const value = parseValue(text);
  return value === undefined ? undefined : { name, labels, value };
}

const unescapeValue = (text: string): string =>
  text.replace(/\\(.)/gu, (_, character: string) => (character === 'n' ? '\n' : character));

const specialValues: Readonly<Record<string, number>> = {
  '+Inf': Number.POSITIVE_INFINITY,
  Inf: Number.POSITIVE_INFINITY,
  '-Inf': Number.NEGATIVE_INFINITY,
  NaN: Number.NaN,
};

/** Parses a number as Go prints it. */
export function parseValue(text: string): number | undefined {
  if (Object.hasOwn(specialValues, text)) {
    return specialValues[text];
  }
  return /^[+-]?(\d+\.?\d*|\.\d+)([eE][+-]?\d+)?$/u.test(text) ? Number(text) : undefined;
}
