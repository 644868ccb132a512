import { cellWidth } from '../../../base/text/cells.js';
import { escapeRow } from '../../../base/text/safe-text.js';

/** A column's title. Columns are left-aligned unless they say otherwise. */
export type Column = string | { readonly title: string; readonly align?: 'right' };

export type Row = readonly string[];

export interface Table {
  /** Empty for a table without a header. */
  readonly columns: readonly Column[];
  readonly rows: readonly Row[];
}

export interface TableStyle {
  /** Blanks between columns. */
  readonly gap: number;
  readonly widthMin: number;
  readonly trimsLines: boolean;
}

const defaultStyle: TableStyle = { gap: 2, widthMin: 0, trimsLines: true };

/** The settings of kubectl's tabwriter. */
export const kubectlStyle: TableStyle = { gap: 3, widthMin: 3, trimsLines: false };

export const rightAligned = (title: string): Column => ({ title, align: 'right' });

export function tableText({ columns, rows }: Table, style = defaultStyle): string {
  const writer = new TableWriter(columns, Number.POSITIVE_INFINITY, style);
  return writer.add(rows) + writer.flush();
}

/**
 * Aligns a stream of rows. A later row can widen a column, but never narrows it. Nothing is truncated, because
 * another program may read the output.
 */
export class TableWriter {
  readonly #bufferedMax: number;
  readonly #style: TableStyle;
  readonly #isRightAligned: readonly boolean[];
  readonly #widths: number[] = [];
  #buffered: Row[];

  /** @param bufferedMax rows are buffered and aligned together until there are more than this */
  constructor(columns: readonly Column[], bufferedMax: number, style = defaultStyle) {
    this.#bufferedMax = bufferedMax;
    this.#style = style;
    this.#isRightAligned = columns.map((column) => typeof column !== 'string' && column.align === 'right');
    const header = columns.map((column) => (typeof column === 'string' ? column : column.title));
    this.#buffered = header.length === 0 ? [] : [header];
  }

  /** Returns the lines that are ready. */
  add(rows: readonly Row[]): string {
    for (const row of rows) {
      this.#buffered.push(row);
    }
    return this.#buffered.length > this.#bufferedMax ? this.flush() : '';
  }

  /** Returns the lines of the buffered rows. */
  flush(): string {
    const rows = this.#buffered;
    this.#buffered = [];
    for (const row of rows) {
      // Indexed loops: an iterator is measurably slower for large tables.
      for (let index = 0; index < row.length; index += 1) {
        this.#widths[index] = Math.max(
          this.#widths[index] ?? this.#style.widthMin,
          cellWidth(row[index] ?? ''),
        );
      }
    }
    return rows.map((row) => this.#formatRow(row)).join('');
  }

  #formatRow(row: Row): string {
    let line = '';
    let blanks = 0;
    for (let index = 0; index < row.length; index += 1) {
      const cell = row[index] ?? '';
      const padding = (this.#widths[index] ?? 0) - cellWidth(cell);
      const before = this.#isRightAligned[index] === true ? padding : 0;
      line += ' '.repeat(blanks + before) + cell;
      blanks = padding - before + this.#style.gap;
    }
    const escaped = escapeRow(line);
    return `${this.#style.trimsLines ? escaped.trimEnd() : escaped}\n`;
  }
}
