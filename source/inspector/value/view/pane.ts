import { cellWidth, cutEnd, cutMiddle } from '../../../base/text/cells.js';
import { byteSize, formatCount, formatNumber } from '../../../base/text/quantities.js';
import type { Row, Tone } from '../../../base/text/row.js';
import { rowWidth, span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { markValue } from '../../../base/text/value-spans.js';
import type { PresentContent } from '../../../keyspace/values/content.js';
import { formatNames, lineCount } from '../../../keyspace/values/document.js';
import { keyName } from '../../../keyspace/watch/rows/key-name.js';
import { storedBytesOf } from '../../../kubernetes/codec/decryption-record.js';
import { explainFailedDecryption } from '../../../kubernetes/codec/describe-storage.js';
import { isRegistryKey } from '../../../kubernetes/codec/registry-key.js';
import { messageLines } from '../../components/message-lines.js';
import type { PaneContent, PaneLine, PaneModel, PaneSize, ViewContext } from '../../components/pane-model.js';
import { createTypingHandler } from '../../components/text-field.js';
import { chooseFittingText, titleRoom } from '../../components/title-room.js';
import { factRowCount } from '../facts.js';
import { foldedText } from '../reduce-folds.js';
import { searchText } from '../search.js';
import {
  currentFormat,
  isDiff,
  isEmpty,
  isListing,
  isMasked,
  shownContent,
  shownDocument,
  storedValue,
  type ValueEvent,
  type ValueState,
} from '../state.js';
import type { Viewport } from '../viewport.js';
import { valueBindings } from './bindings.js';
import { valueDialog } from './dialog.js';
import { factRowsOf, hasMovedOn, kubeRowsOf, pastRowsOf } from './facts.js';
import { historyLines, specLegend } from './history-list.js';
import { maskPreview } from './preview.js';
import { documentRows, type Hits } from './rows.js';

/** The format of the shown value, or why there is none. */
function formText(state: ValueState): readonly [text: string, tone: Tone] | undefined {
  const content = shownContent(state);
  if (isListing(state)) {
    return ['history', 'accent'];
  }
  if (content.kind === 'deleted') {
    return ['✖ deleted', 'warning'];
  }
  if (content.kind === 'absent') {
    return ['○ no such key', 'warning'];
  }
  if (isMasked(state)) {
    return ['masked', 'warning'];
  }
  if (isEmpty(state)) {
    return ['empty', 'plain'];
  }
  if (isDiff(state)) {
    return [state.past?.compare === 'newer' ? 'diff to newer' : 'diff to older', 'accent'];
  }
  const format = currentFormat(state);
  if (format === undefined) {
    return undefined;
  }
  const isConverted = content.kind === 'present' && content.document.kind === 'text';
  const storedAs = isConverted ? content.nature.storedAs : undefined;
  return [`${storedAs === undefined ? '' : `${storedAs} → `}${formatNames[format]}`, 'plain'];
}

/** The minimum number of cells for the key, enough to recognise it. */
const keyMin = 12;

/** A warning that the past is shown. It comes first in the title, where it is never cut. */
function pastTitle({ past, moment }: ValueState, room: number): Row {
  const step = past?.steps[past.at];
  const ofStep = step?.kind === 'written' ? step.kv.modRevision : step?.revision;
  if (past === undefined && moment === undefined) {
    return [];
  }
  const revision = ofStep ?? moment;
  const at = revision === undefined ? '' : formatNumber(revision);
  const text = at === '' ? '▲ history' : chooseFittingText([`▲ as of rev ${at}`, `▲ rev ${at}`], room);
  return [span(text, 'warning', true), join];
}

const join = span(' ─ ', 'dim');

/** The title. A long key is cut in the middle, so that the text after it stays visible. */
function titleRow(state: ValueState, columns: number): Row {
  if (state.key === undefined) {
    return [];
  }
  const form = formText(state);
  const shown = form === undefined ? [] : [join, span(...form)];
  const { resource, name } = keyName(state.key, storedValue(state));
  const text = resource === undefined ? name : `${resource} ${name}`;
  const room = titleRoom('Value', columns) - rowWidth(shown);
  const past = isListing(state)
    ? []
    : pastTitle(state, room - Math.min(cellWidth(text), 2 * keyMin) - rowWidth([join]));
  return [...past, span(cutMiddle(text, Math.max(keyMin, room - rowWidth(past)))), ...shown];
}

function linesText(state: ValueState): string {
  const { cursor, viewport } = state.view;
  const document = shownDocument(state);
  if (document === undefined || isEmpty(state)) {
    return isListing(state) && isRegistryKey(state.key ?? '', storedValue(state)) ? specLegend : '';
  }
  const lines = lineCount(document, viewport.columns);
  const wrapped = viewport.wrap && document.kind === 'text' ? ' · wrapped' : '';
  const text =
    lines <= viewport.rows && cursor.line === 0
      ? formatCount(lines, 'line')
      : `line ${formatNumber(cursor.line + 1)} of ${formatNumber(lines)}`;
  const folded = foldedText(state);
  return `${folded === '' ? '' : `${folded} · `}${text}${wrapped}`;
}

/** A note if the shown value is not the newest one. */
function newerText({ past, live }: ValueState): string {
  const newest = live.upcoming.at(-1);
  if (past !== undefined) {
    return hasMovedOn(past, live) ? 'changed since' : '';
  }
  return newest === undefined ? '' : `rev ${formatNumber(newest.modRevision)} is being formatted`;
}

function noteRow(state: ValueState): Row {
  const { search } = state;
  const hits =
    search === undefined || search.query === ''
      ? ''
      : `"${cutEnd(safeText(search.query), 20)}" ${searchText(search)} · `;
  const lines = `${hits}${linesText(state)}`;
  const newer = newerText(state);
  const join = newer !== '' && lines !== '' ? ' · ' : '';
  return [span(`${newer}${join}`, 'changed'), span(lines, 'dim')].filter(({ text }) => text !== '');
}

function maskedText({ stored, nature }: PresentContent): string {
  const kind = nature.kube?.kind === 'object' ? `${nature.kube.objectKind} ` : '';
  const failure = explainFailedDecryption(stored.value);
  const encryption = failure === undefined ? '' : ` It is ${safeText(failure)}.`;
  const release = nature.helm === undefined ? '' : `${safeText(nature.helm.summary)} `;
  return `${release}This may be a secret: ${safeText(kind)}${byteSize(storedBytesOf(stored.value).length)}, masked. Press x to show it on this screen.${encryption}`;
}

function presentLines(state: ValueState, content: PresentContent, viewport: Viewport): readonly PaneLine[] {
  const document = shownDocument(state);
  if (document === undefined) {
    // A list without revisions has the live value as its content.
    return isListing(state) ? [] : messageLines(maskedText(content), 'warning', viewport.columns);
  }
  if (isEmpty(state)) {
    return messageLines('The value is empty.', 'dim', viewport.columns);
  }
  const { place: top, cursor } = state.view;
  const rows = documentRows(document, top, cursor, viewport, hitsOf(state));
  const masked = maskPreview(state, rows.at(-1)?.place ?? top);
  // A mask keeps the lines of a text, but moves the characters and the hits in them.
  const start = { line: masked?.format === document.format ? top.line : 0, offset: 0 };
  const shown = masked === undefined ? rows : documentRows(masked, start, cursor, viewport);
  return shown.map(({ place, row, isSelected }) => ({
    key: `${place.line}.${place.offset}`,
    row: row.map(markValue),
    selected: isSelected,
  }));
}

function hitsOf({ search }: ValueState): Hits | undefined {
  const { found, at } = search ?? {};
  return found === undefined ? undefined : { ...found, at };
}

function bodyLines(state: ValueState, viewport: Viewport): readonly PaneLine[] {
  const { columns } = viewport;
  const content = shownContent(state);
  if (state.key === undefined) {
    return messageLines('Select a key to see its value.', 'dim', columns);
  }
  switch (content.kind) {
    case 'reading':
      return messageLines('reading …', 'dim', columns);
    case 'preparing':
      return messageLines(`formatting ${byteSize(content.stored.value.length)} …`, 'dim', columns);
    case 'failed':
      return messageLines(safeText(content.reason), 'critical', columns);
    case 'absent':
      return messageLines(
        `The key does not exist at rev ${formatNumber(content.revision)}.`,
        'warning',
        columns,
      );
    case 'deleted':
      return messageLines(
        `The key was deleted at rev ${formatNumber(content.revision)}.`,
        'warning',
        columns,
      );
    case 'present':
      return presentLines(state, content, viewport);
  }
}

function factRowsFor(state: ValueState, size: PaneSize, context: ViewContext): readonly Row[] {
  const { live, past } = state;
  if (past !== undefined) {
    return [...pastRowsOf(past, size.columns, context), ...kubeRowsOf(state, size)];
  }
  return live.content.kind === 'present'
    ? [...factRowsOf(live, live.content.stored, context), ...kubeRowsOf(state, size)]
    : [];
}

function view(state: ValueState, size: PaneSize, context: ViewContext): PaneContent {
  const facts = factRowCount(state, size.rows);
  const viewport = { ...state.view.viewport, columns: size.columns, rows: Math.max(1, size.rows - facts) };
  const { past, search } = state;
  const hasRows = past !== undefined && isListing(state) && past.steps.length > 0;
  const body = hasRows ? historyLines(past, viewport, context.nowMs) : bodyLines(state, viewport);
  const factRowsShown = facts === 0 ? [] : factRowsFor(state, size, context);
  const frame = {
    title: titleRow(state, size.columns),
    note: noteRow(state),
    ...(search?.isTyping === true && { prompt: { label: 'Search:', text: safeText(search.query) } }),
  };
  if (factRowsShown.length === 0) {
    return { ...frame, lines: body };
  }
  const blank = Array.from({ length: Math.max(0, viewport.rows - body.length) }, (_, index) => ({
    key: `blank ${index}`,
    row: [],
  }));
  const factLines = factRowsShown.map((row, index) => ({ key: `fact ${index}`, row }));
  return { ...frame, lines: [...body, ...blank, ...factLines] };
}

const typingQuery = (query: string) =>
  createTypingHandler<ValueEvent>(query, {
    onText: (text) => [{ type: 'search-typed', text }],
    onEnter: () => [{ type: 'search-entered' }],
    onLeave: () => [{ type: 'search-left' }],
  });

export const valuePane: PaneModel<ValueState, ValueEvent> = {
  id: 'value',
  name: 'Value',
  bindings: valueBindings,
  subject: ({ key }) => ({ key }),
  footer: ['x', '/', 'c', 'e', 'h', 'l', 'f', 'u', 'd', '@', 'return'],
  listUrgentHints: ({ past }) => (past === undefined ? [] : ['x', 'h', 'l', 'u', 'd', '@']),
  close: ({ past }) => past && { type: 'history-closed' },
  view,
  dialog: valueDialog,
  typing: ({ search }) => (search?.isTyping === true ? typingQuery(search.query) : null),
  createResizeEvent: ({ columns, rows }) => ({ type: 'value-resized', columns, rows }),
};
