import { cellWidth, cutEnd, wrap } from '../../../base/text/cells.js';
import { calendarDay, clockTime } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import type { ShownLogLine } from '../logs.js';

/** The page is drawn for each key press and each new line, so a line is wrapped only once. */
const drawn = new WeakMap<ShownLogLine, { readonly columns: number; readonly rows: readonly Row[] }>();

export function logRows(line: ShownLogLine, columns: number, nowMs: number): readonly Row[] {
  const known = drawn.get(line);
  if (known?.columns === columns) {
    return known.rows;
  }
  const { source, text, atMs, isRemark } = line;
  const day = atMs === undefined || calendarDay(atMs) === calendarDay(nowMs) ? '' : `${calendarDay(atMs)} `;
  const time = atMs === undefined ? ' '.repeat('00:00:00 '.length) : `${day}${clockTime(atMs)} `;
  const name = source === '' ? '' : `${cutEnd(source, Math.floor(columns / 3))} `;
  const indent = cellWidth(time + name);
  const rows = wrap(isRemark ? `▲ ${text}` : text, columns - indent).map((part, index) => [
    ...(index === 0 ? [span(time, 'dim'), span(name, 'key')] : [span(' '.repeat(indent))]),
    span(part, isRemark ? 'warning' : 'plain'),
  ]);
  drawn.set(line, { columns, rows });
  return rows;
}
