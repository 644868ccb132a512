/** The dialogs of a repair. The command `repair` plans, checks and runs it. */

import { canRepairHost, listRepairChoices } from '../../triage/etcd/repairable-host.js';
import { replacedText } from '../state/session.js';
import { step } from '../state/step.js';
import { type ActionsDialog, createConfirmation } from './dialog.js';
import type { ActionsState, ActionsStep, RepairEvent } from './state.js';

const otherHostText =
  'A repair works only on the etcd of this host. Start etcdscope on a member’s host, without endpoints.';

/** True while the dialog belongs to a run of the command. */
export const isOfRepair = (dialog: ActionsDialog | undefined): boolean =>
  dialog?.kind === 'planning'
    ? dialog.action === 'repair'
    : (dialog?.kind === 'confirm' || dialog?.kind === 'running') && dialog.plan.action === 'repair';

export function planRepair(state: ActionsState, repairChoice?: ActionsState['repairChoice']): ActionsStep {
  const { evidence, commandFlags } = state;
  if (evidence?.replacedBy !== undefined) {
    return step({ ...state, dialog: { kind: 'refused', action: 'repair', reason: replacedText } });
  }
  if (evidence === undefined || !canRepairHost(evidence)) {
    const reason =
      evidence === undefined ? 'The first check of the cluster has not ended yet.' : otherHostText;
    return step({ ...state, dialog: { kind: 'refused', action: 'repair', reason } });
  }
  const choices = repairChoice?.flags ?? listRepairChoices(evidence);
  return step({ ...state, repairChoice, dialog: { kind: 'planning', action: 'repair' } }, [
    { type: 'plan-repair', flags: [...choices, ...commandFlags.etcdscope], evidence },
  ]);
}

export function reduceRepair(state: ActionsState, event: RepairEvent): ActionsStep {
  const { dialog } = state;
  if (!isOfRepair(dialog)) {
    return step(state);
  }
  switch (event.type) {
    case 'repair-planned':
      // The command also leaves these commands out when it asks.
      return step(
        { ...state, dialog: createConfirmation({ ...event.plan, sameAs: [] }) },
        [],
        [{ type: 'repair-proposed' }],
      );
    case 'ways-listed':
      return step({ ...state, dialog: event.list });
    case 'repair-noted':
      return step(
        dialog?.kind === 'running' || dialog?.kind === 'planning'
          ? { ...state, dialog: { ...dialog, note: event.note } }
          : state,
      );
    case 'repair-ended': {
      const { outcome } = event;
      const steps = dialog?.kind === 'running' ? dialog.plan.steps : [];
      return step({ ...state, dialog: { kind: 'repaired', outcome, steps } }, [], [{ type: 'check-again' }]);
    }
  }
}
