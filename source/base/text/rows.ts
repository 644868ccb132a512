import { cellWidth, cutEnd, takeCells } from './cells.js';
import type { Row, Span, Tone } from './row.js';

export function span(text: string, tone?: Tone, bold?: boolean): Span {
  if (bold === undefined) {
    return tone === undefined ? { text } : { text, tone };
  }
  return tone === undefined ? { text, bold } : { text, tone, bold };
}

export function rowText(row: Row): string {
  return row.map(({ text }) => text).join('');
}

export function rowWidth(row: Row): number {
  return row.reduce((width, { text }) => width + cellWidth(text), 0);
}

/** Cuts a row that is wider than `width` cells, and ends it with `…`. */
export function cutRow(row: Row, width: number): Row {
  if (rowWidth(row) <= width) {
    return row;
  }
  const cut: Span[] = [];
  let left = width;
  for (const part of row) {
    const partWidth = cellWidth(part.text);
    if (partWidth >= left) {
      const text = cutEnd(part.text, left);
      const marked = text.endsWith('…') || left <= 0 ? text : `${takeCells(text, left - 1)}…`;
      return [...cut, { ...part, text: marked }];
    }
    cut.push(part);
    left -= partWidth;
  }
  return cut;
}

/** Makes a row exactly `width` cells wide: cuts its end, or adds blanks. */
export function fitRow(row: Row, width: number): Row {
  const cut = cutRow(row, width);
  const missing = width - rowWidth(cut);
  return missing > 0 ? [...cut, { text: ' '.repeat(missing) }] : cut;
}

/** Puts `left` and `right` at the two ends of a row of exactly `width` cells. Cuts `left` first. */
export function spreadRow(left: Row, right: Row, width: number): Row {
  const rightCut = cutRow(right, width);
  const room = width - rowWidth(rightCut);
  const gap = rightCut.length > 0 && room > 0 ? 1 : 0;
  return [...fitRow(left, room - gap), ...(gap === 1 ? [{ text: ' ' }] : []), ...rightCut];
}

/** Joins neighbours of the same tone, because each span costs an escape sequence. */
export function joinSpans(cells: Row): Row {
  const joined: Span[] = [];
  for (const cell of cells) {
    const last = joined.at(-1);
    if (last !== undefined && last.tone === cell.tone && last.bold === cell.bold) {
      joined[joined.length - 1] = { ...last, text: last.text + cell.text };
    } else {
      joined.push(cell);
    }
  }
  return joined;
}
