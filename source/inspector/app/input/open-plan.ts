import type { MaintenancePlan } from '../../../actions/plans/plan.js';
import { findDialogHost } from '../layout/dialogs.js';
import type { AppState } from '../reduce.js';

/** Returns the plan that waits for its confirmation, unless another dialog or its details cover it. */
export function findOpenPlan(state: AppState): MaintenancePlan | undefined {
  const { dialog } = state.actions;
  const isOpen = dialog?.kind === 'confirm' && dialog.isStale !== true && dialog.showsDetails !== true;
  return isOpen && findDialogHost(state) === 'actions' ? dialog.plan : undefined;
}
