import type { ByteString } from '../../base/bytes/byte-string.js';
import type { KubeMap } from '../../kubernetes/codec/tree.js';
import { createRowTest, includesOutsideAges } from '../../kubernetes/objects/list-filter.js';
import { readLabels } from '../../kubernetes/objects/selectors.js';
import type { Cell } from '../../kubernetes/objects/tables/table.js';
import type { RowFilter } from './query.js';

export interface ObjectRow {
  readonly key: ByteString;
  readonly namespace: string;
  readonly name: string;
  readonly revision: number;
  /** The fields that the table reads. Undefined if the value cannot be read; `problem` says why. */
  readonly object: KubeMap | undefined;
  readonly problem: string | undefined;
  /** True when the value does not tell whether the object belongs in the table. It is counted, and not shown. */
  readonly isUndecided?: true;
  /** The cells when the object was read. Ages have grown since. */
  readonly cells: readonly Cell[];
  /** When the cells were made, in wall milliseconds. */
  readonly readMs: number;
  readonly isHealthy: boolean;
  /** True if waiting alone can make the object unhealthy, or healthy again. */
  readonly mayTurn: boolean;
  /** When the object changed while the table was open, in wall milliseconds; 0 if it did not. */
  readonly changedMs: number;
  /** The columns that changed then. */
  readonly changedCells: readonly number[];
}

/** The searched text of each row, kept because every key press of a filter reads all rows. */
const texts = new WeakMap<ObjectRow, string>();

function textOf(row: ObjectRow): string {
  const text =
    texts.get(row) ??
    [row.namespace === '' ? row.name : `${row.namespace}/${row.name}`, ...row.cells, row.problem ?? '']
      .join(' ')
      .toLowerCase();
  texts.set(row, text);
  return text;
}

export function createFilter({ filter, onlyUnhealthy }: RowFilter): (row: ObjectRow) => boolean {
  const matches = createRowTest(filter, true, includesOutsideAges);
  return (row) =>
    row.isUndecided !== true &&
    (!onlyUnhealthy || !row.isHealthy) &&
    (filter === '' || matches(textOf(row), row.object && readLabels(row.object)));
}
