import { isMemberRecovery, type MaintenancePlan, type PlanResult } from '../../actions/plans/plan.js';
import type { RunEvent, RunResult, StepEvent } from '../../actions/plans/run.js';
import type { JudgedLoad } from '../../actions/prepare/measure-load.js';
import { listRecoverySteps } from '../../actions/recovery/outline.js';
import { clampIndex } from '../../base/text/list-window.js';
import { type Discontinuity, describeDiscontinuity } from '../../etcd/client/continuity/discontinuity.js';
import { type CommandFlags, noCommandFlags } from '../../messages/command-flags.js';
import { message } from '../../messages/message.js';
import { renderText } from '../../messages/render.js';
import { comment, renderScript, type Script } from '../../messages/script.js';
import type { Intent } from '../state/intent.js';
import { replacedText, type SessionFacts } from '../state/session.js';
import { type Reduce, step } from '../state/step.js';
import { askForNewFile, beginMemberChange, chooseAction, showRecovery } from './choose.js';
import { type ActionsDialog, createConfirmation, type RunningDialog, type StepProgress } from './dialog.js';
import { checkEarlierChanges, noteHistoryCheck } from './earlier-changes.js';
import { dropForecast, measureIfDue, noteForecast, showSpace } from './forecast.js';
import { actionItems, findActionIndex, type PlannedId } from './list.js';
import { beginKeysAction, reduceKeysForm, reportPlacedKeys, undoResult } from './reduce-keys.js';
import { findContinuingFlags, isOfRepair, planRepair, reduceRepair } from './repair.js';
import { dropUndos, findSelectedChange, logRun, undoChange } from './session-log.js';
import {
  type ActionsEffect,
  type ActionsEvent,
  type ActionsState,
  type ActionsStep,
  initialActions,
} from './state.js';
import { setDialogText, submitText } from './submit.js';
import { moveAmongWays, returnToWays } from './ways.js';

