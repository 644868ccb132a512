import { lineCount, type ValueDocument } from '../../keyspace/values/document.js';
import { shownLine } from './folds.js';
import type { ValueView } from './state.js';
import {
  documentStart,
  isAfter,
  lastRow,
  lastScreen,
  movePlace,
  scrollPlace,
  type Viewport,
  type ViewportPosition,
} from './viewport.js';

/** The row that contains a place, after folding or a new width has moved the rows. */
function alignPlace(
  document: ValueDocument,
  { line, offset }: ViewportPosition,
  viewport: Viewport,
): ViewportPosition {
  const inside = Math.min(line, Math.max(0, lineCount(document, viewport.columns) - 1));
  const shown = shownLine(viewport.folds, inside);
  return { line: shown, offset: viewport.wrap && shown === line ? offset : 0 };
}

/** The first visible row, moved only as far as needed to show the cursor. */
function scrollToCursor(
  document: ValueDocument,
  top: ViewportPosition,
  cursor: ViewportPosition,
  viewport: Viewport,
): ViewportPosition {
  if (isAfter(top, cursor)) {
    return cursor;
  }
  const lowest = movePlace(document, cursor, 1 - viewport.rows, viewport);
  return isAfter(lowest, top) ? lowest : top;
}

/** Keeps window and cursor inside the document, after it or the pane became smaller. */
export function clampView(view: ValueView, document: ValueDocument): ValueView {
  const { viewport } = view;
  const cursor = alignPlace(document, view.cursor, viewport);
  const last = lastScreen(document, viewport);
  const wanted = alignPlace(document, view.place, viewport);
  const top = isAfter(wanted, last) ? last : wanted;
  return { ...view, cursor, place: scrollToCursor(document, top, cursor, viewport) };
}

/** Moves the cursor by rows. With more than one row, the window moves, too. */
export function moveCursor(view: ValueView, document: ValueDocument, by: number): ValueView {
  const { viewport } = view;
  const cursor = movePlace(document, view.cursor, by, viewport);
  const place = Math.abs(by) > 1 ? scrollPlace(document, view.place, by, viewport) : view.place;
  return { ...view, cursor, place: scrollToCursor(document, place, cursor, viewport) };
}

export function moveCursorToStart(view: ValueView): ValueView {
  return { ...view, cursor: documentStart, place: documentStart };
}

export function moveCursorToEnd(view: ValueView, document: ValueDocument): ValueView {
  const { viewport } = view;
  return { ...view, cursor: lastRow(document, viewport), place: lastScreen(document, viewport) };
}
