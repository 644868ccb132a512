/** The timeline as a short story for a post-mortem. */

import { asciiText } from '../../../base/text/ascii-text.js';
import { wrap } from '../../../base/text/cells.js';
import { calendarDay, formatCount, formatNumber } from '../../../base/text/quantities.js';
import { rowText } from '../../../base/text/rows.js';
import { capitalize } from '../../../base/text/sentence.js';
import { wrapCommand } from '../../../base/text/wrap-command.js';
import {
  describeScale,
  drawAxis,
  drawBars,
  drawSign,
  drawSigns,
  rankMark,
} from '../../../keyspace/history/timeline/chart.js';
import { describeOrigin, describeTimes } from '../../../keyspace/history/timeline/describe-timeline.js';
import { countChanges, cutSlices, findAxis, listSteps } from '../../../keyspace/history/timeline/slices.js';
import {
  boundRevisions,
  formatBounds,
  formatDatedTime,
} from '../../../keyspace/history/timeline/time-bounds.js';
import type { Timeline, TimelineMark } from '../../../keyspace/history/timeline/timeline.js';
import type { CommandFlags } from '../../../messages/command-flags.js';
import { commandText } from '../../../messages/command-text.js';
import { onExamined } from '../../../messages/typed-command.js';
import type { Finding } from '../../../triage/result/finding.js';
import { findingText } from '../../shared/output/findings.js';
import { indent } from '../../shared/output/indent.js';
import { rightAligned, type Table } from '../../shared/output/table.js';

interface StoryView {
  readonly findings: readonly Finding[];
  readonly commandFlags: CommandFlags;
  readonly marksMax: number;
  /** Undefined when the output goes to no terminal, and is not wrapped. */
  readonly columns: number | undefined;
  readonly isAscii: boolean;
}

const chartColumnsMax = 100;
const chartRows = 3;

export function formatStory(timeline: Timeline, view: StoryView & { readonly hasSince: boolean }): string {
  const { findings, commandFlags, columns } = view;
  const isEmpty = countChanges(timeline) === 0;
  const heading = [
    isEmpty ? describeNothing(timeline) : describeSpan(timeline),
    describeOrigin(timeline),
    ...(view.hasSince && timeline.isAtBeginning ? ['The history reaches back no further.'] : []),
    ...(isEmpty ? [] : [describeTimes(timeline)]),
  ];
  const parts = [
    heading.map((sentence) => indent(sentence, 0, columns)),
    isEmpty ? [] : formatChart(timeline, view),
    isEmpty && timeline.marks.length === 0 ? [] : formatMarks(timeline, view),
    isEmpty ? [] : findings.map((finding) => findingText(finding, commandFlags, columns)),
  ];
  return `${parts.flatMap((lines) => (lines.length === 0 ? [] : [lines.join('\n')])).join('\n\n')}\n`;
}

function describeNothing({ clock, toRevision, isAtBeginning }: Timeline): string {
  const time = formatBounds(boundRevisions(clock, toRevision), undefined);
  return `No change ${isAtBeginning ? 'can be read' : 'since then'}. The newest is rev ${formatNumber(toRevision)}, written ${time}.`;
}

/** `UTC+01:00`: a post-mortem is read in other time zones. */
function formatZone(atMs: number): string {
  const minutes = -new Date(atMs).getTimezoneOffset();
  const digits = [Math.abs(minutes) / 60, Math.abs(minutes) % 60].map((part) =>
    `${Math.floor(part)}`.padStart(2, '0'),
  );
  return minutes === 0 ? 'UTC' : `UTC${minutes < 0 ? '-' : '+'}${digits.join(':')}`;
}

function describeSpan(timeline: Timeline): string {
  const { fromRevision, toRevision, holes, clock } = timeline;
  const { unit, first, last } = findAxis(timeline);
  const changes = `${holes.length > 0 ? 'at least ' : ''}${formatCount(countChanges(timeline), 'change')}`;
  const amount = `${changes} in rev ${formatNumber(fromRevision)} to ${formatNumber(toRevision)}`;
  const bounds = boundRevisions(clock, fromRevision, toRevision);
  if (unit === 'time') {
    return `${formatDatedTime(first, undefined)} to ${formatDatedTime(last, first)} ${formatZone(last)}: ${amount}.`;
  }
  const time =
    bounds.latestMs && `, written ${formatBounds(bounds, undefined)} ${formatZone(bounds.latestMs)}`;
  return `${capitalize(amount)}${time ?? ''}.`;
}

