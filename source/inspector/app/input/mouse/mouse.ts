/** Turns clicks, drags and the wheel into the events of panes. */

import { rowText } from '../../../../base/text/rows.js';
import type { PaneLine } from '../../../components/pane-model.js';
import { paneRoom } from '../../../components/screen-room.js';
import { findTabAt } from '../../../components/tabs.js';
import { findPreviewedPath, listPreviewedChildren } from '../../../keys/preview.js';
import { findTitleDirectory } from '../../../keys/view/title.js';
import { clickOverview } from '../../../overview/view/cursor.js';
import type { PaneId } from '../../../state/intent.js';
import { splitRange } from '../../../ui/settings.js';
import { isListing } from '../../../value/state.js';
import { isOnSplit, isTooSmall, type Placement, placementsFor } from '../../layout/layout.js';
import { contentOf, panes } from '../../layout/panes.js';
import { selectTabs } from '../../layout/tabs.js';
import type { AppEvent, AppState } from '../../reduce.js';
import type { Runtime } from '../../runtime.js';
import { nameCluster } from '../../screen/status-name.js';
import { selectStatus, statusRows } from '../../screen/status-rows.js';
import { numberedBindings } from '../bindings.js';
import { handleKey, isPaneCovered, isTyping, runPaneBinding } from '../keyboard.js';
import { findPendingView } from '../pending-view.js';
import type { MouseReport } from './reports.js';

type Target = Pick<Runtime, 'getState' | 'dispatch'>;

/** Lines per notch of the wheel. */
const wheelLines = 3;

const createPress = (name: string) => ({ name, text: '' });
const directionOf = (by: number): string => (by < 0 ? 'up' : 'down');

function dispatchAll(target: Target, events: readonly AppEvent[]): void {
  for (const event of events) {
    target.dispatch(event);
  }
}

function pressInPane(target: Target, pane: PaneId, name: string): void {
  dispatchAll(target, runPaneBinding(target.getState(), pane, createPress(name)));
}

function placementAt(state: AppState, { column, row }: MouseReport): Placement | undefined {
  return placementsFor(state.ui).find(
    ({ left, top, columns, rows }) =>
      column >= left && column < left + columns && row >= top && row < top + rows,
  );
}

function linesOf(state: AppState, { pane, ...size }: Placement): readonly PaneLine[] {
  return contentOf(state, pane, paneRoom(size)).lines;
}

/**
 * Moves the selection to line `wanted` with the pane's own keys, so that a pane needs no code for the mouse.
 * If an entry has several lines, only its first one is selected. A pane without a selection stays as it is.
 */
function selectLine(target: Target, placement: Placement, wanted: number): void {
  const lines = linesOf(target.getState(), placement);
  const shortcut = lines[wanted]?.shortcut;
  if (shortcut !== undefined) {
    pressInPane(target, placement.pane, shortcut);
    return;
  }
  const indexOf = new Map(lines.map(({ key }, index) => [key, index]));
  const findSelectedIndex = (): number | undefined => {
    const line = linesOf(target.getState(), placement).find((each) => each.selected === true);
    return line === undefined ? undefined : indexOf.get(line.key);
  };
  const first = findSelectedIndex();
  if (first === undefined || wanted >= lines.length || wanted === first) {
    return;
  }
  const down = wanted > first;
  let at: number = first;
  while (down ? at < wanted : at > wanted) {
    pressInPane(target, placement.pane, down ? 'down' : 'up');
    const next = findSelectedIndex();
    if (next === undefined || next === at) {
      return;
    }
    at = next;
  }
  if (down && at > wanted) {
    pressInPane(target, placement.pane, 'up');
  }
}

/** The border and the cursor come before the text of a line. */
const textStart = 2;

/** Returns the key that opens or closes a directory of Keys, if the column has its sign or the blank after it. */
function findSignKey({ row }: PaneLine, column: number): string | undefined {
  const [start = '', sign] = /^[ ✔·]*([▸▾]) /u.exec(rowText(row)) ?? [];
  if (sign === undefined || ![1, 2].includes(start.length - column)) {
    return undefined;
  }
  return sign === '▸' ? 'right' : 'left';
}

/** In the text of a value, return shows credentials, which a stray click must not do. */
const opensRows = ({ value }: AppState, pane: PaneId): boolean => pane !== 'value' || isListing(value);

/** Selects a line. A click on the selected line, or on the sign of a directory, opens it. */
function clickLine(target: Target, placement: Placement, index: number, column: number): void {
  const { pane } = placement;
  const before = target.getState();
  const line = linesOf(before, placement)[index];
  if (line?.selected === true && isTyping(before)) {
    dispatchAll(target, handleKey(before, createPress('return')));
  }
  selectLine(target, placement, index);
  const signKey = line && pane === 'keys' ? findSignKey(line, column - textStart) : undefined;
  if (signKey !== undefined) {
    pressInPane(target, pane, signKey);
  } else if (line?.selected === true && opensRows(before, pane)) {
    pressInPane(target, pane, 'return');
  }
}

