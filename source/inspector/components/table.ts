import { cellWidth, fit, fitMiddle, fitRight } from '../../base/text/cells.js';
import type { Row, Span } from '../../base/text/row.js';
import { span } from '../../base/text/rows.js';

/** Tables with columns of a fixed width. */

export interface Column {
  readonly heading: string;
  readonly align?: 'left' | 'right' | 'middle-cut';
  /** The width in cells. It must not change when the values do. */
  readonly width: number;
}

function cellText(text: string, column: Column): string {
  switch (column.align ?? 'left') {
    case 'left':
      return fit(text, column.width);
    case 'right':
      return fitRight(text, column.width);
    case 'middle-cut':
      return fitMiddle(text, column.width);
  }
}

/** Draws a row of a table with two blanks between its cells. A missing cell is blank. */
export function tableRow(columns: readonly Column[], cells: readonly Span[]): Row {
  return columns.flatMap((column, index) => {
    const cell = cells[index] ?? span('');
    const shown = { ...cell, text: cellText(cell.text, column) };
    return index === 0 ? [shown] : [span('  '), shown];
  });
}

export function tableHeading(columns: readonly Column[]): Row {
  return tableRow(
    columns,
    columns.map(({ heading }) => span(heading, 'dim')),
  );
}

/** Returns the width of the widest text, within bounds. */
export function columnWidth(texts: readonly string[], widthMin: number, widthMax: number): number {
  return Math.min(widthMax, Math.max(widthMin, ...texts.map(cellWidth)));
}
