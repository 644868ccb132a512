/** Finds the open dialog among all domains, and draws it. */

import type { Row } from '../../../base/text/row.js';
import { rowText } from '../../../base/text/rows.js';
import { dialogRoom, dialogRows, dialogTopMax } from '../../components/dialog-box.js';
import { overlayCentred } from '../../components/overlay.js';
import { type Hint, hintsOf, keyLabel } from '../../keymap/labels.js';
import type { AppState } from '../../state/app.js';
import { paneIds } from '../../state/intent.js';
import { type DialogHostId, dialogOf } from './panes.js';

/** In order of precedence: if several domains have an open dialog, the first one shows it. */
const hostIds: readonly DialogHostId[] = ['contexts', 'undelete', ...paneIds];

/** Returns the domain whose dialog is shown, or undefined. */
export function findDialogHost(state: AppState): DialogHostId | undefined {
  return hostIds.find((id) => dialogOf(state, id, dialogRoom(state.ui)) !== undefined);
}

/** Returns the title of the open dialog, and by how many lines it can be scrolled. */
export function findDialogExtent(state: AppState): {
  readonly title: string | undefined;
  readonly topMax: number;
} {
  const pane = findDialogHost(state);
  const dialog = pane === undefined ? undefined : dialogOf(state, pane, dialogRoom(state.ui));
  if (dialog === undefined) {
    return { title: undefined, topMax: 0 };
  }
  return { title: rowText(dialog.title), topMax: dialogTopMax(dialog.lines, state.ui) };
}

/** True while the dialog has lines that the operator has not scrolled to. */
export function isUnread({ ui: { dialog } }: AppState): boolean {
  return dialog.seen < dialog.topMax;
}

/** Return scrolls while there are unread lines, and its hint says so. */
function relabelReturnHint(state: AppState, hint: Hint): Hint {
  return isUnread(state) && hint.key === keyLabel('return') ? { ...hint, text: 'read on' } : hint;
}

function overlayDialog<Id extends DialogHostId>(
  state: AppState,
  id: Id,
  rows: readonly Row[],
): readonly Row[] {
  const dialog = dialogOf(state, id, dialogRoom(state.ui));
  if (dialog === undefined) {
    return rows;
  }
  const hints = hintsOf(dialog.bindings, state[id]).map((hint) => relabelReturnHint(state, hint));
  const box = dialogRows({ ...dialog, prompt: dialog.prompt, hints }, state.ui.dialog.top, state.ui);
  return overlayCentred(rows, box, state.ui.columns);
}

/** Draws the open dialog, if there is one, over the screen. */
export function overlayOpenDialog(state: AppState, rows: readonly Row[]): readonly Row[] {
  const pane = findDialogHost(state);
  return pane === undefined ? rows : overlayDialog(state, pane, rows);
}
