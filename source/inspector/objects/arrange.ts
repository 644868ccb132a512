import type { ByteString } from '../../base/bytes/byte-string.js';
import { compareNaturally } from '../../base/text/natural-order.js';
import { parseAge } from '../../base/text/parse-age.js';
import { type KubeMap, textAt } from '../../kubernetes/codec/tree.js';
import { readEventTimes } from '../../kubernetes/objects/tables/events.js';
import type { ObjectTable } from '../../kubernetes/objects/tables/table.js';
import type { ColumnId } from './columns.js';
import type { RowFilter } from './query.js';
import { createFilter, type ObjectRow } from './row.js';
import { compareKeys, mergeSorted } from './rows.js';

export interface Arrangement extends RowFilter {
  /** Undefined: by namespace and name, as they are stored. */
  readonly sort: { readonly column: ColumnId; readonly isReversed: boolean } | undefined;
  /** The time at which the filter compares ages, in wall milliseconds. Undefined: when each row was read. */
  readonly agesAtMs?: number | undefined;
}

export const plainArrangement: Arrangement = { filter: '', onlyUnhealthy: false, sort: undefined };

type SortKey = number | string | undefined;

/**
 * Counts such as `12 (5m ago)` are numbers. Ages are the times that they go back to, because rows are read at
 * different times. Cells without a value come last.
 */
function toSortKey({ cells, readMs }: ObjectRow, column: number): SortKey {
  const cell = cells[column];
  if (cell === null || cell === undefined || cell === '' || cell === '<none>' || cell === '<unknown>') {
    return undefined;
  }
  if (typeof cell === 'number') {
    return cell;
  }
  const [, count] = /^(\d+)(?: \(|$)/u.exec(String(cell)) ?? [];
  const ageMs = parseAge(String(cell));
  if (ageMs !== undefined) {
    return readMs - ageMs;
  }
  return count === undefined ? String(cell) : Number(count);
}

function compareSortKeys(one: SortKey, other: SortKey): number {
  if (one === undefined || other === undefined) {
    return Number(one === undefined) - Number(other === undefined);
  }
  // The largest numbers are the most interesting: restarts, sizes, the latest times.
  return typeof one === 'number' && typeof other === 'number'
    ? other - one
    : compareNaturally(String(one), String(other));
}

type Compare = (one: ObjectRow, other: ObjectRow) => number;

/** The exact times behind the columns of ages: a cell such as `12m` would leave a minute of events unsorted. */
const timeReaders: ReadonlyMap<string | undefined, (object: KubeMap) => string> = new Map([
  ['Age', (object: KubeMap) => textAt(object, 'metadata', 'creationTimestamp')],
  ['Last Seen', (event: KubeMap) => readEventTimes(event).last],
]);

function createCompare(table: ObjectTable, { sort }: Arrangement): Compare {
  if (sort === undefined) {
    return compareKeys;
  }
  const { column, isReversed } = sort;
  const sign = isReversed ? -1 : 1;
  if (column === 'namespace') {
    return (one, other) =>
      sign * (compareNaturally(one.namespace, other.namespace) || compareNaturally(one.name, other.name)) ||
      compareKeys(one, other);
  }
  const readTime = timeReaders.get(table.columns[column]?.name);
  const keyOf = (row: ObjectRow): SortKey =>
    readTime === undefined
      ? toSortKey(row, column)
      : row.object && (Date.parse(readTime(row.object)) || undefined);
  return (one, other) => sign * compareSortKeys(keyOf(one), keyOf(other)) || compareKeys(one, other);
}

/** The order in which a table opens: the latest event first, anything else by its key. */
export const firstSort = ({ columns }: ObjectTable): Arrangement['sort'] =>
  columns[0]?.name === 'Last Seen' ? { column: 0, isReversed: false } : undefined;

/** Ages on the screen have grown since a row was read, so a filter that names an age needs new cells. */
function createShownFilter(table: ObjectTable, arrangement: Arrangement): (row: ObjectRow) => boolean {
  const matches = createFilter(arrangement);
  const { filter, agesAtMs } = arrangement;
  if (agesAtMs === undefined || !/\b(?:\d+[smhdy]){1,2}\b/u.test(filter)) {
    return matches;
  }
  return (row) =>
    matches(row.object ? { ...row, cells: table.cells(row.object, Math.max(agesAtMs, row.readMs)) } : row);
}

/** The rows to show, from all rows of the table. */
export function arrangeRows(
  rows: readonly ObjectRow[],
  table: ObjectTable,
  arrangement: Arrangement,
): readonly ObjectRow[] {
  const shown = rows.filter(createShownFilter(table, arrangement));
  return arrangement.sort === undefined ? shown : shown.toSorted(createCompare(table, arrangement));
}

/** The rows to show after some changed. It sorts only the changed rows, because changes come many times a second. */
export function rearrangeRows(
  shown: readonly ObjectRow[],
  changes: { readonly written: readonly ObjectRow[]; readonly touched: ReadonlySet<ByteString> },
  table: ObjectTable,
  arrangement: Arrangement,
): readonly ObjectRow[] {
  const compare = createCompare(table, arrangement);
  const kept = shown.filter(({ key }) => !changes.touched.has(key));
  const added = changes.written.filter(createShownFilter(table, arrangement)).toSorted(compare);
  return mergeSorted(kept, added, compare);
}
