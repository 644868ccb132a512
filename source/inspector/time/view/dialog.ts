// The bar of time travel as a dialog. Its height does not change while the cursor moves.

import { fit } from '../../../base/text/cells.js';
import { formatCount, formatNumber, formatProgress } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { cutRow, span, spreadRow } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { severitySign } from '../../../base/text/severity-sign.js';
import {
  describeScale,
  drawAxis,
  drawBars,
  drawSign,
  drawSigns,
  formatPosition,
} from '../../../keyspace/history/timeline/chart.js';
import {
  describeOrigin,
  describeTimes,
  describeWriters,
} from '../../../keyspace/history/timeline/describe-timeline.js';
import { boundRevisions, formatBounds } from '../../../keyspace/history/timeline/time-bounds.js';
import type { Timeline } from '../../../keyspace/history/timeline/timeline.js';
import { hintsRow } from '../../components/hints.js';
import type { DialogModel, PaneSize, ViewContext } from '../../components/pane-model.js';
import { paragraph } from '../../components/plan-rows.js';
import type { TimeBar } from '../bar.js';
import type { TimeEvent, TimeState } from '../reduce.js';
import { type BarWindow, findCursorRevision, findWindow, getSelectedMark } from './bar-window.js';
import { listBarBindings } from './bindings.js';

const rowsMax = 26;

export function timeDialog(
  { bar }: TimeState,
  size: PaneSize,
  context: ViewContext,
): DialogModel<TimeState, TimeEvent> | undefined {
  if (bar === undefined) {
    return undefined;
  }
  const window = findWindow(bar, size.columns);
  const room = { columns: size.columns, rows: Math.min(rowsMax, size.rows) };
  const dayMs = bar.timeline?.endMs ?? context.nowMs;
  const lines = window === undefined ? drawWaiting(bar, room) : drawWindow(bar, window, room, dayMs);
  return {
    title: drawTitle(bar),
    tone: 'plain',
    lines: lines.slice(0, room.rows),
    prompt: {
      label: `or type a time or a revision${size.columns < 70 ? '' : ' (10m, 02:58, -100, now)'}:`,
      text: safeText(bar.text),
    },
    bindings: listBarBindings(window),
  };
}

function drawTitle({ reading }: TimeBar): Row {
  const share =
    reading.kind === 'running' && reading.share !== undefined ? `, ${formatProgress(reading.share)}` : '';
  return [
    span('Time travel', 'accent', true),
    span(reading.kind === 'running' ? ` ─ reading${share} …` : '', 'dim'),
  ];
}

const drawFailure = ({ reading }: TimeBar, columns: number): readonly Row[] =>
  reading.kind === 'failed' ? paragraph(safeText(reading.reason), columns, 'warning') : [];

function drawWaiting(bar: TimeBar, { columns }: PaneSize): readonly Row[] {
  if (bar.reading.kind === 'running') {
    return [[span('Reading the history, newest first …', 'dim')]];
  }
  return bar.timeline === undefined
    ? drawFailure(bar, columns)
    : paragraph(`No change can be read. ${describeOrigin(bar.timeline)}`, columns, 'dim');
}

const moveHints = [
  { key: '←→', text: 'move' },
  { key: '↑↓', text: 'marks' },
  { key: 'PgDn PgUp', text: 'zoom in, out' },
];

/** On a small screen the notes go first, then the marks. */
function drawWindow(
  bar: TimeBar,
  window: BarWindow,
  { columns, rows }: PaneSize,
  dayMs: number,
): readonly Row[] {
  const { timeline, column } = window;
  const chart = [
    ...drawBars(window, rows >= 20 ? 5 : rows >= 14 ? 3 : 1, column),
    drawSigns(window, timeline),
    drawAxis(window, dayMs, column),
    cutRow(describeCursor(window, dayMs), columns),
  ];
  const notes = [
    ...drawFailure(bar, columns),
    ...drawWriters(timeline, columns),
    ...paragraph(`${describeOrigin(timeline)} ${describeTimes(timeline)}`, columns, 'dim'),
  ].slice(0, Math.max(0, rows - chart.length - 6));
  const scale = cutRow([span(describeScale(window), 'dim')], columns);
  const marks = drawMarks(window, { columns, rows: rows - chart.length - notes.length - 2 }, dayMs);
  return [
    ...(rows > chart.length ? [scale] : []),
    ...chart,
    ...marks,
    ...notes,
    spreadRow([], hintsRow(moveHints, columns), columns),
  ];
}

function drawWriters({ writers }: Timeline, columns: number): readonly Row[] {
  const summary = writers && describeWriters(writers);
  if (summary === undefined) {
    return [];
  }
  const { text, tone } = severitySign(summary.severity);
  return paragraph(`${text} ${summary.text}`, columns, tone).slice(0, 2);
}

function describeCursor(window: BarWindow, dayMs: number): Row {
  const { axis, slice, timeline } = window;
  const revision = `rev ${formatNumber(findCursorRevision(window))}`;
  const mark = getSelectedMark(window);
  if (mark !== undefined) {
    return [span(`${revision}, just before the mark`, 'accent', true)];
  }
  const isTimed = axis.unit === 'time' && slice.isTimed;
  const time = isTimed
    ? formatPosition(window, slice.position, dayMs)
    : formatBounds(boundRevisions(timeline.clock, slice.fromRevision), dayMs);
  const { changes, unknownRevisions } = slice;
  const amount =
    unknownRevisions > 0
      ? `at least ${formatCount(changes, 'change')}, ${formatCount(unknownRevisions, 'revision')} unknown`
      : formatCount(changes, 'change');
  return [
    span(`${time}, ${revision}`, 'accent', true),
    span(slice.isTimed ? `  ${amount} in this column` : '', 'dim'),
  ];
}

/** Lists the marks around the cursor. The selected mark is wrapped, and the others are cut. */
function drawMarks(window: BarWindow, { columns, rows }: PaneSize, dayMs: number): readonly Row[] {
  const { timeline, selected, marksBefore } = window;
  const height = Math.max(0, Math.min(rows, timeline.marks.length + 2));
  const top = Math.max(0, Math.min(timeline.marks.length - height, marksBefore - Math.floor(height / 2)));
  const shown = timeline.marks.slice(top, top + height);
  const times = shown.map(({ time }) => formatBounds(time, dayMs));
  const timeWidth = Math.max(0, ...times.map(({ length }) => length));
  const room = Math.max(10, columns - timeWidth - 6);
  const lines = shown.flatMap(({ kind, text }, index) => {
    const isSelected = top + index === selected;
    const lead = [
      span(isSelected ? '❯ ' : '  ', 'accent', true),
      span(fit(times[index] ?? '', timeWidth + 2), 'dim'),
    ];
    const [first = [], ...rest] = isSelected
      ? paragraph(text, room, 'accent').slice(0, 3)
      : [cutRow([span(text)], room)];
    const row = [...lead, drawSign(kind), span(' '), ...first];
    return [row, ...rest.map((more) => [span(' '.repeat(timeWidth + 6)), ...more])];
  });
  // The lines of the selected mark push out the marks at the far end.
  const drop =
    selected !== undefined && selected - top >= height / 2 ? Math.max(0, lines.length - height) : 0;
  return Array.from({ length: height }, (_, index) => lines[drop + index] ?? []);
}