export const reduceActions: Reduce<ActionsState, ActionsEvent, ActionsEffect> = (state, event) => {
  switch (event.type) {
    case 'session-started':
      return beginSession(state, event.facts);
    case 'moment-chosen':
      return step({ ...state, isPast: event.moment !== undefined });
    case 'cluster-judged':
      return checkEarlierChanges(
        (event.evidence.replacedBy === undefined ? measureIfDue : dropReplaced)({
          ...state,
          evidence: event.evidence,
          findings: event.findings,
        }),
      );
    case 'kubernetes-judged':
      return step({
        ...state,
        kubernetesFindings: event.check.kind === 'judged' ? event.check.findings : undefined,
      });
    case 'history-checked':
      return step(noteHistoryCheck(state, event));
    case 'space-shown':
      return showSpace(state, event);
    case 'space-measured':
      return noteForecast(state, event.forecast);
    case 'change-undo-wanted':
      return undoChange(state, findSelectedChange(state));
    case 'repair-advised':
      return step(noteAdvice(state, event.advice));
    case 'repair-wanted':
      return openAction(state, event.command);
    case 'repair-typed':
      return state.dialog === undefined ? planRepair(state, { flags: event.flags }) : step(state);
    case 'way-moved':
      return state.dialog?.kind === 'ways' ? moveAmongWays(state, state.dialog, event.by) : step(state);
    case 'ways-listed':
    case 'repair-planned':
    case 'repair-noted':
      return reduceRepair(state, event);
    case 'repair-ended':
      return reduceRepair(logRun(dropForecast(state), event.outcome.result), event);
    case 'cursor-moved':
      return step({
        ...state,
        cursor: clampIndex(state.cursor + event.by, actionItems.length + state.past.length),
      });
    case 'action-chosen':
      return chooseAction(state, event);
    case 'text-typed':
      return step({ ...state, dialog: setDialogText(state.dialog, event.text) });
    case 'text-entered':
      return submitText(state);
    case 'confirm-plan':
      return askConfirmation(state, event.plan);
    case 'change-keys':
      return beginKeysAction(state, event);
    case 'keys-progressed':
    case 'keys-asked':
    case 'keys-planned':
    case 'keys-refused':
    case 'keys-finished':
      return reduceKeysForm(state, event);
    case 'change-member':
      return beginMemberChange(state, event.change, event.id);
    case 'show-recovery':
      return showRecovery(state);
    case 'snapshot-wanted':
      return askForNewFile(state, 'snapshot');
    case 'undo-wanted':
      return undoResult(state);
    case 'recovery-described':
      return step({ ...state, dialog: state.dialog ?? { kind: 'recovery', guide: event.guide, copied: 0 } });
    case 'suggest-action':
      return selectAction(state, event.commands);
    case 'commands-copied':
      return copyCommands(state);
    case 'secrets-toggled':
      return step({ ...state, dialog: toggleSecrets(state.dialog) });
    case 'details-toggled':
      return step({ ...state, dialog: toggleDetails(state.dialog) });
    case 'planned':
      return showPlan(state, event.action, event.planned);
    case 'write-wanted':
      return step(state, [], [event]);
    case 'write-allowed':
      return refreshPlan({ ...state, isWritable: true });
    case 'write-revoked':
      return step({ ...state, isWritable: false });
    case 'plan-renewed':
      return showFreshPlan(state, event.planned);
    case 'run-progressed':
      return step(
        { ...state, dialog: applyProgress(state.dialog, event.event) },
        [],
        findLeaderMove(state.dialog, event.event),
      );
    case 'run-ended':
      return endRun(logRun(dropForecast(state), event.result), event.result, event.load);
    case 'report-written':
      return step({ ...state, dialog: { kind: 'report-written', texts: event.texts } });
    case 'report-failed':
      return askAnotherFile(state, event.problem);
    case 'dialog-left':
      return returnToWays(state) ?? leaveDialog(state);
    case 'hung-up':
      return state.dialog?.kind === 'running'
        ? stopRun(state, state.dialog, { isHangup: true })
        : step(state);
    case 'history-reset':
      return (event.discontinuity.kind === 'broken' ? dropPlan : dropWaitingPlan)(
        dropUndos(dropForecast(state)),
        event.discontinuity,
      );
    case 'connection-changed':
    case 'file-changed':
    case 'second-passed':
      return step(state);
  }
};

function beginSession(state: ActionsState, facts: SessionFacts): ActionsStep {
  const { contextName, writable, forbidsWrites = false, commandFlags, file, source, endpoints } = facts;
  return step({
    ...state,
    contextName,
    isWritable: writable,
    forbidsWrites,
    canGrow: facts.ownCluster?.canGrow === true,
    isFile: file !== undefined,
    commandFlags: commandFlags ?? noCommandFlags,
    connection: { source, endpoints },
  });
}

function selectAction(state: ActionsState, wanted: readonly string[]): ActionsStep {
  const indexes = wanted.map((command) =>
    actionItems.findIndex(({ commands }) => commands.includes(command)),
  );
  return step({ ...state, cursor: indexes.findLast((index) => index >= 0) ?? state.cursor });
}

const hasRemedy = (advice: ActionsState['advice']): boolean => advice !== undefined && 'steps' in advice;

function noteAdvice(state: ActionsState, advice: ActionsState['advice']): ActionsState {
  const isNew = hasRemedy(advice) && !hasRemedy(state.advice);
  return {
    ...state,
    advice,
    cursor: isNew && state.cursor === initialActions.cursor ? findActionIndex('repair') : state.cursor,
  };
}

function openAction(state: ActionsState, command: string): ActionsStep {
  const hasEnded = state.dialog?.kind === 'repaired' || state.dialog?.kind === 'outdated';
  const dialog = hasEnded ? undefined : state.dialog;
  const selected = selectAction({ ...state, dialog }, [command]).state;
  const flags = command === 'repair' ? findContinuingFlags(state) : undefined;
  return flags === undefined ? chooseAction(selected) : planRepair(selected, { flags });
}

