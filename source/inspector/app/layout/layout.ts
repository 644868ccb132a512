import { frameColumns, frameRows } from '../../components/frame.js';
import type { ScreenRoom } from '../../components/screen-room.js';
import type { PaneId } from '../../state/intent.js';
import type { UiState } from '../../ui/reduce.js';

/** Places the panes on the screen: one at a time on small terminals, a dashboard on large ones. */

/** The place of a pane with its frame, in cells from the upper left corner of the screen. */
export interface Placement extends ScreenRoom {
  readonly pane: PaneId;
  readonly left: number;
  readonly top: number;
}

/** The smallest terminal that shows several panes at once. */
const dashboardMin: ScreenRoom = { columns: 120, rows: 40 };
/** The smallest terminal in which anything useful fits. */
export const usableMin: ScreenRoom = { columns: 40, rows: 10 };

export type Arrangement = 'too-small' | 'one-pane' | 'dashboard';

export function arrangementFor(size: ScreenRoom): Arrangement {
  if (size.columns < usableMin.columns || size.rows < usableMin.rows) {
    return 'too-small';
  }
  const roomy = size.columns >= dashboardMin.columns && size.rows >= dashboardMin.rows;
  return roomy ? 'dashboard' : 'one-pane';
}

/** Rows around the panes: the status line, the tabs if there is one pane at a time, and the footer. */
const statusRows = 1;
const tabRows = 1;
const footerRows = 1;

/**
 * Rows of the Members pane: a line per member and a few facts. The watch log makes better use of more rows.
 */
const membersRows = { min: 11, max: 14 };

interface Area {
  readonly left: number;
  readonly top: number;
  readonly columns: number;
  readonly rows: number;
}

const placePane = (pane: PaneId, area: Area): Placement => ({ pane, ...area });

function splitRows(area: Area, rowsAbove: number): readonly [Area, Area] {
  const above = { ...area, rows: rowsAbove };
  return [above, { ...area, top: area.top + rowsAbove, rows: area.rows - rowsAbove }];
}

const halfPercent = 50;

function splitColumns(area: Area, percent: number): readonly [Area, Area] {
  const columns = Math.floor((area.columns * percent) / 100);
  const right = { ...area, left: area.left + columns, columns: area.columns - columns };
  return [{ ...area, columns }, right];
}

const rowsForMembers = (area: Area): number =>
  Math.max(membersRows.min, Math.min(membersRows.max, Math.floor(area.rows * 0.3)));

function placeBrowsePanes(area: Area, split: number): readonly Placement[] {
  const [left, right] = splitColumns(area, split);
  const [keys, value] = splitRows(left, Math.ceil(left.rows / 2));
  const [watch, members] = splitRows(right, right.rows - rowsForMembers(right));
  return [
    placePane('keys', keys),
    placePane('value', value),
    placePane('watch', watch),
    placePane('members', members),
  ];
}

function placeCarePanes(area: Area, pane: 'triage' | 'actions'): readonly Placement[] {
  const [above, below] = splitRows(area, area.rows - rowsForMembers(area));
  const [members, watch] = splitColumns(below, halfPercent);
  return [placePane(pane, above), placePane('members', members), placePane('watch', watch)];
}

/** Rows of a table of objects, in percent. Value and Watch below it show what the selected object is and does. */
const objectsPercent = 55;

function placeObjectPanes(area: Area, split: number): readonly Placement[] {
  const [above, below] = splitRows(area, Math.ceil((area.rows * objectsPercent) / 100));
  const [value, watch] = splitColumns(below, split);
  return [placePane('objects', above), placePane('value', value), placePane('watch', watch)];
}

/** The room inside a pane's frame. */
export function paneRoom({ columns, rows }: ScreenRoom): ScreenRoom {
  return { columns: columns - frameColumns, rows: rows - frameRows };
}

/** Returns the visible panes; none if the terminal is too small. */
export function placementsFor(ui: UiState): readonly Placement[] {
  const arrangement = arrangementFor(ui);
  if (arrangement === 'too-small') {
    return [];
  }
  const tabs = arrangement === 'one-pane' ? tabRows : 0;
  const top = statusRows + tabs;
  const area = { left: 0, top, columns: ui.columns, rows: ui.rows - top - footerRows };
  if (arrangement === 'one-pane' || ui.zoomed) {
    return [placePane(ui.focus, area)];
  }
  const split = ui.settings.split ?? halfPercent;
  switch (ui.view) {
    case 'browse':
      return placeBrowsePanes(area, split);
    case 'care':
      return placeCarePanes(area, ui.carePane);
    case 'objects':
      return placeObjectPanes(area, split);
  }
}

/** True for a cell on the line between the dashboard's left and right panes, which the mouse can drag. */
export function isOnSplit(
  ui: UiState,
  { column, row }: { readonly column: number; readonly row: number },
): boolean {
  if (ui.view === 'care') {
    return false;
  }
  return placementsFor(ui).some(
    ({ left, top, rows }) =>
      left > 0 && row >= top && row < top + rows && (column === left || column === left - 1),
  );
}
