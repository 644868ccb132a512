import { cellWidth, fit, fitMiddle, fitRight } from '../../../base/text/cells.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { ClusterLoad } from '../../../triage/evidence/load/cluster-load.js';
import {
  explainMissingLoad,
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

/** Draws the top dialog by method or by client. The members follow if there is room for them. */
export function loadLines(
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
