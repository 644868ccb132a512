import { cellWidth } from '../../base/text/cells.js';

const blanksBetween = 3;
const widthMin = 6;

type Row = readonly string[];

/**
 * Columns as `kubectl` aligns them. Rows wait until there are enough of them to be aligned together. Rows that come
 * later widen a column, and never make it narrower.
 */
export class AlignedRows {
  readonly #waitingMax: number;
  readonly #widths: number[] = [];
  #waiting: Row[];

  /** @param titles come with the first rows */
  constructor(waitingMax: number, titles: readonly Row[]) {
    this.#waitingMax = waitingMax;
    this.#waiting = [...titles];
  }

  /** @param rows safe text, in as many cells each. Returns the lines that are ready. */
  add(rows: readonly Row[]): string {
    for (const row of rows) {
      this.#waiting.push(row);
    }
    return this.#waiting.length > this.#waitingMax ? this.end() : '';
  }

  /** The lines of the rows that still wait. */
  end(): string {
    const rows = this.#waiting;
    this.#waiting = [];
    for (const row of rows) {
      // Thousands of rows have no time for iterators.
      for (let index = 0; index < row.length; index += 1) {
        const width = cellWidth(row[index] ?? '') + blanksBetween;
        if (width > (this.#widths[index] ?? widthMin)) {
          this.#widths[index] = width;
        }
      }
    }
    return rows.map((row) => this.#formatRow(row)).join('');
  }

  #formatRow(row: Row): string {
    let line = '';
    const last = row.length - 1;
    for (let index = 0; index < last; index += 1) {
      const cell = row[index] ?? '';
      line += cell + ' '.repeat((this.#widths[index] ?? widthMin) - cellWidth(cell));
    }
    return `${line}${row[last] ?? ''}\n`;
  }
}
