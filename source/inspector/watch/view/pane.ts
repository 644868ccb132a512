import { type ByteString, toBytes } from '../../../base/bytes/byte-string.js';
import { cellWidth, cutMiddle } from '../../../base/text/cells.js';
import { byteSize, clockTime, formatCount, formatNumber, perSecond } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { cutRow, rowWidth, span } from '../../../base/text/rows.js';
import { keyText, safeText } from '../../../base/text/safe-text.js';
import { findNextShown } from '../../../keyspace/watch/incremental-filter.js';
import type { LogEntry } from '../../../keyspace/watch/log-entry.js';
import { nameScope } from '../../../keyspace/watch/pod-scope.js';
import { changeRow } from '../../../keyspace/watch/rows/change-row.js';
import { markRow, summarizeReset } from '../../../keyspace/watch/rows/mark-row.js';
import { markerRow } from '../../../keyspace/watch/rows/marker-row.js';
import { nameSpans, nameWidth, shortKeyName } from '../../../keyspace/watch/rows/name-spans.js';
import { routineRow } from '../../../keyspace/watch/rows/routine-row.js';
import type { LogEntries } from '../../../keyspace/watch/watch-log.js';
import { explainNoMatch } from '../../../kubernetes/objects/list-filter.js';
import { insertMarkers, placeMarkers } from '../../components/markers.js';
import { messageLines } from '../../components/message-lines.js';
import type { DialogModel, PaneContent, PaneLine, PaneModel, PaneSize } from '../../components/pane-model.js';
import { createTypingHandler, filterField } from '../../components/text-field.js';
import { titleRoom } from '../../components/title-room.js';
import { listedLog, shownEntries } from '../selection.js';
import { changeRate, countFolded, shareLog, type WatchEvent, type WatchState } from '../state.js';
import { findWatchSubject, watchBindings } from './bindings.js';
import { changeLines, changeTitle } from './change-dialog.js';
import { changeBindings, noiseBindings, topBindings } from './dialog-bindings.js';
import { noiseLines, noiseTitle } from './noise-dialog.js';
import { topLines, topTitle } from './top-dialog.js';

const separator = span(' ─ ', 'dim');

export function watchedText(prefix: ByteString): string {
  return prefix === '' ? 'everything' : keyText(toBytes(prefix));
}

function nameListed({ prefix, stream, filter: { scope } }: WatchState): string {
  const watched = stream.only === undefined ? watchedText(prefix) : `only ${stream.only}`;
  return scope === undefined ? watched : `changes of ${nameScope(scope)}${prefix && ` below ${watched}`}`;
}

function streamSpans({ stream, pause, log, file }: WatchState): Row {
  if (pause !== undefined && log !== undefined) {
    const dropped = log.first > pause.at ? ` (${formatNumber(log.first - pause.at)} dropped)` : '';
    return [span(`paused +${formatNumber(log.next - pause.at)}${dropped}`, 'warning')];
  }
  switch (stream.kind) {
    case 'starting':
      return [span('starting', 'dim')];
    case 'live':
      return file === undefined ? [span('live', 'ok')] : [span('its last changes', 'dim')];
    case 'cut':
      return [span('▲ cut, reconnecting', 'warning')];
    case 'refused':
      return [span('✖ refused', 'critical')];
  }
}

function typesSpans({ filter: { types } }: WatchState): Row {
  return types === 'all' ? [] : [separator, span(`${types} only`, 'accent')];
}

/** Stays in the title when the line of the "clear" has scrolled away. */
const clearedSpans = ({ filter }: WatchState): Row =>
  filter.cleared ? [separator, span('cleared', 'accent')] : [];

/** Filters and names in fewer cells would say nothing. */
const askedMin = 16;

