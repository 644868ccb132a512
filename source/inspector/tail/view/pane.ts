import { cutEnd } from '../../../base/text/cells.js';
import { formatCount, formatNumber } from '../../../base/text/quantities.js';
import type { Row, Span } from '../../../base/text/row.js';
import { rowWidth, span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { markGone, withGoneRow } from '../../components/list-cursor.js';
import { messageLines } from '../../components/message-lines.js';
import type { PaneContent, PaneLine, PaneModel, PaneSize } from '../../components/pane-model.js';
import { createFilterHandler, filterField } from '../../components/text-field.js';
import { titleRoom } from '../../components/title-room.js';
import type { Subject } from '../../keymap/subject.js';
import {
  countWorkloadRows,
  findSelectedLine,
  findSelectedPodKey,
  layOutTail,
  placeCursor,
} from '../layout.js';
import type { TailEvent, TailState } from '../state.js';
import { setFilter, tailBindings } from './bindings.js';
import { drawChanges } from './changes.js';

const name = 'Pods';
const separator = span(' ─ ', 'dim');

function drawStream({ picture, problem, isPaused, isFile }: TailState): Span {
  if (isPaused) {
    return span('paused', 'warning');
  }
  if (problem !== undefined) {
    return span('✖ not followed', 'critical');
  }
  return isFile && picture?.stream.kind === 'live'
    ? span('as stored in the file', 'dim')
    : (picture?.status ?? span('reading', 'dim'));
}

const namespacesWidthMin = 16;

/** A long list of namespaces is cut, so that the state of the stream and the filters stay visible. */
function drawTitle(state: TailState): Row {
  const { namespaces, arrangement, picture, hasLogLines } = state;
  const { filter = '', onlyUnhealthy } = arrangement;
  const join = (parts: readonly Span[]): Row =>
    parts.flatMap((part) => (part.text === '' ? [] : [separator, part]));
  const status = join([
    drawStream(state),
    span(onlyUnhealthy ? 'unhealthy only' : '', 'accent'),
    span(filter && `/${safeText(filter)}`, 'accent'),
  ]);
  const remarks = join([
    span(hasLogLines ? `${formatCount(picture?.logLines.size ?? 0, 'crash log')} on this host` : '', 'dim'),
    span(picture?.isLargeRead ? picture.cost : '', 'dim'),
  ]);
  const place = namespaces.length === 0 ? 'all namespaces' : safeText(namespaces.join(', '));
  const room = Math.max(namespacesWidthMin, titleRoom(name, state.columns) - rowWidth(status));
  return [span(cutEnd(state.outer?.name ?? place, room)), ...status, ...remarks];
}

function drawLines(state: TailState): readonly PaneLine[] {
  const { columns, problem } = state;
  if (problem !== undefined) {
    return messageLines(safeText(problem), 'warning', columns);
  }
  const { index, top, gone } = placeCursor(state);
  const { pinned, lines } = layOutTail(state);
  const rowsMax = countWorkloadRows(state);
  const workloads: readonly PaneLine[] = [
    ...pinned.map(({ key, row }) => ({ key, row })),
    ...withGoneRow(lines.slice(top, top + rowsMax), {
      cursor: index - top,
      gone: gone && { ...gone, row: markGone(gone.row, columns, 'unlisted') },
    })
      .slice(0, rowsMax - pinned.length)
      .map(({ key, row }, at) => ({ key, row, selected: top + at === index })),
  ];
  const rows = Math.min(rowsMax, Math.max(state.linesMax, workloads.length) + 1);
  return [
    ...Array.from({ length: rows }, (_, at) => workloads[at] ?? { key: `blank ${at}`, row: [] }),
    ...drawChanges(state, state.rows - rows - (state.isTyping ? 1 : 0)),
  ];
}

function describeCounts(state: TailState): string {
  const { pinned, lines, summary } = layOutTail(state);
  const below = pinned.length + lines.length - placeCursor(state).top - countWorkloadRows(state);
  return below > 0 ? `↓ ${formatNumber(below)} · ${summary}` : summary;
}

export function tailContent(stored: TailState, { rows, columns }: PaneSize): PaneContent {
  const state = { ...stored, rows, columns };
  return {
    title: drawTitle(state),
    note: [span(describeCounts(state), 'dim')],
    lines: drawLines(state),
    ...(state.isTyping && { prompt: filterField(state.arrangement.filter ?? '', true) }),
  };
}

function findSubject(state: TailState): Subject {
  const podKey = findSelectedPodKey(state);
  const key = findSelectedLine(state)?.objectKey ?? podKey;
  const { line, gone } = placeCursor(state);
  const absence = (gone ?? line?.goneKey) === undefined ? undefined : 'gone';
  const cursor = line === undefined ? 'following' : absence;
  // Each key of the tail ends with a kind, a namespace and a name.
  return { cursor, key, podKey, root: key?.replace(/[^/]+\/[^/]+\/[^/]+$/u, '') };
}

export const tailPane: PaneModel<TailState, TailEvent> = {
  id: 'tail',
  name,
  bindings: tailBindings,
  subject: findSubject,
  footer: ['escape', 'space', 'return', '/', 'P', 's', 'l', 'd', 'n', 'W', 'w', 'y', 'h', 'c'],
  listUrgentHints: ({ arrangement }) => (arrangement.sort === undefined ? [] : ['escape', 's', 'S']),
  close: ({ outer }) => outer && { type: 'workload-left' },
  view: tailContent,
  typing: ({ isTyping, arrangement: { filter = '' } }) =>
    isTyping ? createFilterHandler(filter, setFilter) : null,
  createResizeEvent: ({ rows, columns }) => ({ type: 'tail-resized', rows, columns }),
};
