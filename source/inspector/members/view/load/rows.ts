/** Draws the load of one member: a heading with the marks of events, the graphs, a time axis and a legend. */

import { fit, fitRight } from '../../../../base/text/cells.js';
import { clockTime, drawBarCell, perSecond } from '../../../../base/text/quantities.js';
import type { Row, Span, Tone } from '../../../../base/text/row.js';
import { cutRow, joinSpans, rowWidth, span } from '../../../../base/text/rows.js';
import { severitySign } from '../../../../base/text/severity-sign.js';
import { describeFailures } from '../../../../etcd/metrics/failure-codes.js';
import { type LoadEvent, type LoadFigures, omitOwnStart } from '../../../../etcd/metrics/load-history.js';
import { findFailure } from '../../../../host/probe-result.js';
import type { ClusterEvidence, MemberEvidence } from '../../../../triage/evidence/cluster/evidence.js';
import { isMeasurable } from '../../../../triage/evidence/cluster/measured-members.js';
import { memberLabel } from '../../../../triage/evidence/cluster/responding-members.js';
import type { PaneSize } from '../../../components/pane-model.js';
import { divideIntoColumns, drawTimeAxis, measureColumn, type TimeColumn } from './columns.js';
import { chooseGraphs, failuresGraph, type Graph, type SizedGraph } from './graphs.js';

const labelWidth = 15;
const figureWidth = 9;
/** A narrower pane has no column for the peak. */
const peakColumnsMin = 50;
/** The heading, the time axis and the legend. */
const frameRows = 3;
/** Keeps the highest bar apart from the graph above it. */
const fullShare = 0.85;

type Mark = LoadEvent | 'election';

const signs: readonly (readonly [mark: Mark, sign: string])[] = [
  ['restart', 'R'],
  ['election', 'E'],
  ['defragmentation', 'D'],
  ['compaction', 'C'],
];

const unknownSign = severitySign('unknown').text;

interface Widths {
  readonly bars: number;
  readonly peak: number;
}

export function loadRows(evidence: ClusterEvidence, member: MemberEvidence, size: PaneSize): readonly Row[] {
  const { loadSamples = [], metrics } = member;
  const samples = omitOwnStart(loadSamples);
  const title = `Load of ${memberLabel(member)}`;
  if (evidence.isProxied === true || size.rows <= 0) {
    return [];
  }
  if (samples.length === 0) {
    const text = isMeasurable(member) ? 'measuring' : `unknown: ${findFailure(metrics) ?? ''}`;
    return [cutRow([span(`${title}  `, 'plain', true), span(text, 'dim')], size.columns)];
  }
  if (size.rows <= frameRows) {
    const { graphs, omitted } = chooseGraphs(samples, evidence.members.length > 1, 1);
    const start = [span(title, 'plain', true)];
    return [addFigures(start, [...graphs, ...omitted], samples.at(-1)?.figures, size.columns)];
  }
  const peak = size.columns < peakColumnsMin ? 0 : figureWidth;
  const widths = { peak, bars: Math.max(1, size.columns - labelWidth - peak - figureWidth - 2) };
  const columns = divideIntoColumns(samples, widths.bars);
  const visible = samples.filter(({ toMs }) => toMs > (columns[0]?.fromMs ?? 0));
  const { graphs, omitted } = chooseGraphs(visible, evidence.members.length > 1, size.rows - frameRows);
  const marks = columns.map((column) => findMarks(column, evidence));
  const hasGap = visible.some(
    ({ figures }) => !figures || graphs.some(({ read }) => read(figures) === undefined),
  );
  const latest = samples.at(-1)?.figures;
  const explainedSigns = legendRow(marks.flat(), hasGap);
  const failures = describeFailures([latest], size.columns - rowWidth(explainedSigns) - 2);
  const unnamed = omitted.filter((graph) => failures === undefined || graph !== failuresGraph);
  const legend = [
    ...explainedSigns,
    ...(failures === undefined ? [] : [span(`  ${failures}`, 'warning')]),
    ...nameBusierMember(evidence, member),
  ];
  return [
    headingRow(title, marks, widths),
    ...graphs.flatMap((graph) => graphRows(graph, columns, widths)),
    axisRow(columns, widths),
    addFigures(cutRow(legend, size.columns), unnamed, latest, size.columns),
  ];
}

function findMarks({ fromMs, toMs, samples }: TimeColumn, { history }: ClusterEvidence): readonly Mark[] {
  const isInside = (atMs: number): boolean => atMs > fromMs && atMs <= toMs;
  return [
    ...samples.flatMap((sample) => (isInside(sample.toMs) ? sample.events : [])),
    ...history.leaderChanges.filter(({ atMs }) => isInside(atMs)).map((): Mark => 'election'),
  ];
}

/** A sign whose column is taken moves to the next column, because a restart often comes with an election. */
function placeSigns(marks: readonly (readonly Mark[])[]): string {
  let line = '';
  for (const [index, all] of marks.entries()) {
    const waiting = line.slice(index);
    const added = signs.filter(([mark, sign]) => all.includes(mark) && !waiting.includes(sign));
    line = (line + added.map(([, sign]) => sign).join('')).padEnd(index + 1, '─');
  }
  return line.slice(0, marks.length);
}

