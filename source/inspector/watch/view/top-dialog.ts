import { toBytes } from '../../../base/bytes/byte-string.js';
import { cellWidth, cutMiddle, fit, fitMiddle, fitRight } from '../../../base/text/cells.js';
import { byteSize, formatNumber, perSecond, sparkline } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { cutRow, span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import {
  approximateText,
  type ChangeDimension,
  isTextName,
  type RateRow,
  unnamed,
} from '../../../keyspace/watch/rates.js';
import type { ClusterLoad } from '../../../triage/evidence/load/cluster-load.js';
import {
  describeClientScope,
  explainMissingLoad,
  isLoadDimension,
  type LoadDimension,
  type LoadTable,
  listLoadRemarks,
  summarizeLoad,
  tabulateLoad,
  tabulateMembers,
} from '../../../triage/report/load-table.js';
import { goneNameRow, type ListCursor } from '../../components/list-cursor.js';
import type { PaneSize } from '../../components/pane-model.js';
import { paragraph } from '../../components/plan-rows.js';
import { type TopDialog, topCursor } from '../top.js';

const rateWidth = 11;
const sparkWidth = 20;
const sparkSeconds = 60;

const nameText = (by: ChangeDimension, name: string): string =>
  safeText(isTextName(by, name) ? name : toBytes(name));

/** Draws the last minute in a few cells. The height of each is the sum of its seconds. */
function minuteLine(history: readonly number[]): string {
  const each = sparkSeconds / sparkWidth;
  const sums = Array.from({ length: sparkWidth }, (_, index) =>
    history.slice(index * each, (index + 1) * each).reduce((sum, count) => sum + count, 0),
  );
  return sparkline(sums, sparkWidth);
}

/** Returns text such as `12 kB/s`. */
const bytesPerSecondText = (rate: number): string => `${byteSize(rate)}/s`;

function rateRow(by: ChangeDimension, row: RateRow, width: number, isSelected: boolean): Row {
  const name = nameText(by, row.name);
  return [
    span(isSelected ? '❯ ' : '  ', 'accent'),
    span(fitMiddle(name, width), by !== 'key' && row.name.startsWith('(') ? 'dim' : 'key', isSelected),
    span(fitRight(perSecond(row.eventsPerSecond), rateWidth)),
    span(fitRight(bytesPerSecondText(row.bytesPerSecond), rateWidth)),
  ];
}

/** @param watched the watched prefix. Empty if all keys are watched. */
export function topTitle({ by, seconds, sortBy, table, load, scope }: TopDialog, watched: string): Row {
  const formatSeconds = (covered: number): string =>
    covered < seconds ? `${covered} of ${seconds} s` : `${seconds} s`;
  if (isLoadDimension(by)) {
    const whose = by === 'client' && load?.members.length ? `, ${describeClientScope(load)}` : '';
    const over = formatSeconds(Math.round(load?.seconds ?? 0));
    return [span('Top', 'plain', true), span(` ─ by ${by}, over ${over}${whose}`, 'dim')];
  }
  const subject = scope === undefined ? watched : nameText(scope.by, scope.name);
  return [
    span(subject === '' ? 'Top' : `Top of ${cutMiddle(subject, 24)}`, 'plain', true),
    span(` ─ by ${by}, over ${formatSeconds(table.seconds)}, most ${sortBy} first`, 'dim'),
    span(` ─ ${perSecond(table.eventsPerSecond)} · ${bytesPerSecondText(table.bytesPerSecond)}`),
  ];
}

/** Draws as many rows as fit, with the cursor among them. */
export function topLines(dialog: TopDialog, { columns, rows }: PaneSize, gap?: string): readonly Row[] {
  const { by, table } = dialog;
  if (isLoadDimension(by)) {
    return loadLines(dialog.load, by, topCursor(dialog), { columns, rows }).map((row) =>
      cutRow(row, columns),
    );
  }
  // On a narrow screen, keys need the room of the graph.
  const graphWidth = by === 'key' && columns < 90 ? 0 : sparkWidth + 2;
  const width = Math.max(8, columns - 2 - 2 * rateWidth - graphWidth);
  const { cursor, gone } = topCursor(dialog);
  const room = Math.max(1, rows - 3);
  const top = Math.max(0, cursor - room + 1);
  const shown = table.rows.slice(top, top + room);
  const head = [
    `  ${by.toUpperCase().padEnd(width)}`,
    fitRight('EVENTS', rateWidth),
    fitRight('BYTES', rateWidth),
    graphWidth > 0 ? '  LAST MINUTE' : '',
  ].join('');
  return [
    [span(head, 'dim')],
    ...shown.map((row, index) => [
      ...rateRow(by, row, width, top + index === cursor),
      ...(graphWidth > 0 ? [span(`  ${minuteLine(row.history)}`, 'accent')] : []),
    ]),
    ...(gone === undefined ? [] : [goneNameRow(nameText(by, gone), columns)]),
    ...(table.rows.length === 0 && gap === undefined
      ? [[span(`  No watched key changed in the last ${table.seconds} s.`, 'dim')]]
      : []),
    gap === undefined ? footRow(dialog, shown.length) : [span(`  ${gap}`, 'warning')],
  ].map((row) => cutRow(row, columns));
}

/** Says how many rows are hidden, and what the table lacks. */
function footRow({ by, table }: TopDialog, shown: number): Row {
  const hidden = table.names - shown;
  const more = hidden > 0 ? `${formatNumber(hidden)} more · ` : '';
  const isUnread = by === 'writer' && table.rows.some(({ name }) => name === unnamed.unread);
  const gap = isUnread
    ? 'too many changes to look up the writer of each'
    : table.isApproximate && approximateText;
  const text = gap || 'only writes; the views by method and client also show reads';
  return [span(`  ${more}${text}`, gap ? 'warning' : 'dim')];
}

/** Draws the top dialog by method or by client. The members follow if there is room for them. */
function loadLines(
  load: ClusterLoad | undefined,
  by: LoadDimension,
  { cursor, gone }: ListCursor<string>,
  { columns, rows }: PaneSize,
): readonly Row[] {
  const wrapText = (text: string): readonly Row[] =>
    paragraph(text, columns - 2, 'warning').map((row) => [span('  '), ...row]);
  const problem = load && explainMissingLoad(load, by);
  if (load === undefined || load.seconds === 0 || problem !== undefined) {
    return problem === undefined ? [[span('  Measuring …', 'dim')]] : wrapText(problem);
  }
  const remarks = listLoadRemarks(load, by).flatMap(wrapText);
  const table = tabulateLoad(load, by);
  const room = Math.max(1, rows - 4 - remarks.length);
  const top = Math.max(0, cursor - room + 1);
  const shown = table.rows.slice(top, top + room);
  const hidden = table.rows.length - shown.length;
  const hasMembers =
    by === 'method' && load.members.length > 1 && shown.length + load.members.length + 2 <= room;
  return [
    [span(`  ${summarizeLoad(load, by)}`)],
    ...drawTable({ ...table, rows: shown }, cursor - top, columns),
    ...(gone === undefined ? [] : [goneNameRow(safeText(gone), columns)]),
    ...(hidden > 0 ? [[span(`  ${hidden} more not shown`, 'dim')]] : []),
    ...(hasMembers ? [[], ...drawTable(tabulateMembers(load), -1, columns)] : []),
    ...remarks,
  ];
}

/** The columns keep their width from one sample to the next. */
const figureWidth = 10;
const noteWidth = 23;

/** The last column of names gets the width that is left. */
function drawTable(
  { names, figures, notes = [], rows }: LoadTable,
  cursor: number,
  columns: number,
): readonly Row[] {
  const room = Math.max(16, columns - 2 - figures.length * figureWidth - notes.length * noteWidth);
  const longest = Math.max(16, ...rows.map(([name = '']) => cellWidth(name) + 2));
  const firstWidth = names.length === 1 ? room : Math.min(longest, Math.ceil(0.6 * room));
  const fitCell = (cell: string, index: number): string => {
    if (index < names.length) {
      return `${fitMiddle(cell, (index === 0 ? firstWidth : room - firstWidth) - 1)} `;
    }
    return index < names.length + figures.length ? fitRight(cell, figureWidth) : fit(`  ${cell}`, noteWidth);
  };
  return [
    [span(`  ${[...names, ...figures, ...notes].map(fitCell).join('')}`, 'dim')],
    ...rows.map((cells, row): Row => {
      const [name = '', ...rest] = cells.map(fitCell);
      return [
        span(row === cursor ? '❯ ' : '  ', 'accent'),
        span(name, 'key', row === cursor),
        span(rest.join('')),
      ];
    }),
  ];
}
