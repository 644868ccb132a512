import type { RowFilter } from './query.js';
import type { ObjectRow } from './row.js';

/** The searched text of each row, kept because every key press of a filter reads all rows. */
const texts = new WeakMap<ObjectRow, string>();

function textOf(row: ObjectRow): string {
  const known = texts.get(row);
  if (known !== undefined) {
    return known;
  }
  const text = [row.namespace, row.name, ...row.cells, row.problem ?? ''].join(' ').toLowerCase();
  texts.set(row, text);
  return text;
}

export function createFilter({ filter, onlyUnhealthy }: RowFilter): (row: ObjectRow) => boolean {
  const words = filter
    .toLowerCase()
    .split(/\s+/u)
    .filter((word) => word !== '' && word !== '-');
  return (row) =>
    row.isUndecided !== true &&
    (!onlyUnhealthy || !row.isHealthy) &&
    words.every((word) =>
      word.startsWith('-') ? !textOf(row).includes(word.slice(1)) : textOf(row).includes(word),
    );
}