/** Draws the followed key and the text of the filter. The key is cut in its middle, the text at its end. */
function filterSpans({ filter: { followed, text, terms } }: WatchState, room: number): Row {
  const words = terms.length === 0 ? [] : [separator, span(`/${safeText(text)}`, 'accent')];
  if (followed === undefined) {
    return cutRow(words, room);
  }
  const only = [separator, span('only ')];
  const left = room - rowWidth(only) - Math.min(rowWidth(words), Math.max(0, room - 2 * askedMin));
  const keyName = shortKeyName(followed);
  const name = nameSpans(keyName, Math.min(Math.max(askedMin, left), nameWidth(keyName)));
  return cutRow([...only, ...name, ...words], room);
}

/** Draws how many rules fold changes. The note in the lower border has the number of changes. */
function foldedSpans(state: WatchState): Row {
  const { rules } = countFolded(state);
  return rules === 0 ? [] : [separator, span(`${formatCount(rules, 'kind')} folded`, 'dim')];
}

/**
 * Says if the filter has not judged all entries. A filter that reads values can be slower than the changes.
 */
function behindSpans(state: WatchState): Row {
  const { behind = 0, unseen = 0 } = listedLog(state).incrementalFilter ?? {};
  return [
    ...(behind === 0 ? [] : [separator, span(`${formatNumber(behind)} not filtered yet`, 'warning')]),
    ...(unseen === 0 ? [] : [separator, span(`${formatNumber(unseen)} dropped unfiltered`, 'warning')]),
  ];
}

/** The least room for the watched prefix, whatever stands after it. */
const watchedMin = 12;

/**
 * Draws the title. The state of the stream is never cut. The watched prefix is cut first, then the filter.
 */
function titleRow(state: WatchState, columns: number): Row {
  const status = [separator, ...streamSpans(state), ...typesSpans(state), ...clearedSpans(state)];
  const behind = behindSpans(state);
  const room = titleRoom('Watch', columns) - rowWidth(status) - rowWidth(behind);
  const whole = nameListed(state);
  const wanted = rowWidth(filterSpans(state, Number.POSITIVE_INFINITY));
  const watched = cutMiddle(whole, Math.max(watchedMin, room - wanted));
  const asked = filterSpans(state, Math.max(askedMin, room - cellWidth(watched)));
  const folded = foldedSpans(state);
  const fits = cellWidth(watched) + rowWidth(asked) + rowWidth(folded) <= room;
  return [span(watched), ...status, ...asked, ...(fits ? folded : []), ...behind];
}

/** Examples of the terms that only Watch has, shown while the text field is empty. */
const filterHelp = 'also kind:pods ns:shop node:n1 type:delete by:kubelet re:^/a';

/** Says how much the log keeps: `last 8,211 of 20,000 (16 MB)`. Its entries and bytes are limited. */
function keptText({ first, next, changes, bytes, hasDropped, edge }: NonNullable<WatchState['log']>): string {
  if (!hasDropped) {
    const since = edge?.sinceMs === undefined ? '' : ` since about ${clockTime(edge.sinceMs).slice(0, 5)}`;
    return `${formatCount(changes, 'change')}${since}`;
  }
  return `last ${formatNumber(next - first)} of ${formatNumber(changes)} (${byteSize(bytes)})`;
}

/**
 * Draws the note: the rate, how much the log keeps, and how many changes are folded or filtered. While a
 * filter is typed, it shows examples or what is wrong with it.
 */
function noteRow(state: WatchState): Row {
  const { log, problem, typed } = state;
  const { incrementalFilter } = listedLog(state);
  if (problem !== undefined) {
    return [span(`✖ ${safeText(problem)}`, 'critical')];
  }
  if (typed === '') {
    return [span(filterHelp, 'dim')];
  }
  if (log === undefined) {
    return [];
  }
  const rate = changeRate(state);
  const { changes } = countFolded(state);
  const filtered = incrementalFilter?.filtered ?? 0;
  const parts = [
    'newest last',
    ...(rate === undefined ? [] : [perSecond(rate)]),
    keptText(log),
    ...(changes === 0 ? [] : [`${formatNumber(changes)} folded`]),
    ...(filtered === 0 ? [] : [`${formatNumber(filtered)} filtered`]),
  ];
  const unchecked = incrementalFilter?.unchecked ?? 0;
  const unread = `▲ ${formatNumber(unchecked)} hidden as unreadable (encrypted, damaged or too large) · `;
  const broken =
    state.lastBreak === undefined ? [] : [span(`✖ ${summarizeReset(state.lastBreak)} · `, 'critical')];
  return [...broken, ...(unchecked === 0 ? [] : [span(unread, 'warning')]), span(parts.join(' · '), 'dim')];
}