function focusPane(target: Target, pane: PaneId): void {
  if (target.getState().ui.focus !== pane) {
    target.dispatch({ to: 'ui', event: { type: 'focus', pane } });
  }
}

/** True for a column of the cluster's name in the status line. */
function isOnClusterName(state: AppState, column: number): boolean {
  const text = rowText(statusRows(selectStatus(state), state.ui.columns).left);
  const name = text.indexOf(nameCluster(state));
  return name >= 0 && column >= name && column < text.indexOf('  ', name);
}

/** Returns the directory whose name is at a column in the title of Keys, or undefined. */
function directoryAt({ keys }: AppState, placement: Placement, column: number): string | undefined {
  return findTitleDirectory(keys, paneRoom(placement).columns, column - titleStart);
}

/** The width of `╭ Keys ─ `, which comes before the title. */
const titleStart = `╭ ${panes.keys.name} ─ `.length;

function goToPreviewedChild(target: Target, placement: Placement, report: MouseReport): void {
  const children = listPreviewedChildren(target.getState().keys, paneRoom(placement).rows);
  const child = children[report.row - placement.top - 1];
  if (child !== undefined) {
    const row = { path: child.directory?.path ?? child.name, isDirectory: child.directory !== undefined };
    target.dispatch({ to: 'keys', event: { type: 'row-wanted', row } });
  }
}

const tabsRow = 1;

function click(target: Target, report: MouseReport): void {
  const pending = findPendingView(target.getState());
  if (pending !== undefined) {
    target.dispatch(pending.cancel);
  }
  const state = target.getState();
  if (report.row === tabsRow) {
    const tab = findTabAt(selectTabs(state), state.ui.columns, report.column);
    dispatchAll(target, numberedBindings.find(({ keys }) => keys[0] === tab?.key)?.run(state) ?? []);
    return;
  }
  if (report.row === 0) {
    if (isOnClusterName(state, report.column)) {
      target.dispatch({ to: 'contexts', event: { type: 'clusters-wanted', name: '' } });
    }
    return;
  }
  const placement = placementAt(state, report);
  if (placement === undefined) {
    return;
  }
  if (placement.pane === 'value' && findPreviewedPath(state.keys) !== undefined) {
    goToPreviewedChild(target, placement, report);
    return;
  }
  focusPane(target, placement.pane);
  if (placement.pane === 'keys' && report.row === placement.top) {
    const path = directoryAt(state, placement, report.column - placement.left);
    if (path !== undefined) {
      target.dispatch({ to: 'keys', event: { type: 'row-wanted', row: { path, isDirectory: true } } });
    }
    return;
  }
  const line = report.row - placement.top - 1;
  if (placement.pane === 'overview') {
    for (const event of clickOverview(state.overview, report.column, report.row - placement.top)) {
      target.dispatch({ to: 'overview', event });
    }
  } else if (line >= 0 && line < paneRoom(placement).rows) {
    clickLine(target, placement, line, report.column - placement.left);
  }
}

/** A press on the line between Keys and the preview grabs that line. Any other press is a click. */
function grabSplitOrClick(target: Target, report: MouseReport): void {
  const { ui } = target.getState();
  const isHeld = isOnSplit(ui, report);
  if (isHeld !== ui.isSplitHeld) {
    target.dispatch({ to: 'ui', event: { type: 'split-held', isHeld } });
  }
  if (!isHeld) {
    click(target, report);
  }
}

function moveSplit({ ui }: AppState, column: number): AppEvent {
  const percent = Math.round(((column + 1) / ui.columns) * 100);
  const split = Math.max(splitRange.min, Math.min(splitRange.max, percent));
  return { to: 'ui', event: { type: 'settings-changed', settings: { split } } };
}

/**
 * Handles a mouse event. A click focuses a pane and selects a line of it, and a second click opens that line. The
 * wheel scrolls the pane under the pointer.
 */
export function handleMouse(target: Target, report: MouseReport): void {
  const state = target.getState();
  if (!state.ui.settings.mouse || isTooSmall(state.ui)) {
    return;
  }
  const covered = isPaneCovered(state);
  if (report.kind === 'press') {
    if (!covered) {
      grabSplitOrClick(target, report);
    }
    return;
  }
  if (report.kind === 'drag') {
    if (state.ui.isSplitHeld) {
      target.dispatch(moveSplit(state, report.column));
    }
    return;
  }
  const pane = placementAt(state, report)?.pane;
  for (let line = 0; line < wheelLines; line += 1) {
    if (covered) {
      dispatchAll(target, handleKey(target.getState(), createPress(directionOf(report.by))));
    } else if (pane !== undefined) {
      pressInPane(target, pane, directionOf(report.by));
    }
  }
}
