import type { Row } from '../../base/text/row.js';
import { span } from '../../base/text/rows.js';
import { frameColumns, frameRows, frameRowsOf } from './frame.js';
import type { ScreenRoom } from './screen-room.js';
import { scrollingRow } from './scrolling.js';

/** A page of text over the screen: the help, or the notices. */
export interface ReaderPage {
  readonly name: string;
  readonly rows: readonly Row[];
  /** The greatest width with the border, in cells. */
  readonly columnsMax: number;
}

/** Returns the room for a page inside its border. */
export function readerRoom(columnsMax: number, screen: ScreenRoom): ScreenRoom {
  return {
    columns: Math.max(2, Math.min(columnsMax, screen.columns - 2) - frameColumns),
    rows: Math.max(1, screen.rows - 2 - frameRows),
  };
}

/** Returns the first line that is shown when a page is scrolled to its end. */
export function readerTopMax(page: ReaderPage, screen: ScreenRoom): number {
  return Math.max(0, page.rows.length - readerRoom(page.columnsMax, screen).rows);
}

/** Draws a page from line `top` on. */
export function readerRows(page: ReaderPage, top: number, screen: ScreenRoom): readonly Row[] {
  const room = readerRoom(page.columnsMax, screen);
  const shown = page.rows.slice(top, top + room.rows);
  const below = page.rows.length - top - shown.length;
  return frameRowsOf({
    name: page.name,
    title: [],
    note: [...scrollingRow({ above: top, below }, 'plain'), span('esc', 'accent'), span(' close', 'dim')],
    lines: shown.map((row) => ({ row })),
    prompt: undefined,
    focused: true,
    columns: room.columns + frameColumns,
    rows: shown.length + frameRows,
  });
}