function copyCommands(state: ActionsState): ActionsStep {
  const { dialog } = state;
  switch (dialog?.kind) {
    case 'recovery':
      return copyNextStep(state, dialog);
    case 'repaired':
      return copyNextAdvice(state, dialog);
    case 'running':
      return copyLines(state, dialog.plan.start ?? []);
    case 'confirm':
    case 'ended':
      return copyLines(state, dialog.plan.next ?? dialog.plan.start ?? []);
    default:
      return step(state);
  }
}

const copyLines = (state: ActionsState, lines: Script): ActionsStep =>
  lines.length === 0
    ? step(state)
    : step(state, [], [{ type: 'copy', text: `${renderScript(lines, state.commandFlags).join('\n')}\n` }]);

/** Copies one step at a time, because each step is for another host and waits for the previous step. */
function copyNextStep(
  state: ActionsState,
  dialog: Extract<ActionsDialog, { kind: 'recovery' }>,
): ActionsStep {
  const steps = listRecoverySteps(dialog.guide);
  const next = steps[dialog.copied % Math.max(1, steps.length)];
  return next === undefined
    ? step(state)
    : copyLines({ ...state, dialog: { ...dialog, copied: dialog.copied + 1 } }, [
        comment(message`${next.text}:`),
        ...next.lines,
      ]);
}

/** Copies one piece of advice at a time, because they are alternatives, or for different hosts. */
function copyNextAdvice(
  state: ActionsState,
  dialog: Extract<ActionsDialog, { kind: 'repaired' }>,
): ActionsStep {
  const { outcome, copied = 0 } = dialog;
  const all = outcome.next.filter(({ commands, runsHere }) => commands.length > 0 && runsHere === undefined);
  const next = all[copied % all.length];
  return next === undefined
    ? step(state)
    : copyLines({ ...state, dialog: { ...dialog, copied: copied + 1 } }, [
        comment(next.text),
        ...next.commands,
      ]);
}

/** Asks to confirm a plan of another pane. It does not replace an open dialog. */
function askConfirmation(state: ActionsState, plan: MaintenancePlan): ActionsStep {
  if (state.isFile || state.dialog !== undefined) {
    return step(state, [], [{ type: 'write-left' }]);
  }
  return step({ ...state, dialog: createConfirmation(plan) });
}

/** A read-only plan may have been open for a long time, so the operator confirms a new plan. */
function refreshPlan(state: ActionsState): ActionsStep {
  const { dialog } = state;
  if (isOfRepair(dialog) && dialog?.kind !== 'running') {
    return planRepair(state, state.repairChoice);
  }
  return dialog?.kind === 'confirm'
    ? step({ ...state, dialog: { ...dialog, isStale: true } }, [{ type: 'renew-plan', plan: dialog.plan }])
    : step(state);
}

function showFreshPlan(state: ActionsState, planned: PlanResult): ActionsStep {
  const { dialog } = state;
  if (dialog?.kind !== 'confirm' || dialog.isStale !== true) {
    return step(state);
  }
  if (planned.kind === 'plan') {
    const fresh = createConfirmation(planned.plan);
    return step({ ...state, dialog: { ...fresh, request: dialog.request } });
  }
  const { reason, kind } = planned;
  const refused = {
    kind: 'outdated',
    title: dialog.plan.title,
    reason,
    isNeedless: kind === 'needless',
  } as const;
  return step({ ...state, dialog: refused }, [], leaveDialog(state).intents);
}

function toggleSecrets(dialog: ActionsDialog | undefined): ActionsDialog | undefined {
  return dialog?.kind === 'confirm' ? { ...dialog, showsSecrets: !dialog.showsSecrets } : dialog;
}

function toggleDetails(dialog: ActionsDialog | undefined): ActionsDialog | undefined {
  return dialog?.kind === 'confirm' || dialog?.kind === 'ended'
    ? { ...dialog, showsDetails: dialog.showsDetails !== true }
    : dialog;
}

const isWrite = ({ action }: MaintenancePlan): boolean => action === 'put' || action === 'delete';

