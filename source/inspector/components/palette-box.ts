import { cellWidth, cutEnd, fit, wrap } from '../../base/text/cells.js';
import { listWindow } from '../../base/text/list-window.js';
import type { Row } from '../../base/text/row.js';
import { span } from '../../base/text/rows.js';
import { type FrameLine, frameColumns, frameRows, frameRowsOf } from './frame.js';
import { hintsRow } from './hints.js';
import type { ScreenRoom } from './screen-room.js';

/** Draws the command palette. */

/** A command that matches the typed text. */
export interface PaletteLine {
  readonly line: string;
  readonly keys: string;
  readonly description: string;
  /** Why the command cannot run now; undefined if it can. */
  readonly reason: string | undefined;
}

export interface PaletteBox {
  readonly text: string;
  readonly selected: number;
  readonly problem: string | undefined;
  readonly lines: readonly PaletteLine[];
}

const columnsMax = 100;
/** The height with the text field. It does not change while the list gets shorter. */
const rowsMax = 15;
/** Rows for the whole description of the selected command, if there is room for them. */
const detailRows = 2;
const rowsWithDetail = 8;
const nameColumns = 19;
const keysColumns = 9;
const lineLead = nameColumns + keysColumns + 4;

const hints = [
  { key: '⏎', text: 'run' },
  { key: 'tab', text: 'complete' },
  { key: 'esc', text: 'close' },
];

function lineRow(shown: PaletteLine): Row {
  const { line, keys, reason } = shown;
  const isOff = reason !== undefined;
  return [
    span(fit(line, nameColumns), isOff ? 'dim' : 'plain'),
    span(`  ${fit(keys, keysColumns)}  `, isOff ? 'dim' : 'accent'),
    span(wordsOf(shown), 'dim'),
  ];
}

const listRows = (rows: number): number => (rows < rowsWithDetail ? rows : rows - detailRows);

/** Draws how many commands are out of sight, and the keys. */
function noteRow({ lines, selected }: PaletteBox, columns: number, rows: number): Row {
  const { top, end } = listWindow(0, selected, lines.length, listRows(rows));
  const hidden = lines.length - (end - top);
  const more = hidden > 0 ? `${hidden} more  ` : '';
  return [span(more, 'dim'), ...hintsRow(hints, columns - more.length)];
}

function listLines(box: PaletteBox, rows: number): readonly FrameLine[] {
  if (box.lines.length === 0) {
    return [{ row: [span('No command matches.', 'dim')] }];
  }
  const { top, end } = listWindow(0, box.selected, box.lines.length, rows);
  return box.lines
    .slice(top, end)
    .map((line, index) => ({ row: lineRow(line), selected: top + index === box.selected }));
}

const wordsOf = ({ description, reason }: PaletteLine): string =>
  reason === undefined ? description : `○ ${reason}`;

/** Draws the description of the selected command, if the list has cut it. */
function detailLines({ lines, selected }: PaletteBox, columns: number): readonly FrameLine[] {
  const line = lines[selected];
  const room = columns - lineLead;
  const isCut = line !== undefined && cellWidth(wordsOf(line)) > room;
  const [first = '', ...rest] = isCut ? wrap(wordsOf(line), columns) : [];
  return [{ row: [span(first)] }, { row: [span(cutEnd(rest.join(' '), columns))] }];
}

/** Draws the list, and below it the description of the selected command if there is room. */
function contentLines(box: PaletteBox, columns: number, rows: number): readonly FrameLine[] {
  if (rows < rowsWithDetail) {
    return listLines(box, rows);
  }
  const list = listLines(box, listRows(rows));
  const blanks = Array.from({ length: listRows(rows) - list.length }, () => ({ row: [] }));
  return [...list, ...blanks, ...detailLines(box, columns)];
}

/** Draws the palette. All its rows have the same width. */
export function paletteRows(box: PaletteBox, screen: ScreenRoom): readonly Row[] {
  const columns = Math.max(frameColumns + 2, Math.min(columnsMax, screen.columns - 2));
  const room = Math.max(2, Math.min(rowsMax, screen.rows - 4 - frameRows));
  return frameRowsOf({
    name: 'Command',
    title: box.problem === undefined ? [] : [span(cutEnd(box.problem, columns - 16), 'warning')],
    note: noteRow(box, columns - frameColumns - 2, room - 1),
    lines: contentLines(box, columns - frameColumns, room - 1),
    prompt: { label: ':', text: box.text },
    focused: true,
    columns,
    rows: room + frameRows,
  });
}