function headingRow(title: string, marks: readonly (readonly Mark[])[], widths: Widths): Row {
  // Blanks set a sign apart from the line, also for a screen reader.
  const line = placeSigns(marks)
    .padStart(widths.bars, '─')
    .replaceAll(/─(?=[A-Z])|(?<=[A-Z])─/gu, ' ');
  const peak = widths.peak > 0 ? ' peak' : '';
  return [
    span(fit(title, labelWidth + widths.peak - peak.length), 'plain', true),
    span(`${peak} `, 'dim'),
    ...line
      .split(/([A-Z]+)/u)
      .map((text, index) => (index % 2 === 0 ? span(text, 'dim') : span(text, 'changed', true))),
    span(' now', 'dim'),
  ];
}

/** Ends with the time of the newest values, which a slow member delays. */
function axisRow(columns: readonly TimeColumn[], widths: Widths): Row {
  const newestMs = columns.at(-1)?.samples.at(-1)?.toMs ?? Number.NaN;
  const indent = ' '.repeat(labelWidth + widths.peak);
  return [span(`${indent} ${drawTimeAxis(columns, widths.bars)} ${clockTime(newestMs)}`, 'dim')];
}

function legendRow(marks: readonly Mark[], hasGap: boolean): Row {
  return [
    ...signs.flatMap(([mark, sign]) =>
      marks.includes(mark) ? [span(`  ${sign}`, 'changed', true), span(` ${mark}`, 'dim')] : [],
    ),
    ...(hasGap ? [span(`  ${unknownSign} unknown`, 'dim')] : []),
  ];
}

/** Fills the rest of a row with the newest values of the graphs that have no room. */
function addFigures(
  start: Row,
  graphs: readonly Graph[],
  figures: LoadFigures | undefined,
  width: number,
): Row {
  let row = start;
  for (const { label, read, format, warnsAbove = Number.POSITIVE_INFINITY } of graphs) {
    const value = figures && read(figures);
    if (value !== undefined) {
      const longer = [
        ...row,
        span(`  ${label} `, 'dim'),
        span(format(value), value > warnsAbove ? 'warning' : 'plain'),
      ];
      row = rowWidth(longer) <= width ? longer : row;
    }
  }
  return row;
}

/** Fewer requests a second may be the inspector's own requests. */
const busyRequests = 10;

/** A client uses one member at a time, so the selected member can be idle while the cluster is busy. */
function nameBusierMember({ members }: ClusterEvidence, selected: MemberEvidence): Row {
  const readRequests = ({ loadSamples }: MemberEvidence): number =>
    loadSamples?.at(-1)?.figures?.requests ?? 0;
  const [busiest = selected] = members.toSorted((one, other) => readRequests(other) - readRequests(one));
  return readRequests(busiest) > Math.max(busyRequests, 2 * readRequests(selected))
    ? [span(`  most requests: ${memberLabel(busiest)}, ${perSecond(readRequests(busiest))}`)]
    : [];
}

/** The label and the figures are on the lowest row, the newest value next to the newest bar. */
function graphRows(graph: SizedGraph, columns: readonly TimeColumn[], widths: Widths): readonly Row[] {
  const { label, height, isPart, scaleMin, warnsAbove = Number.POSITIVE_INFINITY } = graph;
  const values = columns.map((column) => measureColumn(column, graph));
  const latest = columns.at(-1)?.samples.at(-1)?.figures;
  const now = latest && graph.read(latest);
  const known = [...values, now].filter((value) => value !== undefined);
  const peak = known.length === 0 ? undefined : Math.max(...known);
  const scale = Math.max(scaleMin, peak ?? 0) / fullShare;
  const chooseTone = (value: number, usual: Tone): Tone => (value > warnsAbove ? 'warning' : usual);
  const drawFigure = (value: number | undefined, tone: Tone, align: (text: string) => string): Span =>
    value === undefined
      ? span(align('unknown'), 'dim')
      : span(align(graph.format(value)), chooseTone(value, tone));
  const drawCell = (value: number | undefined, row: number): Span =>
    value === undefined
      ? span(row === 0 ? unknownSign : ' ', 'dim')
      : span(
          drawBarCell(value / scale, row, height),
          chooseTone(value, value === 0 || isPart === true ? 'dim' : 'accent'),
        );
  return Array.from({ length: height }, (_, line) => {
    const row = height - 1 - line;
    const bars = joinSpans([
      span(` ${(row === 0 ? '·' : ' ').repeat(widths.bars - values.length)}`, 'dim'),
      ...values.map((value) => drawCell(value, row)),
    ]);
    return row > 0
      ? [span(' '.repeat(labelWidth + widths.peak)), ...bars]
      : [
          isPart === true ? span(fit(` ${label}`, labelWidth), 'dim') : span(fit(label, labelWidth)),
          drawFigure(peak, 'dim', (text) => fitRight(text, widths.peak)),
          ...bars,
          drawFigure(now, 'plain', (text) => ` ${fit(text, figureWidth)}`),
        ];
  });
}