/** Shows a finished plan, unless the operator left the dialog or chose another action meanwhile. */
function showPlan(state: ActionsState, action: PlannedId, planned: PlanResult): ActionsStep {
  if (state.dialog?.kind !== 'planning' || state.dialog.action !== action) {
    return step(state);
  }
  return step({ ...state, dialog: applyPlanning(state.dialog, planned, state.commandFlags) });
}

function applyPlanning(
  { action, text }: Extract<ActionsDialog, { kind: 'planning' }>,
  planned: PlanResult,
  flags: CommandFlags,
): ActionsDialog {
  switch (planned.kind) {
    case 'plan':
      return createConfirmation(planned.plan);
    case 'needless':
      return { kind: 'refused', action, reason: planned.reason, isNeedless: true };
    case 'refused':
      return planned.needsOtherFile === true && action !== 'undo' && text !== undefined
        ? { kind: 'snapshot', action, text, problem: renderText(planned.reason, flags) }
        : { kind: 'refused', action, reason: planned.reason };
  }
}

function applyProgress(dialog: ActionsDialog | undefined, event: RunEvent): ActionsDialog | undefined {
  if (dialog?.kind !== 'running') {
    return dialog;
  }
  if (event.type === 'plan-checking') {
    return { ...dialog, isCheckingPlan: true, note: event.progress };
  }
  if (event.type === 'plan-checked') {
    return { ...dialog, isCheckingPlan: false, plan: event.plan, note: undefined };
  }
  const steps = dialog.steps.map((each, index) => (index === event.step ? progressOf(each, event) : each));
  if (event.type === 'step-started') {
    return { startedAtMs: event.atMs, ...dialog, steps };
  }
  return event.type === 'step-ended' && dialog.note !== undefined
    ? { ...dialog, steps, note: undefined }
    : { ...dialog, steps };
}

/**
 * Announces a change of leader before it happens, so that the Members pane does not take it for a sign of
 * trouble.
 */
function findLeaderMove(dialog: ActionsDialog | undefined, event: RunEvent): readonly Intent[] {
  if (dialog?.kind !== 'running' || event.type !== 'step-started') {
    return [];
  }
  const begun = dialog.plan.steps[event.step];
  return begun?.kind === 'move-leader' ? [{ type: 'leader-moved', to: begun.to.id }] : [];
}

function progressOf(before: StepProgress, event: StepEvent): StepProgress {
  switch (event.type) {
    case 'step-progressed':
      return before.kind === 'working' ? { ...before, report: event.progress } : before;
    case 'step-checking':
      return { kind: 'checking', obstacle: event.obstacle };
    case 'step-started':
      return { kind: 'working', sinceMs: event.atMs };
    case 'step-ended':
      return { kind: 'over', result: event.result };
  }
}

function endRun(state: ActionsState, result: RunResult, load: JudgedLoad | undefined): ActionsStep {
  const { dialog: before } = state;
  if (before?.kind !== 'running') {
    return step(state, [], [{ type: 'refresh-members' }]);
  }
  if (result.change !== undefined) {
    const { title, action: command } = before.plan;
    const reason = message`The state has changed since the plan was made: ${result.change}`;
    const dialog = { kind: 'outdated', title, reason, isNeedless: false, command } as const;
    return step({ ...state, dialog }, [], [{ type: 'refresh-members' }]);
  }
  if (!isWrite(before.plan)) {
    const changesKeys = before.plan.steps.some(({ kind }) => kind === 'change-keys');
    const endsMarks =
      before.request?.action === 'delete' && before.request.marks && result.outcome === 'done';
    return step(
      { ...state, dialog: { kind: 'ended', plan: before.plan, request: before.request, result, load } },
      [],
      [
        { type: 'refresh-members' },
        ...(changesKeys ? [{ type: 'write-ended', result } as const] : []),
        ...reportPlacedKeys(before, result),
        ...(endsMarks ? [{ type: 'marks-cleared' } as const] : []),
      ],
    );
  }
  // Value shows the conflicting change of its own plans. The plan for a new key comes from a form instead.
  const isConflict =
    before.request === undefined && result.steps.some(({ write }) => write?.kind === 'conflict');
  const dialog: ActionsDialog | undefined = isConflict
    ? undefined
    : { kind: 'ended', plan: before.plan, result };
  return step(
    { ...state, dialog },
    [],
    [{ type: 'write-ended', result }, ...reportPlacedKeys(before, result)],
  );
}

