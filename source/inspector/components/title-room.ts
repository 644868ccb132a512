import { cellWidth } from '../../base/text/cells.js';

/** Fits titles into the upper border of a pane. */

/** Cells that a title has less than the lines below it, because of the frame's corners. */
const corners = 4;

/** Returns the room for the title after a pane's name; `columns` is the width of the pane's lines. */
export function titleRoom(name: string, columns: number): number {
  return columns - corners - cellWidth(name);
}

/** Returns the first text that fits, or the last text if none does. */
export function chooseFittingText(texts: readonly [string, ...string[]], room: number): string {
  return texts.find((text) => cellWidth(text) <= room) ?? texts.at(-1) ?? texts[0];
}
