import { canRun, changesCluster, failedChecks, type MaintenancePlan } from '../../../actions/plans/plan.js';
import { nameCluster } from '../../../actions/plans/plan-sections.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { CommandFlags } from '../../../messages/command-flags.js';
import { message } from '../../../messages/message.js';
import type { DialogModel, PaneSize, ViewContext } from '../../components/pane-model.js';
import { messageRows, paragraph, planRows } from '../../components/plan-rows.js';
import { allowChangesBinding, readOnlyRows } from '../../components/read-only.js';
import type { ActionsDialog } from '../dialog.js';
import { type ActionId, actionItems } from '../list.js';
import type { ActionsEvent, ActionsState } from '../state.js';
import { asksForName } from '../submit.js';
import { cancel, close, copy, createEnterBinding, reveal } from './bindings.js';
import { nextRows } from './command-rows.js';
import { loadView, memberView, reportFileView, snapshotView, targetView } from './fields.js';
import { keysFormView } from './keys-form.js';
import { recoveryView } from './recovery.js';
import { repairedView, repairingView } from './repair.js';
import { addUndoShortcut, endedView, runningView } from './run.js';

type ActionsDialogView = DialogModel<ActionsState, ActionsEvent>;

/** Returns the open dialog as rows and key bindings, or undefined. */
export function dialogView(
  state: ActionsState,
  { columns, rows }: PaneSize,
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
      return memberView(dialog, state.canGrow, columns);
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
      return recoveryView(dialog, state.commandFlags, columns);
    case 'planning':
      return planningView(nameOf(dialog.action), dialog.note);
    case 'refused':
      return refusedView(nameOf(dialog.action), dialog, state.commandFlags, columns);
    case 'outdated':
      return refusedView(dialog.title, dialog, state.commandFlags, columns);
    case 'confirm':
      return dialog.isStale === true ? planningView(dialog.plan.title) : confirmView(dialog, state, columns);
    case 'running':
      return dialog.plan.action === 'repair'
        ? repairingView(dialog, { columns, rows }, nowMs)
        : runningView(dialog, state.commandFlags, columns, nowMs);
    case 'repaired':
      return repairedView(dialog, state.commandFlags, columns);
    case 'ended':
      return endedView(dialog, state.commandFlags, columns);
  }
}

function nameOf(action: ActionId): string {
  return actionItems.find(({ id }) => id === action)?.name ?? action;
}

function planningView(
  title: string,
  note = 'Querying every member, checking what is safe now…',
): ActionsDialogView {
  return {
    title: [span(title)],
    tone: 'plain',
    lines: [[span(note)]],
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
  title: string,
  { reason, isNeedless }: Extract<ActionsDialog, { kind: 'refused' | 'outdated' }>,
  flags: CommandFlags,
  width: number,
): ActionsDialogView {
  const tone = isNeedless === true ? 'plain' : 'warning';
  return {
    title: [span(`${title}: ${isNeedless === true ? 'not needed' : 'not possible now'}`)],
    tone,
    lines: [...messageRows(reason, flags, width, tone), [], [span('Nothing was done.', 'dim')]],
    bindings: [close],
  };
}

/**
 * Draws the failed checks. They are at the top, because the list of all checks is below a plan that may be
 * longer than the screen.
 */
function obstacleRows({ checks }: MaintenancePlan, flags: CommandFlags, width: number): readonly Row[] {
  const obstacles = failedChecks(checks).map(({ text }) => message`✖ ${text}`);
  return ['This cannot be started now:', ...obstacles].flatMap((text) =>
    messageRows(text, flags, width, 'critical'),
  );
}

function listConfirmBindings(plan: MaintenancePlan, isOnlyShown: boolean, { forbidsWrites }: ActionsState) {
  const secrets = plan.preview?.isSecret === true ? [reveal] : [];
  if (canRun(plan) && !isOnlyShown) {
    const start = createEnterBinding('start', 'start the plan; a change needs the name of the cluster first');
    return [start, ...secrets, cancel];
  }
  return [
    ...(isOnlyShown && !forbidsWrites ? [allowChangesBinding<ActionsEvent>({ type: 'write-wanted' })] : []),
    ...(!canRun(plan) && (plan.next ?? []).length > 0 ? [copy] : []),
    ...secrets,
    close,
  ];
}

const repeatedKeysMax = 3;

/** The Undelete dialog has just listed the keys, so the operator need not page through them again. */
function shortenPreview(plan: MaintenancePlan): MaintenancePlan {
  const { action, preview } = plan;
  if (action !== 'undelete' || preview === undefined || preview.lines.length <= repeatedKeysMax + 1) {
    return plan;
  }
  const lines = [...preview.lines.slice(0, repeatedKeysMax), '… and the other keys that were found'];
  return { ...plan, preview: { ...preview, lines } };
}

function confirmView(
  dialog: Extract<ActionsDialog, { kind: 'confirm' }>,
  state: ActionsState,
  width: number,
): ActionsDialogView {
  const { plan, typed, isMistyped, showsSecrets } = dialog;
  const isOnlyShown = !state.isWritable && changesCluster(plan);
  const name = safeText(plan.confirmation);
  const label = isMistyped === true ? `Not started: this is not ${name}:` : `Type ${name} to confirm:`;
  return {
    title: [
      span(plan.title, 'plain', true),
      ...(isOnlyShown ? [span(' ─ plan only', 'dim')] : []),
      span(` ─ ${nameCluster(plan)}`, 'dim'),
    ],
    tone: canRun(plan) ? (asksForName(state, plan) ? 'warning' : 'plain') : 'critical',
    lines: [
      ...(isOnlyShown ? readOnlyRows(state.forbidsWrites, width) : []),
      ...(canRun(plan)
        ? []
        : [
            ...obstacleRows(plan, state.commandFlags, width),
            [],
            ...nextRows(plan, state.commandFlags, width),
          ]),
      ...planRows(shortenPreview(addUndoShortcut(dialog)), state.commandFlags, showsSecrets, width),
    ],
    ...(asksForName(state, plan) ? { prompt: { label, text: typed } } : {}),
    bindings: listConfirmBindings(plan, isOnlyShown, state),
  };
}
