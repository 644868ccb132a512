import { canRun, failedChecks, type MaintenancePlan } from '../../../actions/plans/plan.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { CommandFlags } from '../../../triage/typed-command.js';
import type { DialogModel, PaneSize, ViewContext } from '../../components/pane-model.js';
import { paragraph, planRows, previewRows } from '../../components/plan-rows.js';
import type { Binding } from '../../keymap/binding.js';
import type { ActionsDialog } from '../dialog.js';
import { type ActionId, actionItems } from '../list.js';
import type { ActionsEvent, ActionsState } from '../state.js';
import { cancel, close, copy, createEnterBinding } from './bindings.js';
import { nextRows } from './command-rows.js';
import { loadView, memberView, reportFileView, snapshotView, targetView } from './fields.js';
import { keysFormView } from './keys-form.js';
import { recoveryView } from './recovery.js';
import { endedView, runningView } from './run.js';

type ActionsDialogView = DialogModel<ActionsState, ActionsEvent>;

/** Returns the open dialog as rows and key bindings, or undefined. */
export function dialogView(
  state: ActionsState,
  { columns }: PaneSize,
  { nowMs }: ViewContext,
): ActionsDialogView | undefined {
  const { dialog } = state;
  switch (dialog?.kind) {
    case undefined:
      return undefined;
    case 'target':
      return targetView(dialog, state, columns);
    case 'snapshot':
      return snapshotView(dialog, columns);
    case 'member':
      return memberView(dialog, columns);
    case 'load':
      return loadView(dialog, columns);
    case 'keys-form':
      return keysFormView(dialog, columns);
    case 'report-file':
      return reportFileView(dialog, columns);
    case 'report-writing':
      return {
        title: [span('Report')],
        tone: 'plain',
        lines: [[span('Counting keys, reading what happened in the last hour…')]],
        bindings: [cancel],
      };
    case 'report-written':
      return reportWrittenView(dialog.texts, columns);
    case 'recovery':
      return recoveryView(dialog, columns);
    case 'planning':
      return planningView(dialog.action);
    case 'refused':
      return refusedView(dialog, columns);
    case 'confirm':
      return confirmView(dialog, state.commandFlags, columns);
    case 'running':
      return runningView(dialog, columns, nowMs);
    case 'ended':
      return endedView(dialog, columns);
  }
}

/** Only a hint, too: the text field takes every key. */
const reveal: Binding<ActionsState, ActionsEvent> = {
  keys: ['tab'],
  action: 'actions.reveal',
  description: 'show or hide the changes of a secret',
  hint: 'show secret',
  run: () => [{ type: 'secrets-toggled' }],
};

function nameOf(action: ActionId): string {
  return actionItems.find(({ id }) => id === action)?.name ?? action;
}

function planningView(action: ActionId): ActionsDialogView {
  return {
    title: [span(nameOf(action))],
    tone: 'plain',
    lines: [[span('Querying every member, checking what is safe now…')]],
    bindings: [cancel],
  };
}

function reportWrittenView(texts: readonly string[], width: number): ActionsDialogView {
  return {
    title: [span('Report'), span(' ─ written', 'ok')],
    tone: 'plain',
    lines: texts.flatMap((text) => paragraph(text, width)),
    bindings: [{ ...close, keys: ['escape', 'return'] }],
  };
}

function refusedView(
  { action, reason, isNeedless }: Extract<ActionsDialog, { kind: 'refused' }>,
  width: number,
): ActionsDialogView {
  const tone = isNeedless === true ? 'plain' : 'warning';
  return {
    title: [span(`${nameOf(action)}: ${isNeedless === true ? 'not needed' : 'not possible now'}`)],
    tone,
    lines: [...paragraph(reason, width, tone), [], [span('Nothing was done.', 'dim')]],
    bindings: [close],
  };
}

/**
 * Draws the failed checks. They stand at the top, because the list of all checks is below a plan that may be
 * longer than the screen.
 */
function obstacleRows({ checks }: MaintenancePlan, width: number): readonly Row[] {
  const obstacles = failedChecks(checks).map(({ text }) => `✖ ${text}`);
  return ['This cannot be started now:', ...obstacles].flatMap((text) => paragraph(text, width, 'critical'));
}

function confirmView(
  { plan, typed, isMistyped, showsSecrets }: Extract<ActionsDialog, { kind: 'confirm' }>,
  flags: CommandFlags,
  width: number,
): ActionsDialogView {
  const may = canRun(plan);
  const name = safeText(plan.confirmation);
  const label = isMistyped === true ? `Not started: this is not ${name}:` : `Type ${name} to confirm:`;
  const refusal = may ? [] : [...obstacleRows(plan, width), [], ...nextRows(plan, width)];
  return {
    title: [span(plan.title, 'plain', true)],
    tone: may ? 'warning' : 'critical',
    lines: [...refusal, ...planRows(plan, flags, width), ...previewRows(plan.preview, showsSecrets, width)],
    ...(may ? { prompt: { label, text: typed } } : {}),
    bindings: may
      ? [
          createEnterBinding('start', 'start, once the whole name is typed'),
          ...(plan.preview?.isSecret === true ? [reveal] : []),
          cancel,
        ]
      : [...((plan.next ?? []).length > 0 ? [copy] : []), close],
  };
}
