import { isLargeRead } from '../../../base/large-read.js';
import { wrap } from '../../../base/text/cells.js';
import { byteSize, duration, formatCount, formatNumber } from '../../../base/text/quantities.js';
import type { Row, Span } from '../../../base/text/row.js';
import { cutRow, rowWidth, span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { UnreadableTally } from '../../../kubernetes/codec/unreadable-tally.js';
import { explainNoMatch } from '../../../kubernetes/objects/list-filter.js';
import { type Absence, markGone, withGoneRow } from '../../components/list-cursor.js';
import type { PaneContent, PaneLine, PaneModel, PaneSize, ViewContext } from '../../components/pane-model.js';
import { createFilterHandler, filterField } from '../../components/text-field.js';
import { titleRoom } from '../../components/title-room.js';
import type { Subject } from '../../keymap/subject.js';
import { countPart } from '../query.js';
import { followsFirstRow, layOutTable, pageRows } from '../reduce.js';
import { createFilter } from '../row.js';
import { type ObjectsEvent, type ObjectsState, type OpenTable, selectedRow, shownTimeMs } from '../state.js';
import { objectsBindings, setFilter } from './bindings.js';
import { headingRow, messageRow, objectRow } from './table.js';

const separator = span(' ─ ', 'dim');

/** `pods`, or `certificates.cert-manager.io` for a custom kind. */
function kindText({ query: { kind } }: OpenTable): string {
  return safeText(
    kind.definition === undefined || kind.group === '' ? kind.plural : `${kind.plural}.${kind.group}`,
  );
}

function placeText({ query: { namespaces, belonging, kind } }: OpenTable): string {
  const scope = namespaces.length === 0 ? '' : ` in ${safeText(namespaces.join(', '))}`;
  if (belonging !== undefined) {
    return ` of ${safeText(belonging.to)}${scope}`;
  }
  return kind.isNamespaced && namespaces.length === 0 ? ' in all namespaces' : scope;
}

/** Says if the rows are current. This part of the title is never cut. */
function freshnessSpans({ moment, isFile }: ObjectsState, { following, reading }: OpenTable): Row {
  if (moment !== undefined) {
    return [span(`▲ as of rev ${formatNumber(moment.revision)}`, 'warning', true)];
  }
  if (reading.kind === 'reading') {
    return [span('reading', 'dim')];
  }
  if (isFile) {
    return [span('a file', 'dim')];
  }
  switch (following) {
    case 'starting':
      return [span('starting', 'dim')];
    case 'live':
      return [span('live', 'ok')];
    case 'outdated':
      return [span('▲ outdated, reading again', 'warning')];
    case 'cut':
      return [span('▲ not live', 'warning')];
    case 'refused':
      return [span('○ not live, r reads again', 'dim')];
  }
}

function titleRow(state: ObjectsState, open: OpenTable, columns: number): Row {
  const { filter, onlyUnhealthy } = open.arrangement;
  const status = [separator, ...freshnessSpans(state, open)];
  const { preferredVersion, version } = open.query.kind;
  const filters: Row = [
    ...(preferredVersion === undefined ? [] : [separator, span(`as stored, in ${safeText(version)}`, 'dim')]),
    ...(onlyUnhealthy ? [separator, span('unhealthy only', 'accent')] : []),
    ...(filter === '' || open.isTyping ? [] : [separator, span(`/${safeText(filter)}`, 'accent')]),
  ];
  const room = titleRoom('Objects', columns) - rowWidth(status);
  const name: Row = [span(kindText(open), 'plain', true), span(placeText(open))];
  const shown = cutRow(name, Math.max(12, room - rowWidth(filters)));
  const { namespaces, belonging } = open.query;
  const wayBack = [separator, span('n', 'accent'), span(' all namespaces', 'dim')];
  const showsWayBack =
    namespaces.length > 0 && belonging === undefined && rowWidth([...shown, ...filters, ...wayBack]) <= room;
  return [...shown, ...status, ...cutRow(filters, room - rowWidth(shown)), ...(showsWayBack ? wayBack : [])];
}

/** Says how much is not read yet, and what reading on costs, estimated from the mean size so far. */
function restText({ query, reading, cost, arrangement }: OpenTable): string | undefined {
  if (reading.kind === 'failed') {
    return '✖ reading failed: r reads again';
  }
  if (reading.kind !== 'paused') {
    return undefined;
  }
  const sizeOf = (objects: number): string => byteSize((cost.bytes / Math.max(1, cost.objects)) * objects);
  const unread = `▲ ${formatNumber(reading.left)} not read`;
  if (query.search !== undefined) {
    return `${unread}: m continues the search`;
  }
  const next = Math.min(reading.left, countPart(query));
  return arrangement.filter === '' && !arrangement.onlyUnhealthy
    ? `${unread}: m reads ${formatNumber(next)}, ${sizeOf(next)}`
    : `${unread}: A searches them, ${sizeOf(reading.left + cost.objects)}`;
}

/** How far a search has come, which may take minutes. */
function searchText({ reading, cost: { objects, bytes } }: OpenTable): string {
  const left = reading.kind === 'reading' ? (reading.left ?? 0) : 0;
  const all = left === 0 ? '' : ` of ${formatNumber(objects + left)}`;
  return `${formatNumber(objects)}${all} searched, ${byteSize(bytes)}`;
}

/** The first row that fits, or the last one. */
const chooseRow = (rows: readonly Row[], room: number): Row =>
  rows.find((row) => rowWidth(row) <= room) ?? rows.at(-1) ?? [];

/** Counts the objects that are left out although their values could not be read. */
function tallyHidden({ rows, shown }: OpenTable): UnreadableTally {
  const tally = new UnreadableTally();
  if (shown.length < rows.length) {
    const listed = new Set(shown.filter(({ problem }) => problem !== undefined).map(({ key }) => key));
    for (const { key, problem } of rows) {
      if (problem !== undefined && !listed.has(key)) {
        tally.add(problem);
      }
    }
  }
  return tally;
}

function noteRow(open: OpenTable, columns: number): Row {
  const { rows, shown, cost } = open;
  const all = formatNumber(rows.length);
  const count = span(shown.length === rows.length ? all : `${formatNumber(shown.length)} of ${all}`, 'dim');
  const dot = span(' · ', 'dim');
  const unhealthy = rows.reduce((sum, { isHealthy }) => sum + (isHealthy ? 0 : 1), 0);
  const warn = (amount: number, what: string): Row =>
    amount === 0 ? [] : [span(`▲ ${formatNumber(amount)} ${what}`, 'warning'), dot];
  const counts = [
    ...warn(tallyHidden(open).count, 'hidden and unreadable'),
    ...warn(unhealthy, 'unhealthy'),
    count,
  ];
  const rest = restText(open);
  if (rest !== undefined) {
    const end = span(rest, 'warning');
    return chooseRow([[...counts, dot, end], [count, dot, end], [end]], columns - besideNote);
  }
  if (open.query.search === undefined && !isLargeRead({ keys: cost.objects, bytes: cost.bytes })) {
    return counts;
  }
  const readText =
    open.query.search === undefined
      ? `${byteSize(cost.bytes)} read in ${duration(cost.ms)}`
      : searchText(open);
  const read = span(readText, 'dim');
  return chooseRow([[...counts, dot, read], counts], columns - besideNote);
}

/** Cells that the frame needs next to a note. */
const besideNote = 2;

const unreadText = ({ reading }: OpenTable): string =>
  reading.kind === 'paused' ? ` ${formatNumber(reading.left)} more are not read yet.` : '';

const searchRestText = ({ reading, query, isTyping }: OpenTable): string =>
  reading.kind === 'paused' && query.search === undefined
    ? `${isTyping ? '⏎ and ' : ''}A to search them, or `
    : '';

/** Explains why there are no rows, and what to do. */
function emptyLines(open: OpenTable, hasGaps: boolean, columns: number): readonly PaneLine[] {
  const { reading, rows, arrangement } = open;
  const hidden = tallyHidden(open);
  const candidates = rows.filter(createFilter({ ...arrangement, filter: '' })).length;
  const noun = arrangement.onlyUnhealthy ? 'unhealthy row' : 'row';
  const noMatch = arrangement.filter === '' ? '' : explainNoMatch(arrangement.filter, candidates, noun, true);
  const say = (text: string, tone?: Span['tone']): readonly PaneLine[] =>
    wrap(text, columns - 2).map((line, index) => ({ key: `empty-${index}`, row: [span(`  ${line}`, tone)] }));
  switch (reading.kind) {
    case 'failed':
      return say(`✖ not read: ${safeText(reading.reason)} Press r to try again.`, 'critical');
    case 'reading':
      return say('reading …', 'dim');
    case 'done':
    case 'paused':
      if (hidden.count > 0) {
        return say(
          `▲ No row so far, but ${safeText(hidden.describe('object'))}.${unreadText(open)} ${noMatch}`,
          'warning',
        );
      }
      if (rows.length === 0 && hasGaps) {
        const what = `${kindText(open)}${placeText(open)}`;
        return say(
          `▲ The WAL has no ${what} at that time, but it lacks some keys. Press ! to list them.`,
          'warning',
        );
      }
      if (rows.length === 0 && open.query.search !== undefined) {
        return say(
          `The search${arrangement.filter && ` for /${safeText(arrangement.filter)}`} found no match in ${formatCount(open.cost.objects, 'object')}.${unreadText(open)}`,
          'dim',
        );
      }
      if (rows.length === 0) {
        const none = reading.kind === 'done' ? 'There are no' : 'So far there are no';
        return say(`${none} ${kindText(open)}${placeText(open)}.${unreadText(open)}`, 'dim');
      }
      return arrangement.onlyUnhealthy && arrangement.filter === ''
        ? say(
            `All ${formatCount(rows.length, 'object')} are healthy.${unreadText(open)} Press esc to show them.`,
            'ok',
          )
        : say(`${noMatch}${unreadText(open)} Press ${searchRestText(open)}esc to clear the filter.`, 'dim');
  }
}

function judgeAbsence({ rows, cursor = '', reading, query }: OpenTable): Absence {
  if (reading.kind !== 'done' && cursor > (rows.at(-1)?.key ?? '')) {
    return 'unread';
  }
  return (query.search ?? query.belonging) !== undefined || rows.some(({ key }) => key === cursor)
    ? 'unlisted'
    : 'gone';
}

function judgeCursor(state: ObjectsState): Subject['cursor'] {
  const { open, opening } = state;
  if (opening !== undefined || open?.cursor !== selectedRow(state)?.key) {
    return 'pending';
  }
  if (open?.gone !== undefined) {
    return open.reading.kind === 'reading' ? 'pending' : 'gone';
  }
  return open !== undefined && followsFirstRow(open) ? 'following' : undefined;
}

function view(state: ObjectsState, size: PaneSize, context: ViewContext): PaneContent {
  const { open } = state;
  if (open === undefined) {
    return {
      title: [span('no kind is open', 'dim')],
      lines: [{ key: 'none', row: [span('  Type :pods, :nodes, :deploy or any other kind.', 'dim')] }],
    };
  }
  const prompt = open.isTyping ? { prompt: filterField(open.arrangement.filter, true) } : {};
  const frame = { title: titleRow(state, open, size.columns), note: noteRow(open, size.columns), ...prompt };
  const empty = open.shown.length === 0 ? emptyLines(open, state.hasGaps, size.columns) : [];
  if (selectedRow(state) === undefined) {
    return { ...frame, lines: empty };
  }
  const nowMs = shownTimeMs(state.moment, context.nowMs);
  const layout = layOutTable(open, size.columns);
  const count = pageRows(size.rows, open.table);
  const page = open.shown.slice(open.top, open.top + count);
  const rows = withGoneRow(page, { cursor: open.cursorIndex - open.top, gone: open.gone }).slice(0, count);
  return {
    ...frame,
    lines: [
      { key: 'heading', row: headingRow(open, layout) },
      ...rows.flatMap((row, index) => {
        const message = messageRow(open, row);
        const selected = open.top + index === open.cursorIndex;
        const drawn = objectRow(open, layout, row, nowMs);
        return [
          {
            key: row.key,
            row: row === open.gone ? markGone(drawn, size.columns, judgeAbsence(open)) : drawn,
            selected,
          },
          ...(message === undefined ? [] : [{ key: `${row.key} message`, row: message }]),
        ];
      }),
      ...empty,
    ],
  };
}

export const objectsPane: PaneModel<ObjectsState, ObjectsEvent> = {
  id: 'objects',
  name: 'Objects',
  bindings: objectsBindings,
  subject: (state) => ({
    cursor: judgeCursor(state),
    key: selectedRow(state)?.key,
    root: state.open?.query.root,
    kind: state.open?.query.kind,
  }),
  footer: ['return', 'x', 'd', 'l', 'y', 'h', '/', 'P'],
  close: ({ trail }) => (trail.at(-1)?.isOpener === true ? { type: 'table-left' } : undefined),
  view,
  typing: ({ open, rows }) =>
    open?.isTyping === true
      ? createFilterHandler(open.arrangement.filter, setFilter, {
          onMove: (by) => [{ type: 'row-moved', by }],
          pageSize: rows,
        })
      : null,
  createResizeEvent: ({ rows, columns }) => ({ type: 'objects-resized', rows, columns }),
};
