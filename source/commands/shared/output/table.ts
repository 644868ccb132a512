import { cellWidth } from '../../../base/text/cells.js';

export interface Column {
  readonly title: string;
  readonly align?: 'right';
}

/**
 * Formats rows as aligned columns under a line of titles. Cells must be safe text. Nothing is cut, because
 * another program may read the output.
 */
export function tableText(columns: readonly Column[], rows: readonly (readonly string[])[]): string {
  return new GrowingTable(columns).formatRows(rows);
}

/** A table that is printed in parts. A column widens when a later row needs it, and stays wide. */
export class GrowingTable {
  readonly #columns: readonly Column[];
  #widths: readonly number[] | undefined;

  constructor(columns: readonly Column[]) {
    this.#columns = columns;
  }

  /** Formats the next rows. The first call also returns the titles. */
  formatRows(rows: readonly (readonly string[])[]): string {
    const titles = this.#columns.map((column) => column.title);
    const all = this.#widths === undefined ? [titles, ...rows] : rows;
    const widths = this.#columns.map((_, index) =>
      Math.max(this.#widths?.[index] ?? 0, ...all.map((row) => cellWidth(row[index] ?? ''))),
    );
    this.#widths = widths;
    const formatRow = (row: readonly string[]): string =>
      this.#columns
        .map((column, index) => padCell(row[index] ?? '', widths[index] ?? 0, column.align))
        .join('  ')
        .trimEnd();
    return all.map((row) => `${formatRow(row)}\n`).join('');
  }
}

function padCell(text: string, width: number, align: Column['align']): string {
  const blanks = ' '.repeat(Math.max(0, width - cellWidth(text)));
  return align === 'right' ? blanks + text : text + blanks;
}
