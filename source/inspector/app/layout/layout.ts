/**
 * Places the panes by one rule: the focused pane has the screen. Only Keys shares a wide screen, with a
 * preview of the selected value.
 */

import type { ScreenRoom } from '../../components/screen-room.js';
import type { PaneId } from '../../state/intent.js';
import { isPreviewVisible } from '../../ui/preview.js';
import type { UiState } from '../../ui/reduce.js';
import { listNoticeRows } from './notices.js';

/** The place of a pane with its frame, in cells from the upper left corner of the screen. */
export interface Placement extends ScreenRoom {
  readonly pane: PaneId;
  readonly left: number;
  readonly top: number;
}

/** The smallest terminal in which anything useful fits. */
export const usableMin: ScreenRoom = { columns: 40, rows: 10 };

export const isTooSmall = ({ columns, rows }: ScreenRoom): boolean =>
  columns < usableMin.columns || rows < usableMin.rows;

/** The status line and the tabs. */
const headRows = 2;
const footerRows = 1;
const halfPercent = 50;

/** Returns the visible panes from left to right, above the notices; none if the terminal is too small. */
export function placementsFor(ui: UiState): readonly Placement[] {
  if (isTooSmall(ui)) {
    return [];
  }
  const rows = ui.rows - headRows - footerRows - listNoticeRows(ui).length;
  const whole = { pane: ui.focus, left: 0, top: headRows, columns: ui.columns, rows };
  if (!isPreviewVisible(ui)) {
    return [whole];
  }
  const left = Math.floor((ui.columns * (ui.settings.split ?? halfPercent)) / 100);
  return [
    { ...whole, columns: left },
    { ...whole, pane: 'value', left, columns: ui.columns - left },
  ];
}

/** True for a cell on the line between Keys and the preview, which the mouse can drag. */
export function isOnSplit(
  ui: UiState,
  { column, row }: { readonly column: number; readonly row: number },
): boolean {
  return placementsFor(ui).some(
    ({ left, top, rows }) =>
      left > 0 && row >= top && row < top + rows && (column === left || column === left - 1),
  );
}
