import { cellWidth, cutEnd, takeLastCells } from '../../base/text/cells.js';
import type { Row, Span, Tone } from '../../base/text/row.js';
import { cutRow, fitRow, rowWidth, span } from '../../base/text/rows.js';

export interface FrameLine {
  readonly row: Row;
  readonly selected?: boolean;
}

/** A box. Its upper border has the name and the title, its lower border counts, hints or what is hidden. */
export interface Frame {
  readonly name: string;
  readonly title: Row;
  readonly note: Row;
  readonly lines: readonly FrameLine[];
  readonly prompt: { readonly label: string; readonly text: string } | undefined;
  readonly focused: boolean;
  /** The size with the border, in cells; at least 6 × 2. */
  readonly columns: number;
  readonly rows: number;
  readonly borderTone?: Tone;
}

/**
 * Cells that the frame takes from the room of its content: a border and a blank on the left and right, a
 * border above and below.
 */
export const frameColumns = 4;
export const frameRows = 2;

const horizontalLine = (width: number): string => '─'.repeat(Math.max(0, width));

function topBorder(frame: Frame, tone: Tone): Row {
  const name = frame.name === '' ? [] : [span(frame.name, frame.focused ? tone : 'plain', true)];
  const join = name.length > 0 && frame.title.length > 0 ? [span(' ─ ', tone)] : [];
  const title = [...name, ...join, ...frame.title];
  const shown = cutRow(title, frame.columns - 5);
  const filled = horizontalLine(frame.columns - 4 - rowWidth(shown));
  return [span('╭ ', tone), ...shown, span(` ${filled}╮`, tone)];
}

function bottomBorder(frame: Frame, tone: Tone): Row {
  if (frame.note.length === 0) {
    return [span(`╰${horizontalLine(frame.columns - 2)}╯`, tone)];
  }
  const note = cutRow(frame.note, frame.columns - 6);
  const filled = horizontalLine(frame.columns - 5 - rowWidth(note));
  return [span(`╰${filled} `, tone), ...note, span(' ─╯', tone)];
}

/**
 * Inverts a span of the selected row. A span that is inverted already, such as a match, is turned back, so
 * that it still stands out.
 */
const invertSpan = (part: Span): Span => ({ ...part, tone: 'plain', inverse: part.inverse !== true });

/**
 * Draws a row of the content. A sign marks the selected row, and in the focused pane its colours are
 * inverted, too.
 */
function bodyRow(frame: Frame, line: FrameLine, tone: Tone): Row {
  const row = fitRow(line.row, frame.columns - frameColumns);
  if (!line.selected) {
    return [span('│ ', tone), ...row, span(' │', tone)];
  }
  const mark = span('❯', frame.focused ? 'accent' : 'dim');
  return [span('│', tone), mark, ...(frame.focused ? row.map(invertSpan) : row), span(' │', tone)];
}

/**
 * Draws a text field. If the text is too long, its end stays visible, where the typing happens. The text gets
 * half the width before the label does.
 */
export function promptRow(label: string, text: string, width: number): Row {
  const textWidth = Math.min(cellWidth(text), Math.floor(width / 2));
  const shownLabel = cutEnd(label, width - textWidth - 2);
  const room = Math.max(1, width - cellWidth(shownLabel) - 2);
  const shown = cellWidth(text) <= room ? text : `…${takeLastCells(text, room - 1)}`;
  return [span(`${shownLabel} `, 'accent'), span(shown), span('▏', 'accent')];
}

const emptyLine: FrameLine = { row: [] };

/** Draws the frame: exactly `rows` rows of exactly `columns` cells. */
export function frameRowsOf(frame: Frame): readonly Row[] {
  const tone: Tone = frame.borderTone ?? (frame.focused ? 'accent' : 'dim');
  const room = frame.rows - frameRows;
  const lines = Array.from({ length: room }, (_, index) => frame.lines[index] ?? emptyLine);
  if (frame.prompt !== undefined && room > 0) {
    lines[room - 1] = { row: promptRow(frame.prompt.label, frame.prompt.text, frame.columns - frameColumns) };
  }
  return [
    topBorder(frame, tone),
    ...lines.map((line) => bodyRow(frame, line, tone)),
    bottomBorder(frame, tone),
  ];
}
