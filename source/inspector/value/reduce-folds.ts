import { lineCount, type TextDocument, type ValueDocument } from '../../keyspace/values/document.js';
import type { ShortcutRefusal } from '../keymap/binding.js';
import { advise } from '../keymap/refusal.js';
import { step } from '../state/step.js';
import { clipboardBytesMax, explainCopyLimit } from '../ui/clipboard.js';
import { clampView } from './cursor.js';
import {
  canFold,
  type Folds,
  foldAll,
  foldBlock,
  foldEnd,
  foldManagedFields,
  keepFolds,
  managedFieldsLine,
  noFolds,
  openFold,
} from './folds.js';
import { lineValue } from './line-value.js';
import {
  type FoldEvent,
  isMasked,
  shownDocument,
  type ValueState,
  type ValueStep,
  type ValueView,
} from './state.js';

function foldableDocument(state: ValueState): TextDocument | undefined {
  const document = shownDocument(state);
  return document !== undefined && canFold(document) ? document : undefined;
}

/** Why nothing can be folded; undefined if it can. */
export function explainNoFold(state: ValueState): ShortcutRefusal | undefined {
  if (isMasked(state)) {
    return ['The value is masked.', advise('x', 'to show it')];
  }
  return foldableDocument(state) === undefined ? 'Only JSON and YAML have blocks to fold.' : undefined;
}

/** Why no line can be copied; undefined if a line can be copied. */
export function explainNoLine(state: ValueState): ShortcutRefusal | undefined {
  const document = shownDocument(state);
  if (isMasked(state)) {
    return ['The value is masked.', advise('x', 'to show it, then copy it')];
  }
  if (document === undefined) {
    return 'There is no value to copy from.';
  }
  return document.kind === 'text'
    ? undefined
    : ['A binary value has no lines.', advise('c', 'to copy the whole value')];
}

/** Applies folds. Managed fields that the user opened stay open until another key is shown. */
function changeFolds(view: ValueView, document: TextDocument, folds: Folds): ValueView {
  const line = managedFieldsLine(document);
  const showsManagers = line !== undefined && foldEnd(folds, line) === undefined;
  const showsManagedFields = view.showsManagedFields || showsManagers;
  return clampView({ ...view, showsManagedFields, viewport: { ...view.viewport, folds } }, document);
}

/** Opens the fold that hides a line. */
export function openLine(view: ValueView, document: ValueDocument, line: number): ValueView {
  const folds = openFold(view.viewport.folds, line);
  return !canFold(document) || folds === view.viewport.folds ? view : changeFolds(view, document, folds);
}

/**
 * Carries folds over to a new document. In another format or for another key, it starts with the default
 * folds.
 */
export function carryFolds(before: ValueState, state: ValueState): Folds {
  const document = foldableDocument(state);
  if (document === undefined) {
    return noFolds;
  }
  const old = foldableDocument(before);
  const isSameForm = old?.format === document.format && before.key === state.key;
  const kept = isSameForm ? keepFolds(old, before.view.viewport.folds, document) : noFolds;
  return state.view.showsManagedFields ? kept : foldManagedFields(document, kept);
}

/** A note for the pane's frame that says what is folded; empty if nothing is. */
export function foldedText(state: ValueState): string {
  const document = foldableDocument(state);
  const { folds } = state.view.viewport;
  if (document === undefined || folds.heads.length === 0) {
    return '';
  }
  const line = managedFieldsLine(document);
  const isManagers = line !== undefined && foldEnd(folds, line) !== undefined;
  if (folds.heads.length === 1) {
    return isManagers ? 'managedFields folded' : '1 block folded';
  }
  return `${folds.heads.length.toLocaleString('en')} blocks folded`;
}

function copyLine(state: ValueState): ValueStep {
  const { cursor } = state.view;
  const document = shownDocument(state);
  if (explainNoLine(state) !== undefined || document?.kind !== 'text') {
    return step(state);
  }
  if (cursor.line >= lineCount(document, 1)) {
    return step(state);
  }
  const { text, description, isCut } = lineValue(document, cursor.line);
  const bytes = Buffer.byteLength(text);
  if (bytes > clipboardBytesMax) {
    return step(state, [], [{ type: 'notify', tone: 'warning', text: explainCopyLimit(bytes, isCut) }]);
  }
  const said = `Copied ${description}. Some terminals block access to the clipboard.`;
  return step(
    state,
    [],
    [
      { type: 'copy', text },
      { type: 'notify', tone: 'ok', text: said },
    ],
  );
}

function applyFoldEvent(document: TextDocument, { cursor, viewport }: ValueView, event: FoldEvent): Folds {
  const { line } = cursor;
  const { folds } = viewport;
  switch (event.type) {
    case 'fold-toggled':
      return foldEnd(folds, line) === undefined ? foldBlock(document, folds, line) : openFold(folds, line);
    case 'fold-closed':
      return foldBlock(document, folds, line);
    case 'fold-opened':
      return openFold(folds, line);
    case 'folds-closed':
      return foldAll(document);
    case 'folds-opened':
      return noFolds;
    case 'line-copied':
      return folds;
  }
}

export function reduceFolds(state: ValueState, event: FoldEvent): ValueStep {
  if (event.type === 'line-copied') {
    return copyLine(state);
  }
  const document = foldableDocument(state);
  if (document === undefined || isMasked(state)) {
    return step(state);
  }
  const { view } = state;
  return step({ ...state, view: changeFolds(view, document, applyFoldEvent(document, view, event)) });
}
