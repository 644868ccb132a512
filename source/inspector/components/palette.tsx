import type { ReactNode } from 'react';
import { cellWidth, cutEnd, fit, wrap } from '../../base/text/cells.js';
import { listWindow } from '../../base/text/list-window.js';
import type { Row } from '../../base/text/row.js';
import { span } from '../../base/text/rows.js';
import { hintsRow } from './hints.js';
import { List, type ListLine } from './list.js';
import { Modal } from './modal.js';
import { Prompt } from './prompt.js';
import { frameColumns, frameRows, type ScreenRoom } from './screen-room.js';
import { useSpelledHints } from './spelled-keys.js';

/** A command that matches the typed text. */
export interface PaletteLine {
  readonly line: string;
  readonly keys: string;
  readonly description: string;
  /** Why the command cannot run now; undefined if it can. */
  readonly reason: string | undefined;
}

export interface PaletteContent {
  readonly text: string;
  /** Undefined while ⏎ would run none of the lines. */
  readonly selected: number | undefined;
  readonly problem: string | undefined;
  /** The parts of a command's usage. They and the problem then take the place of the lines. */
  readonly usage?: readonly string[] | undefined;
  readonly lines: readonly PaletteLine[];
  /** True if ↑ puts an earlier line into the field. */
  readonly canRecall?: boolean;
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

const choosingHints = [{ key: '↓', text: 'choose' }, ...hints.slice(1)];

/** Draws how many commands are out of sight, and the keys. */
function useNoteRow({ lines, selected, canRecall }: PaletteContent, columns: number, rows: number): Row {
  const hidden = lines.length - rows;
  const more = hidden > 0 ? `${hidden} more  ` : '';
  return [
    span(more, 'dim'),
    ...hintsRow(
      useSpelledHints([
        ...(canRecall === true ? [{ key: '↑', text: 'recall' }] : []),
        ...(selected === undefined && lines.length > 0 ? choosingHints : hints),
      ]),
      columns - more.length,
    ),
  ];
}

function listLines(content: PaletteContent, rows: number): readonly ListLine[] {
  if (content.lines.length === 0) {
    return [{ row: [span('No command matches.', 'dim')] }];
  }
  const { top, end } = listWindow(0, content.selected ?? 0, content.lines.length, rows);
  return content.lines
    .slice(top, end)
    .map((line, index) => ({ row: lineRow(line), selected: top + index === content.selected }));
}

/** Breaks the usage only between its parts, so that a flag stays with its value. */
function usageLines(problem: string, usage: readonly string[], columns: number): readonly ListLine[] {
  const rows = ['Usage:'];
  for (const part of usage) {
    const longer = `${rows.at(-1)} ${part}`;
    rows.splice(-1, 1, ...(cellWidth(longer) <= columns ? [longer] : [rows.at(-1) ?? '', `  ${part}`]));
  }
  return [
    ...wrap(problem, columns).map((line) => ({ row: [span(line, 'warning')] })),
    { row: [] },
    ...rows.map((line) => ({ row: [span(line)] })),
  ];
}

const wordsOf = ({ description, reason }: PaletteLine): string =>
  reason === undefined ? description : `○ ${reason}`;

/** Draws the description of the selected command, if the list has cut it. */
function detailLines({ lines, selected }: PaletteContent, columns: number): readonly ListLine[] {
  const line = selected === undefined ? undefined : lines[selected];
  const room = columns - lineLead;
  const isCut = line !== undefined && cellWidth(wordsOf(line)) > room;
  const [first = '', ...rest] = isCut ? wrap(wordsOf(line), columns) : [];
  return [{ row: [span(first)] }, { row: [span(cutEnd(rest.join(' '), columns))] }];
}

interface PaletteProps {
  readonly content: PaletteContent;
  readonly screen: ScreenRoom;
}

/** The matching commands, the description of the selected command if there is room, and the text field. */
export function Palette({ content, screen }: PaletteProps): ReactNode {
  const { text, problem, usage } = content;
  const columns = Math.min(columnsMax, screen.columns - 2) - frameColumns;
  const rows = Math.max(2, Math.min(rowsMax, screen.rows - 4 - frameRows));
  const hasDetail = rows > rowsWithDetail && usage === undefined;
  const listRows = rows - 1 - (hasDetail ? detailRows : 0);
  return (
    <Modal
      screen={screen}
      columns={columns + frameColumns}
      rows={rows + frameRows}
      tone="accent"
      name="Command"
      title={
        problem === undefined || usage !== undefined ? [] : [span(cutEnd(problem, columns - 12), 'warning')]
      }
      note={useNoteRow(content, columns - 2, listRows)}
    >
      <List
        lines={
          usage === undefined
            ? listLines(content, listRows)
            : usageLines(problem ?? '', usage, columns).slice(0, listRows)
        }
        columns={columns}
        rows={listRows}
      />
      {hasDetail && <List lines={detailLines(content, columns)} columns={columns} rows={detailRows} />}
      <Prompt label=":" text={text} columns={columns} />
    </Modal>
  );
}
