/** The dialogs of a repair. The command `repair` plans, checks and runs it. */

import { failedChecks, listAcceptingFlags, type MaintenancePlan } from '../../actions/plans/plan.js';
import { capitalize } from '../../base/text/sentence.js';
import { editProse } from '../../messages/message.js';
import { canRepairHost } from '../../triage/evidence/host/own-member.js';
import { replacedText } from '../state/session.js';
import { step } from '../state/step.js';
import { type ActionsDialog, createConfirmation, type WaysDialog } from './dialog.js';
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
  const choices = repairChoice?.flags ?? state.advice?.flags ?? [];
  return step({ ...state, repairChoice, dialog: { kind: 'planning', action: 'repair' } }, [
    { type: 'plan-repair', flags: [...choices, ...commandFlags.etcdscope], evidence },
  ]);
}

/** Returns the flags with which the open result says to continue, until triage has judged the journal. */
export function findContinuingFlags({ dialog, advice }: ActionsState): readonly string[] | undefined {
  const next = dialog?.kind === 'repaired' && advice?.finding.rule !== 'repair' ? dialog.outcome.next : [];
  return next.find(({ runsHere }) => runsHere === 'repair')?.commands[0]?.words.slice(1);
}

/** A plan that fails only for losses that flags accept becomes a choice, whose way has these flags. */
function offerAcceptance(state: ActionsState, { checks }: MaintenancePlan): WaysDialog | undefined {
  const failed = failedChecks(checks);
  const accepting = listAcceptingFlags(failed);
  if (failed.length === 0 || accepting.length < failed.length) {
    return undefined;
  }
  const chosen = state.repairChoice?.flags ?? state.advice?.flags ?? [];
  const way = {
    title: `Accept this loss: ${accepting.join(' ')}`,
    loss: 'The old data is kept.',
    flags: [...chosen, ...accepting],
  };
  return {
    kind: 'ways',
    reason: 'this way loses more than writes',
    advice: failed.map(({ text }) => ({ text: editProse(text, 0, capitalize), commands: [] })),
    ways: [way, ...(state.repairChoice?.list?.ways ?? [])],
    cursor: undefined,
  };
}

export function reduceRepair(state: ActionsState, event: RepairEvent): ActionsStep {
  const { dialog } = state;
  if (!isOfRepair(dialog)) {
    return step(state);
  }
  switch (event.type) {
    case 'repair-planned': {
      const list = offerAcceptance(state, event.plan);
      if (list !== undefined) {
        return step({ ...state, dialog: list });
      }
      // The command also leaves these commands out when it asks.
      return step(
        { ...state, dialog: createConfirmation({ ...event.plan, sameAs: [] }) },
        [],
        [{ type: 'repair-proposed' }],
      );
    }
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
