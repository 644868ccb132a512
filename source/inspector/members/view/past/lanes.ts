/** Draws the last hour: a time axis, one lane for each member, and a legend. */

import { fit, fitMiddle } from '../../../../base/text/cells.js';
import { listWindow } from '../../../../base/text/list-window.js';
import { calendarDay, clockTime, dayMs, formatAge, secondMs } from '../../../../base/text/quantities.js';
import type { Row, Span } from '../../../../base/text/row.js';
import { joinSpans, rowWidth, span } from '../../../../base/text/rows.js';
import {
  listAllEvents,
  type MemberPast,
  type MemberPeriod,
  type RecentEvent,
  type RecentPast,
  type Since,
} from '../../../../triage/result/recent/recent-past.js';
import type { PaneSize } from '../../../components/pane-model.js';
import { columnWidth } from '../../../components/table.js';
import { drawAgeAxis, findCell, findCellEnd, type Scale } from './scale.js';

/** Each sign differs from the others without colour, and in ASCII. */
const signs = {
  leader: span('■', 'accent'),
  follower: span('═'),
  up: span('─'),
  down: span('×', 'critical'),
  unknown: span('·', 'dim'),
  restart: span('R', 'changed', true),
  start: span('S', 'changed', true),
  election: span('E', 'changed', true),
} as const satisfies Readonly<Record<string, Span>>;

type Meaning = keyof typeof signs;

const title = 'Last hour';
const uptimeWidth = 'down for at least 4m38s'.length;
const cellsMin = 20;
/** The axis and the legend. */
const frameRows = 2;
/** An event whose time is spread over more cells has no place in a lane. */
const spreadMax = 3;

/** @param cursor the index of the selected member, whose lane is always shown */
export function laneRows(past: RecentPast, cursor: number, { columns, rows }: PaneSize): readonly Row[] {
  const names = past.members.map(({ name }) => `  ${name}`);
  const nameWidth = columnWidth(names, title.length, Math.floor(columns / 5));
  const free = columns - nameWidth - 2;
  const tailWidth = free - uptimeWidth < cellsMin ? 'now'.length : uptimeWidth;
  const scale = { fromMs: past.fromMs, toMs: past.toMs, cells: free - tailWidth };
  if (rows <= frameRows || scale.cells < cellsMin) {
    return [];
  }
  const lanes = past.members.map((member) => ({ member, cells: listCells(member, past, scale) }));
  // The winner of an election has its sign. The others are on the axis.
  const axis = placeEvents(
    listAllEvents(past.events).filter(
      ({ kind, memberId }) => kind === 'election' && !hasLane(past, memberId),
    ),
    scale,
  );
  const { top, end } = listWindow(0, cursor, lanes.length, rows - frameRows);
  return [
    [span(`${fit(title, nameWidth)} `, 'plain', true), ...axisRow(scale, axis), span(' now', 'dim')],
    ...lanes.slice(top, end).map(({ member, cells }, index): Row => {
      const uptime = tailWidth === uptimeWidth ? describeUptime(member, past) : undefined;
      return [
        span(`  ${fitMiddle(member.name, nameWidth - 2)} `, 'plain', top + index === cursor),
        ...joinSpans(cells.map((meaning) => signs[meaning])),
        span(` ${uptime ?? ''}`, member.upSince === undefined ? 'critical' : 'plain'),
      ];
    }),
    legendRow(new Set([...axis, ...lanes.flatMap(({ cells }) => cells)]), columns),
  ];
}

const hasLane = ({ members }: RecentPast, memberId: bigint | undefined): boolean =>
  memberId !== undefined && members.some(({ id }) => id === memberId);

function listCells({ id, periods, starts }: MemberPast, past: RecentPast, scale: Scale): readonly Meaning[] {
  const won = listAllEvents(past.events).filter(
    ({ kind, memberId }) => kind === 'election' && id !== undefined && memberId === id,
  );
  const states = Array.from({ length: scale.cells }, (_, cell) => findState(periods, scale, cell));
  const events = placeEvents([...starts, ...won], scale);
  return states.map((state, cell) => events[cell] ?? state);
}

/** A cell shows the state at its end, so that it has only one leader. An outage shows however short it was. */
function findState(periods: readonly MemberPeriod[], scale: Scale, cell: number): Meaning {
  const [startMs, endMs] = [findCellEnd(scale, cell - 1), findCellEnd(scale, cell)];
  if (periods.some(({ state, fromMs, toMs }) => state === 'down' && fromMs <= endMs && toMs > startMs)) {
    return 'down';
  }
  return periods.findLast(({ fromMs, toMs }) => fromMs <= endMs && toMs >= endMs)?.state ?? 'unknown';
}

/** A sign whose cell has another sign moves to the next cell, because a start often comes with an election. */
function placeEvents(events: readonly RecentEvent[], scale: Scale): readonly (Meaning | undefined)[] {
  const cells = Array.from<Meaning | undefined>({ length: scale.cells });
  for (const { kind, time } of events) {
    const { earliestMs = Number.NEGATIVE_INFINITY, latestMs = scale.toMs } = time;
    const cell = findCell(scale, latestMs);
    const isPlaced = latestMs >= scale.fromMs && cell - findCell(scale, earliestMs) <= spreadMax;
    const free = [cell, cell + 1].find((each) => (cells[each] ?? kind) === kind);
    if (isPlaced && free !== undefined && (kind === 'start' || kind === 'restart' || kind === 'election')) {
      cells[free] = kind;
    }
  }
  return cells.slice(0, scale.cells);
}

function axisRow(scale: Scale, events: readonly (Meaning | undefined)[]): Row {
  const { election } = signs;
  const line = drawAgeAxis(
    scale,
    events.map((meaning) => meaning && election.text),
  );
  return joinSpans([...line].map((text) => (text === election.text ? election : span(text, 'dim'))));
}

/** Explains the signs that are drawn. */
function legendRow(shown: ReadonlySet<string | undefined>, width: number): Row {
  const entries = Object.entries(signs).filter(([meaning]) => shown.has(meaning));
  const draw = (gap: string): Row =>
    entries.flatMap(([meaning, sign]) => [span(gap), sign, span(` ${meaning}`, 'dim')]);
  return rowWidth(draw('  ')) <= width ? draw('  ') : draw(' ');
}

/** `since 10:42:07`, `since ~10:42:07`, `since 2026-11-21`, `for at least 45s`, or only `now`. */
export function formatSince({ atMs, precision }: Since, nowMs: number): string {
  if (precision === 'at-least') {
    return nowMs - atMs < secondMs ? 'now' : `for at least ${formatAge(nowMs - atMs)}`;
  }
  if (nowMs - atMs >= dayMs) {
    return `since ${calendarDay(atMs)}`;
  }
  return `since ${precision === 'estimate' ? '~' : ''}${clockTime(atMs)}`;
}

/** Says since when a member is up or down. Undefined if neither is proven. */
function describeUptime({ upSince, periods }: MemberPast, { toMs }: RecentPast): string | undefined {
  if (upSince !== undefined) {
    return `up ${formatSince(upSince, toMs)}`;
  }
  const last = periods.at(-1);
  return last?.state === 'down' && last.toMs >= toMs
    ? `down ${formatSince({ atMs: last.fromMs, precision: 'at-least' }, toMs)}`
    : undefined;
}
