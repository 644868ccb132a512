import { formatNumber } from '../../base/text/quantities.js';
import { bytesPerLine, type ValueDocument, wrapDescription } from '../../keyspace/values/document.js';
import type { ShortcutRefusal } from '../keymap/binding.js';
import { advise } from '../keymap/refusal.js';
import { step } from '../state/step.js';
import { clampView } from './cursor.js';
import { countUpTo, type FoundHits, type SearchEvent, type ValueSearch } from './finder.js';
import { shownLine } from './folds.js';
import { openLine } from './reduce-folds.js';
import { isMasked, shownDocument, type ValueState, type ValueStep, type ValueView } from './state.js';
import { isAfter, lastScreen, movePlace, type Viewport, type ViewportPosition } from './viewport.js';

export function explainNoSearch(state: ValueState): ShortcutRefusal | undefined {
  if (isMasked(state)) {
    return ['The value is masked.', advise('x', 'to show it, then search it')];
  }
  return shownDocument(state) === undefined ? 'There is no value to search in.' : undefined;
}

export function explainNoHits({ search }: ValueState): ShortcutRefusal | undefined {
  if (search === undefined) {
    return [advise('/', 'to search first')];
  }
  return (search.found?.starts.length ?? 0) === 0 ? 'No match so far.' : undefined;
}

/** The state of the search: `3 of 17`, `12+, searched 40 %` or `not found`. */
export function searchText({ found, at }: ValueSearch): string {
  if (found === undefined) {
    return 'searching …';
  }
  const { starts, isWhole, searched, total } = found;
  const isOver = isWhole || searched >= total;
  if (starts.length === 0) {
    return isOver ? 'not found' : 'searching …';
  }
  const count = `${formatNumber(starts.length)}${isWhole ? '' : '+'}`;
  const place = at === undefined ? count : `${formatNumber(at + 1)} of ${count}`;
  const percent = Math.floor((100 * searched) / Math.max(1, total));
  return isWhole ? place : `${place}, searched ${percent} %`;
}

/** Position of a row in the document, in characters of a text or in bytes. */
function positionOf(
  document: ValueDocument,
  { line, offset }: ViewportPosition,
  { columns }: Viewport,
): number {
  if (document.kind === 'text') {
    return (document.starts[line] ?? 0) + offset;
  }
  return Math.max(0, line - wrapDescription(document, columns).length) * bytesPerLine(document, columns);
}

function placeOf(document: ValueDocument, position: number, { columns, wrap }: Viewport): ViewportPosition {
  if (document.kind !== 'text') {
    return {
      line:
        wrapDescription(document, columns).length + Math.floor(position / bytesPerLine(document, columns)),
      offset: 0,
    };
  }
  const line = Math.max(0, countUpTo(document.starts, position) - 1);
  const column = position - (document.starts[line] ?? 0);
  if (!wrap) {
    return { line, offset: 0 };
  }
  const offset = Math.floor(column / columns) * columns;
  const isInsidePair = /[\udc00-\udfff]/.test(document.text.charAt((document.starts[line] ?? 0) + offset));
  return { line, offset: isInsidePair ? offset - 1 : offset };
}

/** True if a hit ends beyond the right edge, in a line that is cut. */
function isCutOff(document: ValueDocument, end: number, view: Viewport): boolean {
  if (document.kind !== 'text' || view.wrap) {
    return false;
  }
  const { line } = placeOf(document, end - 1, view);
  return end - (document.starts[line] ?? 0) > view.columns;
}

/** Rows to leave above a hit that was not visible. */
const rowsAbove = 2;

/** Moves the cursor to a hit, and makes it visible. */
function showPosition(before: ValueView, document: ValueDocument, start: number, length: number): ValueView {
  const wraps = isCutOff(document, start + length, before.viewport);
  const wrapped = wraps ? { ...before, viewport: { ...before.viewport, wrap: true } } : before;
  const target = placeOf(document, start, wrapped.viewport);
  const view = openLine(wrapped, document, target.line);
  const { viewport } = view;
  const top = { ...view.place, offset: viewport.wrap ? view.place.offset : 0 };
  const isSeen =
    !viewport.wrap &&
    !isAfter(top, target) &&
    !isAfter(target, movePlace(document, top, viewport.rows - 1, viewport));
  const wanted = viewport.wrap ? target : movePlace(document, { ...target, offset: 0 }, -rowsAbove, viewport);
  const last = lastScreen(document, viewport);
  const place = isSeen ? top : isAfter(wanted, last) ? last : wanted;
  return clampView({ ...view, place, cursor: target }, document);
}

