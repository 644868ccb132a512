/**
 * The keys in `[begin, end)`. An undefined end means all keys from `begin`. Ranges are compared as in etcd's
 * interval tree, even invalid ones whose end is before their begin.
 */
export interface KeyRange {
  readonly begin: Uint8Array;
  readonly end: Uint8Array | undefined;
}

/**
 * Converts the key and range end of a request. An empty range end means one key, and a single zero byte means
 * all keys from `key`.
 */
export function keyRange(key: Uint8Array, rangeEnd: Uint8Array): KeyRange {
  if (rangeEnd.length === 0) {
    return { begin: key, end: Buffer.concat([key, zeroByte]) };
  }
  return { begin: key, end: isOpenEnd(rangeEnd) ? undefined : rangeEnd };
}

const zeroByte = Buffer.of(0);

export function isOpenEnd(rangeEnd: Uint8Array): boolean {
  return rangeEnd.length === 1 && rangeEnd[0] === 0;
}

/** Sorts ranges, and joins those that overlap or touch: `[a, b)` and `[b, c)` become `[a, c)`. */
export function mergeRanges(ranges: readonly KeyRange[]): readonly KeyRange[] {
  const merged: KeyRange[] = [];
  for (const range of ranges.toSorted((a, b) => Buffer.compare(a.begin, b.begin))) {
    const last = merged.at(-1);
    if (last !== undefined && compareToEnd(range.begin, last.end) <= 0) {
      merged[merged.length - 1] = { begin: last.begin, end: laterEnd(last.end, range.end) };
    } else {
      merged.push(range);
    }
  }
  return merged;
}

/** Checks whether one of the merged ranges contains all of `asked`. */
export function covers(merged: readonly KeyRange[], requested: KeyRange): boolean {
  return merged.some(
    ({ begin, end }) =>
      Buffer.compare(begin, requested.begin) <= 0 &&
      compareToEnd(requested.begin, end) < 0 &&
      compareEnds(requested.end, end) <= 0,
  );
}

function compareToEnd(key: Uint8Array, end: Uint8Array | undefined): number {
  return end === undefined ? -1 : Buffer.compare(key, end);
}

function compareEnds(a: Uint8Array | undefined, b: Uint8Array | undefined): number {
  if (a === undefined) {
    return b === undefined ? 0 : 1;
  }
  return compareToEnd(a, b);
}

function laterEnd(a: Uint8Array | undefined, b: Uint8Array | undefined): Uint8Array | undefined {
  return compareEnds(a, b) < 0 ? b : a;
}
