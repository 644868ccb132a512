import type { MaintenancePlan } from '../../../actions/plans/plan.js';
import { cacheLast } from '../../../base/cache-last.js';
import { rowText } from '../../../base/text/rows.js';
import { dialogRoom, dialogTopMax } from '../../components/dialog.js';
import { paneIds } from '../../state/intent.js';
import type { DialogScroll } from '../../ui/reduce.js';
import type { AppState } from '../reduce.js';
import { type DialogHostId, dialogOf } from './panes.js';

/** In order of precedence: if several domains have an open dialog, the first one shows it. */
const hostIds: readonly DialogHostId[] = ['contexts', 'undelete', ...paneIds, 'access', 'time'];

/** Returns the domain whose dialog is shown, or undefined. */
export const findDialogHost = cacheLast((state: AppState): DialogHostId | undefined => {
  const room = dialogRoom(state.ui);
  return hostIds.find((id) => dialogOf(state, id, room) !== undefined);
});

/** Returns the title of the open dialog, and by how many lines it can be scrolled. */
export function findDialogExtent(state: AppState): Pick<DialogScroll, 'title' | 'topMax'> {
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

/** Returns the plan that waits for its confirmation, unless another dialog or its details cover it. */
export function findOpenPlan(state: AppState): MaintenancePlan | undefined {
  const { dialog } = state.actions;
  const isOpen = dialog?.kind === 'confirm' && dialog.isStale !== true && dialog.showsDetails !== true;
  return isOpen && findDialogHost(state) === 'actions' ? dialog.plan : undefined;
}