function formatChart(timeline: Timeline, { columns, isAscii }: StoryView): readonly string[] {
  const width = Math.max(20, Math.min(chartColumnsMax, columns ?? 80) - 2);
  const axis = findAxis(timeline);
  const step = listSteps(timeline, axis, width).at(-1) ?? 1;
  const chart = { axis, step, slices: cutSlices(timeline, axis, step) };
  const signs = timeline.marks.length === 0 ? [] : [drawSigns(chart, timeline)];
  const rows = [...drawBars(chart, chartRows), ...signs, drawAxis(chart, axis.first)].map(rowText);
  return [
    ...rows.map((row) => `  ${isAscii ? asciiText(row) : row}`.trimEnd()),
    indent(describeScale(chart), 2, columns),
  ];
}

/** Keeps the most important marks, and the newest among equally important marks. */
function selectMarks({ marks }: Timeline, marksMax: number): readonly TimelineMark[] {
  const ranked = marks.toReversed().sort((one, other) => rankMark(one) - rankMark(other));
  const kept = new Set(ranked.slice(0, marksMax));
  return marks.filter((mark) => kept.has(mark));
}

const findDayMs = ({ time }: TimelineMark): number | undefined => time.earliestMs ?? time.latestMs;

const formatCommand = ({ command }: TimelineMark, flags: CommandFlags): string =>
  command === undefined ? '' : commandText(onExamined(...command), flags);

function formatMarks(timeline: Timeline, view: StoryView): readonly string[] {
  const marks = selectMarks(timeline, view.marksMax);
  if (marks.length === 0) {
    return [indent(`No ${listSought(timeline)} in these revisions.`, 0, view.columns)];
  }
  const axis = findAxis(timeline);
  const hasEstimate = marks.some(({ time }) => formatBounds(time, undefined).startsWith('~'));
  const timeWidth = axis.unit === 'time' ? '00:00:00'.length + Number(hasEstimate) : '00:00 to 00:00'.length;
  let day = axis.unit === 'time' ? calendarDay(axis.first) : '';
  const lines = marks.flatMap((mark) => {
    const dayMs = findDayMs(mark);
    const heading = dayMs === undefined || calendarDay(dayMs) === day ? [] : [calendarDay(dayMs)];
    day = heading[0] ?? day;
    return [...heading, ...formatMark(mark, timeWidth, view)];
  });
  const more = timeline.marks.length - marks.length;
  return more === 0
    ? lines
    : [...lines, `${formatCount(more, 'less important event')} left out; --limit 0 shows all.`];
}

function formatMark(
  mark: TimelineMark,
  timeWidth: number,
  { commandFlags, columns = Number.POSITIVE_INFINITY }: StoryView,
): readonly string[] {
  const lead = `${formatBounds(mark.time, findDayMs(mark)).padEnd(timeWidth)}  ${drawSign(mark.kind).text}  `;
  const margin = ' '.repeat(timeWidth + 5);
  // The revision stays in one piece.
  const lines = wrap(
    `${mark.text}, ${mark.isUnplaced ? 'before ' : ''}rev_${formatNumber(mark.fromRevision)}`,
    Math.max(20, columns - lead.length),
  );
  const command = formatCommand(mark, commandFlags);
  const commandLines = command === '' ? [] : wrapCommand(command, Math.max(20, columns - margin.length - 2));
  return [
    ...lines.map((line, index) => (index === 0 ? lead : margin) + line.replace(/\brev_(?=[\d,]+$)/u, 'rev ')),
    // A line that continues a word must begin in the first column.
    ...commandLines.map((line, index) => (index === 0 || line.startsWith(' ') ? `${margin}  ${line}` : line)),
  ];
}

const listSought = ({ origin }: Timeline): string =>
  origin.kind === 'log' ? 'election, start, alarm, deletion or rollout' : 'deletion or rollout';

export const listStoryRows = (timeline: Timeline, { marksMax, commandFlags }: StoryView): Table => ({
  columns: ['TIME', rightAligned('REVISION'), 'KIND', 'EVENT', 'NEXT'],
  rows: selectMarks(timeline, marksMax).map((mark) => [
    formatBounds(mark.time, undefined),
    `${mark.isUnplaced ? '< ' : ''}${formatNumber(mark.fromRevision)}`,
    mark.kind,
    mark.text,
    formatCommand(mark, commandFlags),
  ]),
});