/**
 * Above this many changes a second, entries that fill the window in less than `readableMs` milliseconds are
 * gone before anyone can read them.
 */
const readableRate = 300;
const readableMs = 300;

/** False if entries are gone before they can be read. Their values are not decoded then. */
function isReadable(state: WatchState, shown: readonly number[]): boolean {
  if (state.pause !== undefined || (changeRate(state) ?? 0) <= readableRate) {
    return true;
  }
  const oldest = state.log?.peek(shown[0] ?? -1)?.atMs ?? 0;
  const newest = state.log?.peek(shown.at(-1) ?? -1)?.atMs ?? 0;
  return shown.length < state.rows || newest - oldest >= readableMs;
}

/** Says that the filter hides every change. The marks of the watch itself may still be listed. */
function noMatchLines({ incrementalFilter, filter }: WatchState, size: PaneSize): readonly PaneLine[] {
  const { filtered = 0, unchecked = 0, behind = 0 } = incrementalFilter ?? {};
  const hidden = filtered + unchecked;
  return filter.terms.length === 0 || hidden === 0 || behind > 0
    ? []
    : messageLines(explainNoMatch(filter.text, hidden, 'change', true), 'dim', size.columns);
}

/** Returns the last lines that fit, or the lines from the selected line on if it would be left out. */
function fitLines(lines: readonly PaneLine[], rows: number): readonly PaneLine[] {
  const selected = lines.findIndex((line) => line.selected === true);
  const top = Math.max(0, Math.min(lines.length - rows, selected < 0 ? lines.length : selected));
  return lines.slice(top, top + rows);
}

/** The rows of the last frame by entry, because a move of the cursor or a tick leaves most of them as they are. */
const drawn = new WeakMap<LogEntries, { columns: number; changes: ReadonlyMap<number, Row> }>();

function createEntryDrawer(
  log: LogEntries,
  columns: number,
  isLegible: boolean,
): (number: number, entry: LogEntry) => Row {
  const last = drawn.get(log);
  const changes = new Map<number, Row>();
  drawn.set(log, { columns, changes });
  return (number, entry) => {
    if (entry.kind !== 'change') {
      return markRow(entry, columns);
    }
    if (!isLegible) {
      return changeRow(entry, columns, { isFleeting: true });
    }
    const row = (last?.columns === columns && last.changes.get(number)) || changeRow(entry, columns);
    changes.set(number, row);
    return row;
  };
}

/** Adds the markers that are inside the window. */
function addMarkerLines(
  state: WatchState,
  shown: readonly number[],
  lines: readonly PaneLine[],
  columns: number,
): readonly PaneLine[] {
  const { log, incrementalFilter } = listedLog(state);
  if (
    log === undefined ||
    incrementalFilter === undefined ||
    (state.markers.length === 0 && !state.filter.cleared)
  ) {
    return lines;
  }
  // The entries next to the window show whether a marker is at its edge, or beyond it.
  const above = findNextShown(incrementalFilter, (shown[0] ?? log.first) - 1, -1);
  const below = findNextShown(incrementalFilter, (shown.at(-1) ?? log.next) + 1, 1);
  const entries = [above, ...shown, below].flatMap((number) =>
    number === undefined ? [] : (log.peek(number) ?? []),
  );
  const markers = placeMarkers(shareLog(state), entries)
    .map((marker) => ({ ...marker, index: marker.index - (above === undefined ? 0 : 1) }))
    .filter(({ index }) => index >= 0 && index <= lines.length);
  return insertMarkers(lines, markers, (marker, at) => ({
    key: `marker ${at}`,
    row: markerRow(marker, columns),
  }));
}

