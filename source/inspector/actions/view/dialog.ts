import { isNamedLikeMember, stateClusterName } from '../../../actions/plans/confirmation.js';
import { canRun, changesCluster, type MaintenancePlan } from '../../../actions/plans/plan.js';
import { nameCluster } from '../../../actions/plans/plan-sections.js';
import { acceptsShortConfirmation, shortConfirmation } from '../../../actions/plans/short-confirmation.js';
import { cellWidth } from '../../../base/text/cells.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { CommandFlags } from '../../../messages/command-flags.js';
import type { DialogModel, PaneSize, ViewContext } from '../../components/pane-model.js';
import { messageRows, paragraph } from '../../components/plan-rows.js';
import { allowChangesBinding, readOnlyRows } from '../../components/read-only.js';
import type { ActionsDialog } from '../dialog.js';
import { actionItems, type PlannedId } from '../list.js';
import type { ActionsEvent, ActionsState } from '../state.js';
import { asksForName } from '../submit.js';
import {
  cancel,
  close,
  copy,
  createEnterBinding,
  createPlanBinding,
  openDetails,
  reveal,
} from './bindings.js';
import { loadView, memberView, reportFileView, snapshotView, targetView } from './fields.js';
import { keysFormView } from './keys-form.js';
import { detailRows, detailsView, hasMasks, nextRows, planRows, problemRows } from './plan.js';
import { recoveryView } from './recovery.js';
import { repairedView, repairingView } from './repair.js';
import { endedView, recheckingView, runningView } from './run.js';
import { wayFieldView, waysView } from './ways.js';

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
      return planningView('Report', 'Counting keys, reading what happened in the last hour…');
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
      if (dialog.isCheckingPlan === true) {
        return recheckingView(dialog, columns);
      }
      return dialog.plan.action === 'repair'
        ? repairingView(dialog, { columns, rows }, nowMs)
        : runningView(dialog, state, columns, nowMs);
    case 'ways':
      return waysView(dialog, state.commandFlags, { columns, rows }, nowMs);
    case 'way-field':
      return wayFieldView(dialog, columns);
    case 'repaired':
      return repairedView(dialog, state.commandFlags, columns);
    case 'ended':
      return endedView(dialog, state, columns);
  }
}

function nameOf(action: PlannedId): string {
  return actionItems.find(({ id }) => id === action)?.name ?? 'Undo';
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

type Refusal = Extract<ActionsDialog, { kind: 'refused' | 'outdated' }> & { readonly command?: string };

function refusedView(
  title: string,
  { reason, isNeedless, command }: Refusal,
  flags: CommandFlags,
  width: number,
): ActionsDialogView {
  const tone = isNeedless === true ? 'plain' : 'warning';
  return {
    title: [span(`${title}: ${isNeedless === true ? 'not needed' : 'not possible now'}`)],
    tone,
    lines: [...messageRows(reason, flags, width, tone), [], [span('Nothing was done.', 'dim')]],
    bindings: command === undefined ? [close] : [createPlanBinding(command), close],
  };
}

function listConfirmBindings(
  plan: MaintenancePlan,
  isOnlyShown: boolean,
  hasDetails: boolean,
  { forbidsWrites }: ActionsState,
) {
  const isMasked = hasMasks(plan);
  const views = [...(isMasked ? [reveal] : []), ...(hasDetails ? [openDetails] : [])];
  if (canRun(plan) && !isOnlyShown) {
    const start = createEnterBinding('start', 'start the plan; a change needs its confirmation first');
    return [start, ...views, cancel];
  }
  return [
    ...(isOnlyShown && !forbidsWrites ? [allowChangesBinding<ActionsEvent>({ type: 'write-wanted' })] : []),
    ...(!canRun(plan) && (plan.next ?? []).length > 0 ? [copy] : []),
    ...views,
    close,
  ];
}

/** A cluster that is named after a member says so in the label, or above it if the name is long. */
function askConfirmation(
  { plan, isMistyped }: Extract<ActionsDialog, { kind: 'confirm' }>,
  width: number,
): { readonly label: string; readonly rows: readonly Row[] } {
  const isShort = acceptsShortConfirmation(plan);
  const name = isShort ? shortConfirmation : safeText(plan.confirmation);
  const request = `Type ${name} to confirm:`;
  if (isShort || !isNamedLikeMember(plan)) {
    return { label: isMistyped === true ? `Not started: this is not ${name}:` : request, rows: [] };
  }
  const explained = `${stateClusterName(plan)} ${request}`;
  const fits = cellWidth(`${explained} ${name}▏`) <= width;
  const label = fits ? explained : request;
  return {
    label: isMistyped === true ? `Not started: the cluster's name is ${name}:` : label,
    rows: fits ? [] : paragraph(stateClusterName(plan), width, 'accent'),
  };
}

function confirmView(
  dialog: Extract<ActionsDialog, { kind: 'confirm' }>,
  state: ActionsState,
  width: number,
): ActionsDialogView {
  const { plan } = dialog;
  const { commandFlags: flags } = state;
  const details = detailRows(dialog, flags, width);
  if (dialog.showsDetails === true) {
    return detailsView(plan.title, details);
  }
  const problems = problemRows(plan, flags, width);
  const isOnlyShown = !state.isWritable && changesCluster(plan);
  const question = asksForName(state, plan) ? askConfirmation(dialog, width) : undefined;
  return {
    title: [
      span(plan.title, 'plain', true),
      ...(isOnlyShown ? [span(' ─ plan only', 'dim')] : []),
      span(` ─ ${nameCluster(plan)}`, 'dim'),
    ],
    tone: canRun(plan) ? (asksForName(state, plan) ? 'warning' : 'plain') : 'critical',
    lines: [
      ...(isOnlyShown ? readOnlyRows(state.forbidsWrites, width) : []),
      ...(canRun(plan) ? [] : paragraph('This cannot be started now:', width, 'critical')),
      ...(problems.length === 0 ? [] : [...problems, []]),
      ...(canRun(plan) ? [] : nextRows(plan, flags, width)),
      ...planRows(dialog, flags, width),
      ...(question?.rows ?? []),
    ],
    ...(question && { prompt: { label: question.label, text: dialog.typed } }),
    bindings: listConfirmBindings(plan, isOnlyShown, details.length > 0, state),
  };
}
