// Moving through a document by rows on the screen, with wrapped lines and folded blocks.

import { cellWidth } from '../../base/text/cells.js';
import { graphemes } from '../../base/text/graphemes.js';
import { safeText } from '../../base/text/safe-text.js';
import { lineCount, lineText, type ValueDocument } from '../../keyspace/values/document.js';
import { type Folds, foldEnd, lineAfter, lineBefore, shownLine } from './folds.js';

/** The start of a row: its line, and the offset in the line if lines are wrapped. */
export interface ViewportPosition {
  readonly line: number;
  readonly offset: number;
}

export interface Viewport {
  readonly columns: number;
  readonly rows: number;
  readonly wrap: boolean;
  readonly folds: Folds;
}

export const documentStart: ViewportPosition = { line: 0, offset: 0 };

const oneCellEach = /^[\x20-\x7e]*$/;

/** Number of characters from the start of `text` that fit into a row; at least one. */
export function rowLength(text: string, columns: number): number {
  const head = text.slice(0, columns);
  if (oneCellEach.test(head)) {
    return head.length;
  }
  let width = 0;
  for (const { segment, index } of graphemes.segment(head)) {
    width += cellWidth(safeText(segment));
    if (width > columns) {
      return Math.max(index, 1);
    }
  }
  return head.length;
}

/** Start of the row that ends at the end of `text`. */
function lastRowStart(text: string, columns: number): number {
  const tail = text.slice(-columns);
  const from = text.length - tail.length;
  if (oneCellEach.test(tail)) {
    return from;
  }
  let width = 0;
  for (const { segment, index } of [...graphemes.segment(tail)].toReversed()) {
    width += cellWidth(safeText(segment));
    if (width > columns) {
      return Math.min(from + index + segment.length, text.length - 1);
    }
  }
  return from;
}

/** True if a line is wrapped. The first line of a folded block is not: it takes one row. */
function isWrapped(document: ValueDocument, line: number, { wrap, folds }: Viewport): boolean {
  return wrap && document.kind === 'text' && foldEnd(folds, line) === undefined;
}

/** The next row; undefined at the end. */
export function nextRow(
  document: ValueDocument,
  place: ViewportPosition,
  view: Viewport,
): ViewportPosition | undefined {
  if (document.kind === 'text' && isWrapped(document, place.line, view)) {
    const rest = lineText(document, place.line).slice(place.offset);
    const length = rowLength(rest, view.columns);
    if (length < rest.length) {
      return { line: place.line, offset: place.offset + length };
    }
  }
  const line = lineAfter(view.folds, place.line);
  return line < lineCount(document, view.columns) ? { line, offset: 0 } : undefined;
}

/** The previous row; undefined at the start. */
function rowBefore(
  document: ValueDocument,
  place: ViewportPosition,
  view: Viewport,
): ViewportPosition | undefined {
  const isLineStart = place.offset === 0;
  if (isLineStart && place.line === 0) {
    return undefined;
  }
  const line = isLineStart ? lineBefore(view.folds, place.line) : place.line;
  if (document.kind === 'bytes' || !isWrapped(document, line, view)) {
    return { line, offset: 0 };
  }
  const before = isLineStart ? lineText(document, line) : lineText(document, line).slice(0, place.offset);
  return { line, offset: lastRowStart(before, view.columns) };
}

/** The first row of the last screen. */
export function lastScreen(document: ValueDocument, view: Viewport): ViewportPosition {
  return movePlace(document, lastRow(document, view), 1 - view.rows, view);
}

export function lastRow(document: ValueDocument, view: Viewport): ViewportPosition {
  const line = shownLine(view.folds, Math.max(0, lineCount(document, view.columns) - 1));
  const text = document.kind === 'text' && isWrapped(document, line, view) ? lineText(document, line) : '';
  return { line, offset: text === '' ? 0 : lastRowStart(text, view.columns) };
}

export const isAfter = (one: ViewportPosition, other: ViewportPosition): boolean =>
  one.line > other.line || (one.line === other.line && one.offset > other.offset);

/** Moves by rows, or back if negative, and stops at either end. */
export function movePlace(
  document: ValueDocument,
  place: ViewportPosition,
  by: number,
  view: Viewport,
): ViewportPosition {
  let current = place;
  for (let left = Math.abs(by); left > 0; left -= 1) {
    const next = by > 0 ? nextRow(document, current, view) : rowBefore(document, current, view);
    if (next === undefined) {
      break;
    }
    current = next;
  }
  return current;
}

/** Moves by rows, and stops where the last screen is full. */
export function scrollPlace(
  document: ValueDocument,
  place: ViewportPosition,
  by: number,
  view: Viewport,
): ViewportPosition {
  const current = movePlace(document, place, by, view);
  if (by <= 0) {
    return current;
  }
  const last = lastScreen(document, view);
  return isAfter(current, last) ? last : current;
}