function logLines(state: WatchState, size: PaneSize): readonly PaneLine[] {
  const shown = shownEntries(state);
  const { log, incrementalFilter } = listedLog(state);
  if (log === undefined) {
    return [];
  }
  const drawEntry = createEntryDrawer(log, size.columns, isReadable(state, shown));
  const entryLines = shown.flatMap((number): readonly PaneLine[] => {
    const entry = log.peek(number);
    if (entry === undefined) {
      return [];
    }
    const selected = state.pause?.selected === number;
    const routine = incrementalFilter?.routineAt(number);
    const row = routine ? routineRow(routine, size.columns) : drawEntry(number, entry);
    return [{ key: `${number} ${entry.kind}`, row, selected }];
  });
  const lines = addMarkerLines(state, shown, entryLines, size.columns);
  const hasChange = shown.some((number) => log.peek(number)?.kind === 'change');
  // A paused or short window can lack changes that the log has.
  const isEmpty = !hasChange && state.pause === undefined && shown.length < size.rows;
  const rows = size.rows - (state.typed === undefined ? 0 : 1);
  return fitLines(isEmpty ? [...lines, ...noMatchLines(state, size)] : lines, rows);
}

export function watchContent(state: WatchState, size: PaneSize): PaneContent {
  const lines = logLines({ ...state, rows: Math.max(0, size.rows) }, size);
  const { stream } = state;
  return {
    title: titleRow(state, size.columns),
    note: noteRow(state),
    lines:
      lines.length === 0 && 'reason' in stream
        ? messageLines(safeText(stream.reason), 'warning', size.columns)
        : lines,
    ...(state.typed === undefined ? {} : { prompt: filterField(state.typed, true) }),
  };
}

/** Says why the counts of the last seconds may lack changes. */
function describeGap({ stream, log, nowMs }: WatchState, seconds: number): string | undefined {
  if ('reason' in stream) {
    return 'not live: new changes are not counted';
  }
  const atMs = log?.lastGap?.atMs;
  return atMs !== undefined && nowMs - atMs <= seconds * 1_000
    ? `changes may be missing: the watch has a gap at ${clockTime(atMs)}`
    : undefined;
}

function dialogView(state: WatchState, size: PaneSize): DialogModel<WatchState, WatchEvent> | undefined {
  const open = state.dialog;
  switch (open?.kind) {
    case undefined:
      return undefined;
    case 'change':
      return {
        title: changeTitle(open),
        tone: 'plain',
        lines: changeLines(open, size),
        bindings: changeBindings,
        closeForAction: { type: 'watch-dialog-left' },
        footer: ['left', 'right', 'u', 'c', 'y', 'h', 'l', 'T', '*'],
      };
    case 'noise':
      return {
        title: noiseTitle(state),
        tone: 'plain',
        lines: noiseLines(state, open, size),
        bindings: noiseBindings,
      };
    case 'top':
      return {
        title: topTitle(open, state.prefix === '' ? (state.stream.only ?? '') : watchedText(state.prefix)),
        tone: 'plain',
        lines: topLines(open, size, describeGap(state, open.seconds)),
        bindings: topBindings,
      };
  }
}

const typeLogFilter = (typed: string) =>
  createTypingHandler<WatchEvent>(typed, {
    onText: (text) => [{ type: 'filter-typed', text }],
    onEnter: () => [{ type: 'filter-entered' }],
    onLeave: () => [{ type: 'filter-cleared' }],
  });

export const watchPane: PaneModel<WatchState, WatchEvent> = {
  id: 'watch',
  name: 'Watch',
  bindings: watchBindings,
  subject: findWatchSubject,
  footer: ['escape', 'p', 'space', 'return', 'u', '/', 'W', 'd', 'D', 'l', 'y', 'h', 'c'],
  close: ({ filter }) => filter.scope && { type: 'tail-wanted' },
  view: watchContent,
  dialog: dialogView,
  typing: ({ typed }) => (typed === undefined ? null : typeLogFilter(typed)),
  createResizeEvent: ({ rows, columns }) => ({ type: 'watch-resized', rows, columns }),
};