/** Shows why there is no report, next to the name of the file, so that the operator can type another name. */
function askAnotherFile(state: ActionsState, problem: string): ActionsStep {
  const { dialog } = state;
  return dialog?.kind === 'report-writing'
    ? step({ ...state, dialog: { kind: 'report-file', text: dialog.file, problem } })
    : step(state);
}

function leaveDialog(state: ActionsState): ActionsStep {
  const left = { ...state, dialog: undefined };
  if (isOfRepair(state.dialog) && state.dialog?.kind !== 'running') {
    return step(left, [{ type: 'stop-repair' }]);
  }
  switch (state.dialog?.kind) {
    case 'running':
      return stopRun(state, state.dialog);
    case 'keys-form':
    case 'report-writing':
      return step(left, [{ type: 'stop-reading' }]);
    case 'planning':
      return step(left, state.dialog.action === 'undo' ? [{ type: 'stop-reading' }] : []);
    case 'confirm':
      return step(left, [], isWrite(state.dialog.plan) ? [{ type: 'write-left' }] : []);
    case 'repaired':
      return step(left, [], state.dialog.steps.length > 0 ? [{ type: 'repair-closed' }] : []);
    default:
      return step(left);
  }
}

/** After a break of the history, ends whatever was planned for the earlier data, and the offer to undo it. */
function dropPlan(state: ActionsState, found: Discontinuity): ActionsStep {
  const { dialog } = state;
  switch (dialog?.kind) {
    case 'running': {
      const running = { ...dialog, request: undefined };
      return isMemberRecovery(dialog.plan)
        ? step(state)
        : stopRun({ ...state, dialog: running }, running, { found });
    }
    case 'ended':
      return isMemberRecovery(dialog.plan) ? step(state) : leaveDialog(state);
    // The operator may be following the guide, whose restore is this break.
    case 'recovery':
    case 'repaired':
    case 'report-writing':
    case 'report-written':
      return step(state);
    default:
      return leaveDialog(state);
  }
}

/** An unknown history may belong to a twin. A plan whose first step has begun makes its own checks. */
function dropWaitingPlan(state: ActionsState, found: Discontinuity): ActionsStep {
  const { dialog } = state;
  switch (dialog?.kind) {
    case 'running':
      return dialog.steps.some(({ kind }) => kind === 'working' || kind === 'over')
        ? step(state)
        : dropPlan(state, found);
    case 'keys-form':
    case 'confirm':
      return showOutdated(
        state,
        `etcdscope has reconnected, and ${describeDiscontinuity(found)}. Check the data, and choose the action again.`,
      );
    default:
      return step(state);
  }
}

function showOutdated(state: ActionsState, reason: string): ActionsStep {
  const title = state.dialog?.kind === 'confirm' ? state.dialog.plan.title : 'Action on keys';
  const { effects, intents } = leaveDialog(state);
  return step({ ...state, dialog: { kind: 'outdated', title, reason, isNeedless: false } }, effects, intents);
}

/** Ends the plans and the advice for a cluster that another cluster has replaced. No running step can reach that cluster. */
function dropReplaced(state: ActionsState): ActionsStep {
  switch (state.dialog?.kind) {
    case 'keys-form':
    case 'confirm':
      return showOutdated(state, replacedText);
    case 'planning':
    case 'ways':
    case 'way-field':
    case 'recovery':
      return leaveDialog(state);
    default:
      return step(state);
  }
}

function stopRun(
  state: ActionsState,
  dialog: RunningDialog,
  cause?: { readonly found: Discontinuity } | { readonly isHangup: true },
): ActionsStep {
  if (dialog.isStopping) {
    return step(state);
  }
  return step({ ...state, dialog: { ...dialog, isStopping: true } }, [
    isOfRepair(dialog) ? { type: 'stop-repair', ...cause } : { type: 'stop-run', ...cause },
  ]);
}
