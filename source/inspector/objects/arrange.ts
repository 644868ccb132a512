import type { ByteString } from '../../base/bytes/byte-string.js';
import { compareNaturally } from '../../base/text/natural-order.js';
import { parseAge } from '../../base/text/parse-age.js';
import { textAt } from '../../kubernetes/codec/tree.js';
import type { ObjectTable } from '../../kubernetes/objects/tables/table.js';
import type { RowFilter } from './query.js';
import { createFilter, type ObjectRow } from './row.js';
import { mergeSorted } from './rows.js';

export interface Arrangement extends RowFilter {
  /** Undefined: by namespace and name, as they are stored. */
  readonly sort: { readonly column: number; readonly isReversed: boolean } | undefined;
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

const compareKeys: Compare = (one, other) => (one.key < other.key ? -1 : one.key > other.key ? 1 : 0);

/** The newest object first. */
function compareAges(one: ObjectRow, other: ObjectRow): number {
  const [left, right] = [one, other].map(({ object }) => textAt(object, 'metadata', 'creationTimestamp'));
  return left === right ? 0 : (left ?? '') > (right ?? '') ? -1 : 1;
}

function createCompare(table: ObjectTable, { sort }: Arrangement): Compare {
  if (sort === undefined) {
    return compareKeys;
  }
  const { column, isReversed } = sort;
  const byColumn: Compare =
    table.columns[column]?.name === 'Age'
      ? compareAges
      : (one, other) => compareSortKeys(toSortKey(one, column), toSortKey(other, column));
  const sign = isReversed ? -1 : 1;
  return (one, other) => sign * byColumn(one, other) || compareKeys(one, other);
}

/** The order in which a table opens: the latest event first, anything else by its key. */
export const firstArrangement = ({ columns }: ObjectTable): Arrangement =>
  columns[0]?.name === 'Last Seen'
    ? { ...plainArrangement, sort: { column: 0, isReversed: false } }
    : plainArrangement;

/** The rows to show, from all rows of the table. */
export function arrangeRows(
  rows: readonly ObjectRow[],
  table: ObjectTable,
  arrangement: Arrangement,
): readonly ObjectRow[] {
  const shown = rows.filter(createFilter(arrangement));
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
  const added = changes.written.filter(createFilter(arrangement)).toSorted(compare);
  return mergeSorted(kept, added, compare);
}