function selectHit(state: ValueState, document: ValueDocument, search: ValueSearch, at: number): ValueState {
  const { starts, length = 0 } = search.found ?? {};
  return {
    ...state,
    view: showPosition(state.view, document, starts?.[at] ?? 0, length),
    search: { ...search, at, from: undefined },
  };
}

function startSearch(state: ValueState, search: ValueSearch, from: number | undefined): ValueStep {
  const document = shownDocument(state);
  const next = { ...state, search: { ...search, found: undefined, at: undefined, from } };
  if (document === undefined || search.query === '') {
    return step(next, [{ type: 'stop-finding' }]);
  }
  return step(next, [{ type: 'find', document, query: search.query }]);
}

/** Runs the search again, for another format or a changed value. */
export function repeatSearch(state: ValueState): ValueStep {
  return state.search === undefined ? step(state) : startSearch(state, state.search, undefined);
}

function applyFoundHits(state: ValueState, found: FoundHits): ValueStep {
  const { search } = state;
  const document = shownDocument(state);
  if (search === undefined || document === undefined) {
    return step(state);
  }
  const next = { ...search, found };
  if (search.from === undefined || found.starts.length === 0) {
    return step({ ...state, search: next });
  }
  const before = search.from === 0 ? 0 : countUpTo(found.starts, search.from - 1);
  const isOver = found.isWhole || found.searched >= found.total;
  if (before === found.starts.length && !isOver) {
    return step({ ...state, search: next });
  }
  // The first hit outside of a fold is selected, so that `/image` does not open the managedFields.
  const { viewport } = state.view;
  const isVisible = (start: number): boolean => {
    const { line } = placeOf(document, start, viewport);
    return shownLine(viewport.folds, line) === line;
  };
  const later = found.starts.findIndex((start, at) => at >= before && isVisible(start));
  const visible = later < 0 ? found.starts.findIndex(isVisible) : later;
  return step(selectHit(state, document, next, visible < 0 ? before % found.starts.length : visible));
}

function moveToHit(state: ValueState, by: 1 | -1): ValueStep {
  const { search, view } = state;
  const document = shownDocument(state);
  const found = search?.found;
  if (search === undefined || found === undefined || document === undefined) {
    return step(state);
  }
  const count = found.starts.length;
  if (count === 0) {
    return step(state);
  }
  const position = positionOf(document, view.cursor, view.viewport);
  const first = countUpTo(found.starts, Math.max(0, position - 1)) - (by < 0 ? 0 : 1);
  const at = ((search.at ?? first) + by + count) % count;
  return step(selectHit(state, document, search, at));
}

export function reduceSearch(state: ValueState, event: SearchEvent): ValueStep {
  const { search, view } = state;
  switch (event.type) {
    case 'search-begun': {
      const begun = { query: '', isTyping: true, found: undefined, at: undefined, from: undefined };
      return step({ ...state, search: begun }, [{ type: 'stop-finding' }]);
    }
    case 'search-typed': {
      const document = shownDocument(state);
      if (search === undefined || document === undefined) {
        return step(state);
      }
      const from = positionOf(document, view.cursor, view.viewport);
      return startSearch(state, { ...search, query: event.text }, from);
    }
    case 'search-entered':
      return search === undefined || search.query === ''
        ? step({ ...state, search: undefined })
        : step({ ...state, search: { ...search, isTyping: false } });
    case 'search-left':
      return step({ ...state, search: undefined }, [{ type: 'stop-finding' }]);
    case 'search-stepped':
      return moveToHit(state, event.by);
    case 'search-progressed':
      return applyFoundHits(state, event.found);
  }
}
