import { cellWidth, fit, fitMiddle, fitRight, takeCells } from '../../../base/text/cells.js';
import type { Row, Span, Tone } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { severitySign } from '../../../base/text/severity-sign.js';
import {
  type ColumnChoice,
  cellText,
  columnGap,
  findMessageColumn,
  findStyle,
  headingOf,
  type ShownColumn,
} from '../columns.js';
import { joinName } from '../cut-names.js';
import type { ObjectRow } from '../row.js';
import type { OpenTable } from '../state.js';

const gap = span(' '.repeat(columnGap));

function joinCells(cells: readonly Span[]): Row {
  return cells.flatMap((cell, index) => (index === 0 ? [cell] : [gap, cell]));
}

/**
 * The arrow of the sorted column stands in the gap before its heading, so that it cuts no heading and moves no column.
 * A joined heading has the arrow before the sorted part: `↓NAMESPACE/NAME` or `NAMESPACE/↓NAME`.
 */
export function headingRow({ table, arrangement: { sort } }: OpenTable, layout: ColumnChoice): Row {
  const arrow = sort?.isReversed ? '↑' : '↓';
  return layout.columns.map(({ id, width }, index) => {
    const column = id === 'namespace' ? undefined : table.columns[id];
    const own = column === undefined ? 'NAMESPACE' : headingOf(column);
    const isJoined = layout.isNameJoined && index === 0;
    const isSorted = sort?.column === id;
    const text = isJoined ? `NAMESPACE/${isSorted ? arrow : ''}${own}` : own;
    const leads = isJoined ? sort?.column === 'namespace' : isSorted;
    const lead = (leads ? arrow : '').padStart(columnGap);
    return span(lead + fit(takeCells(text, width), width), leads || isSorted ? 'accent' : 'dim');
  });
}

/** A change is marked for this time, in milliseconds; its cells stand out at first. */
const markedMs = 60_000;
const loudMs = 5_000;

function changeMark(ageMs: number): Span {
  return ageMs < markedMs ? span(' •', ageMs < loudMs ? 'changed' : 'accent') : span('  ');
}

export function objectRow(open: OpenTable, layout: ColumnChoice, row: ObjectRow, nowMs: number): Row {
  const ageMs = row.changedMs === 0 ? Number.POSITIVE_INFINITY : nowMs - row.changedMs;
  const { text, tone } = severitySign((row.object && open.table.severityOf?.(row.object)) ?? 'warning');
  const sign = row.isHealthy ? span('  ') : span(`${text} `, tone);
  const cells = row.object === undefined ? row.cells : open.table.cells(row.object, nowMs);
  const current = { ...row, cells };
  const shown = layout.columns.map((column) =>
    drawCell(open, column, current, layout.isNameJoined, ageMs < loudMs),
  );
  const problem = row.problem === undefined ? [] : [gap, span(row.problem, 'warning')];
  return [
    sign,
    ...joinCells(row.problem === undefined ? shown : shown.slice(0, nameEnd(layout))),
    ...problem,
    changeMark(ageMs),
  ];
}

/** The line below an event. Undefined for other kinds. */
export function messageRow({ table }: OpenTable, { cells }: ObjectRow): Row | undefined {
  const at = findMessageColumn(table);
  return at < 0 ? undefined : [span(`    ${cellText(cells[at])}`)];
}

/** The number of columns up to the name. */
const nameEnd = ({ columns, isNameJoined }: ColumnChoice): number =>
  isNameJoined || columns[0]?.id !== 'namespace' ? 1 : 2;

function drawCell(
  { table }: OpenTable,
  { id: at, width }: ShownColumn,
  row: ObjectRow,
  isNameJoined: boolean,
  isLoud: boolean,
): Span {
  if (at === 'namespace') {
    return span(fitMiddle(safeText(row.namespace), width), 'dim');
  }
  const column = table.columns[at];
  const isName = column?.format === 'name';
  const text = cellText(row.cells[at]);
  const tone = toneOf(table, row, at, isName, isLoud);
  if (isName && isNameJoined) {
    return span(fit(joinName(safeText(row.namespace), text, width), width), tone);
  }
  if (column?.type === 'integer' || column?.type === 'number') {
    return span(fitRight(text, width), tone);
  }
  return span(fit(cellWidth(text) > width ? findStyle(column).cut(text, width) : text, width), tone);
}

function toneOf(
  table: OpenTable['table'],
  { object, isHealthy, changedCells }: ObjectRow,
  at: number,
  isName: boolean,
  isLoud: boolean,
): Tone {
  if (isLoud && changedCells.includes(at)) {
    return 'changed';
  }
  return isHealthy ? (isName ? 'key' : 'plain') : ((object && table.severityOf?.(object)) ?? 'warning');
}
