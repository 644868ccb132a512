import type { Row } from '../../base/text/row.js';
import { rowWidth } from '../../base/text/rows.js';
import type { Hint } from '../keymap/labels.js';
import { frameColumns, frameRows, frameRowsOf, promptRow } from './frame.js';
import { hintsRow } from './hints.js';
import type { ScreenRoom } from './screen-room.js';
import { scrollingRow } from './scrolling.js';

/** Draws a dialog as a box, with scrolling if it is longer than the screen. */

export interface DialogBox {
  readonly title: Row;
  readonly tone: 'plain' | 'warning' | 'critical';
  readonly lines: readonly Row[];
  readonly prompt: { readonly label: string; readonly text: string } | undefined;
  readonly hints: readonly Hint[];
}

/** Longer lines are hard to read. */
const columnsMax = 100;
/** The blank line and the prompt. */
const promptRows = 2;
/** The status line and the footer stay visible. */
const headAndFootRows = 2;

/** Returns the room for a dialog's lines. Its prompt and its hints have rows of their own. */
export function dialogRoom(screen: ScreenRoom): ScreenRoom {
  return {
    columns: Math.min(columnsMax, screen.columns - 2) - frameColumns,
    rows: Math.max(1, screen.rows - frameRows - promptRows - headAndFootRows),
  };
}

/** Returns the first line that is shown when a dialog is scrolled to its end; 0 if all lines fit. */
export function dialogTopMax(lines: readonly Row[], screen: ScreenRoom): number {
  return Math.max(0, lines.length - dialogRoom(screen).rows);
}

/**
 * Draws the note in the lower border: how many lines are hidden, then the hints. Without the count, a plan
 * that is cut would look complete.
 */
function noteRow(dialog: DialogBox, top: number, screen: ScreenRoom): Row {
  const { columns } = dialogRoom(screen);
  const below = dialogTopMax(dialog.lines, screen) - top;
  const scrolling = scrollingRow({ above: top, below }, 'warning');
  return [...scrolling, ...hintsRow(dialog.hints, columns - 2 - rowWidth(scrolling))];
}

/** Draws a dialog from line `top` on, as high as its content but never higher than the screen. */
export function dialogRows(dialog: DialogBox, top: number, screen: ScreenRoom): readonly Row[] {
  const room = dialogRoom(screen);
  const lines = dialog.lines.slice(top, top + room.rows);
  const prompt = dialog.prompt;
  const typed = prompt === undefined ? [] : [[], promptRow(prompt.label, prompt.text, room.columns)];
  const content = [...lines, ...typed].map((row) => ({ row }));
  return frameRowsOf({
    name: '',
    title: dialog.title,
    note: noteRow(dialog, top, screen),
    lines: content,
    prompt: undefined,
    focused: true,
    borderTone: dialog.tone === 'plain' ? 'accent' : dialog.tone,
    columns: room.columns + frameColumns,
    rows: content.length + frameRows,
  });
}
