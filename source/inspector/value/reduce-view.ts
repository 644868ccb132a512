// Reducer of the view: format, mask, line wrapping, cursor and size of the pane.

import {
  buildDocument,
  listFormats,
  type ValueDocument,
  type ValueFormat,
} from '../../keyspace/values/document.js';
import { step } from '../state/step.js';
import { clampView, moveCursor, moveCursorToEnd, moveCursorToStart } from './cursor.js';
import { bodyRowCount } from './facts.js';
import { noFolds } from './folds.js';
import { carryFolds } from './reduce-folds.js';
import {
  currentFormat,
  initialView,
  isDiff,
  shownContent,
  shownDocument,
  type ValueState,
  type ValueStep,
  type ValueView,
  type ViewEvent,
} from './state.js';

/**
 * The view of another key: only the format that the user chose and the layout of the pane stay. Without a
 * choice the format is the offered format.
 */
export function resetView(view: ValueView, offered: ValueFormat | undefined): ValueView {
  const { viewport, paneRows } = view;
  const chosen = view.isFormatOffered ? undefined : view.format;
  return {
    ...initialView,
    format: chosen ?? offered,
    isFormatOffered: chosen === undefined && offered !== undefined,
    viewport: { ...viewport, folds: noFolds },
    paneRows,
  };
}

/**
 * Fits the view to new content: its height, because the number of facts below may have changed, and its folds
 * if there is another document.
 */
export function fitView(before: ValueState, state: ValueState): ValueView {
  const { view } = state;
  const document = shownDocument(state);
  const viewport = { ...view.viewport, rows: bodyRowCount(state, view.paneRows) };
  if (document === undefined) {
    return { ...view, viewport };
  }
  const folds = document === shownDocument(before) ? viewport.folds : carryFolds(before, state);
  return clampView({ ...view, viewport: { ...viewport, folds } }, document);
}

/** Shows the value in another format, from its start. */
function changeFormat(state: ValueState, format: ValueFormat | undefined): ValueState {
  const { live, past, view } = state;
  const shown = shownContent(state);
  if (shown.kind !== 'present' || isDiff(state) || format === undefined) {
    return state;
  }
  const content = { ...shown, document: buildDocument(shown.nature, shown.stored.value, format) };
  const next = { ...state, view: moveCursorToStart({ ...view, format, isFormatOffered: false }) };
  return past === undefined
    ? { ...next, live: { ...live, content } }
    : { ...next, past: { ...past, content } };
}

function listShownFormats(state: ValueState): readonly ValueFormat[] {
  const content = shownContent(state);
  return content.kind === 'present' ? listFormats(content.nature) : [];
}

function nextFormat(state: ValueState): ValueFormat | undefined {
  const formats = listShownFormats(state);
  return formats[(formats.indexOf(currentFormat(state) ?? 'hex') + 1) % formats.length];
}

/** Moves cursor and window to the start of their lines, because a new width breaks the lines elsewhere. */
function realignRows(view: ValueView, document: ValueDocument | undefined): ValueView {
  const aligned = {
    ...view,
    place: { line: view.place.line, offset: 0 },
    cursor: { line: view.cursor.line, offset: 0 },
  };
  return document === undefined ? aligned : clampView(aligned, document);
}

function resizePane(state: ValueState, columns: number, rows: number): ValueView {
  const paneRows = Math.max(1, rows);
  const viewport = {
    ...state.view.viewport,
    columns: Math.max(1, columns),
    rows: bodyRowCount(state, paneRows),
  };
  return realignRows({ ...state.view, paneRows, viewport }, shownDocument(state));
}

export function reduceView(state: ValueState, event: ViewEvent): ValueStep {
  const { view } = state;
  const document = shownDocument(state);
  switch (event.type) {
    case 'value-resized':
      return step({ ...state, view: resizePane(state, event.columns, event.rows) });
    case 'value-scrolled':
      return step(document === undefined ? state : { ...state, view: moveCursor(view, document, event.by) });
    case 'value-start':
      return step({ ...state, view: moveCursorToStart(view) });
    case 'value-end':
      return step(document === undefined ? state : { ...state, view: moveCursorToEnd(view, document) });
    case 'wrap-toggled': {
      const viewport = { ...view.viewport, wrap: !view.viewport.wrap };
      return step({ ...state, view: realignRows({ ...view, viewport }, document) });
    }
    case 'format-cycled':
      return step(changeFormat(state, nextFormat(state)));
    case 'hex-toggled':
      return step(changeFormat(state, currentFormat(state) === 'hex' ? listShownFormats(state)[0] : 'hex'));
    case 'mask-toggled':
      return step({ ...state, view: moveCursorToStart({ ...view, isUnmasked: !view.isUnmasked }) });
  }
}
