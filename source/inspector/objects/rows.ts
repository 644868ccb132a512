import { findFirst } from '../../../node-core/shared/binary-search.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import type { KubeMap } from '../../kubernetes/codec/tree.js';
import type { ObjectTable } from '../../kubernetes/objects/tables/table.js';
import type { ObjectRow } from './row.js';

/** The newest version of each object that changed, and the revision at which others were deleted. */
export interface RowChanges {
  readonly written: readonly ObjectRow[];
  readonly deleted: ReadonlyMap<ByteString, number>;
}

/** Long after now: an object whose state depends on its age has turned by then. */
const muchLaterMs = 10 * 365 * 86_400_000;

export function judgeObject(
  table: ObjectTable,
  object: KubeMap,
  nowMs: number,
): Pick<ObjectRow, 'isHealthy' | 'mayTurn'> {
  const isHealthy = table.isHealthy(object, nowMs);
  return { isHealthy, mayTurn: table.isHealthy(object, nowMs + muchLaterMs) !== isHealthy };
}

export const compareKeys = (one: ObjectRow, other: ObjectRow): number =>
  one.key < other.key ? -1 : one.key > other.key ? 1 : 0;

/** Merges two sorted lists. */
export function mergeSorted<Item>(
  one: readonly Item[],
  other: readonly Item[],
  compare: (one: Item, other: Item) => number,
): readonly Item[] {
  const [last, first] = [one.at(-1), other[0]];
  if (last === undefined || first === undefined || compare(last, first) <= 0) {
    return [...one, ...other];
  }
  const merged: Item[] = [];
  let at = 0;
  for (const item of one) {
    for (let next = other[at]; next !== undefined && compare(next, item) < 0; next = other[at]) {
      merged.push(next);
      at += 1;
    }
    merged.push(item);
  }
  return [...merged, ...other.slice(at)];
}

export function findRow(rows: readonly ObjectRow[], key: ByteString): ObjectRow | undefined {
  const found = rows[findFirst(rows.length, (at) => (rows[at]?.key ?? '') < key)];
  return found?.key === key ? found : undefined;
}

/** Marks the cells in which a row differs from its older version. Ages that have only grown are no change. */
function markChanges(
  table: ObjectTable,
  before: ObjectRow | undefined,
  row: ObjectRow,
  nowMs: number,
): ObjectRow {
  const old = before?.object === undefined ? [] : table.cells(before.object, nowMs);
  const changedCells =
    before === undefined ? [] : row.cells.flatMap((cell, at) => (cell === old[at] ? [] : [at]));
  return { ...row, changedMs: nowMs, changedCells };
}

export interface AppliedChanges {
  readonly rows: readonly ObjectRow[];
  /** The rows that are new or different, and the keys of all that left their place. */
  readonly written: readonly ObjectRow[];
  readonly touched: ReadonlySet<ByteString>;
}

/** Applies changes to rows that are sorted by key. Changes that are older than a row are dropped. */
export function applyRowChanges(
  rows: readonly ObjectRow[],
  { written, deleted }: RowChanges,
  table: ObjectTable,
  nowMs: number,
): AppliedChanges {
  const fresh = written.flatMap((row) => {
    const before = findRow(rows, row.key);
    return before !== undefined && before.revision >= row.revision
      ? []
      : [markChanges(table, before, row, nowMs)];
  });
  const gone = [...deleted].flatMap(([key, revision]) => {
    const before = findRow(rows, key);
    return before !== undefined && before.revision < revision ? [key] : [];
  });
  return replaceRows(rows, fresh, new Set([...fresh.map(({ key }) => key), ...gone]));
}

function replaceRows(
  rows: readonly ObjectRow[],
  written: readonly ObjectRow[],
  touched: ReadonlySet<ByteString>,
): AppliedChanges {
  if (touched.size === 0) {
    return { rows, written, touched };
  }
  const kept = rows.filter(({ key }) => !touched.has(key));
  return { rows: mergeSorted(kept, written.toSorted(compareKeys), compareKeys), written, touched };
}

/** Gives each row the health of the judged row, unless the object has changed since. */
export function applyVerdicts(rows: readonly ObjectRow[], judged: readonly ObjectRow[]): AppliedChanges {
  const turned = judged.flatMap(({ key, revision, isHealthy }) => {
    const row = findRow(rows, key);
    return row?.revision === revision && row.isHealthy !== isHealthy ? [{ ...row, isHealthy }] : [];
  });
  return replaceRows(rows, turned, new Set(turned.map(({ key }) => key)));
}

/** Judges again the rows that may have turned by waiting: a pod that does not start, or that has outlasted its crash loop. */
export function judgeAgain(rows: readonly ObjectRow[], table: ObjectTable, nowMs: number): AppliedChanges {
  const turned = rows.flatMap((row) => {
    const isTurned =
      row.mayTurn && row.object !== undefined && table.isHealthy(row.object, nowMs) !== row.isHealthy;
    return isTurned ? [{ ...row, isHealthy: !row.isHealthy }] : [];
  });
  return replaceRows(rows, turned, new Set(turned.map(({ key }) => key)));
}
