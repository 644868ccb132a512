import { canResume, restartAdvice } from '../../../actions/plans/interruption.js';
import { joinSizes } from '../../../actions/plans/join-sizes.js';
import type { MaintenancePlan, PlanStep } from '../../../actions/plans/plan.js';
import { sizeText } from '../../../actions/plans/plan-sections.js';
import type { RunResult } from '../../../actions/plans/run.js';
import { settleUndo } from '../../../actions/plans/settle-undo.js';
import { nameStep, stopsAtOnce } from '../../../actions/plans/step-kinds.js';
import { fit, fitRight } from '../../../base/text/cells.js';
import { progressBar } from '../../../base/text/progress-bar.js';
import { byteSize, duration } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { startSentence } from '../../../triage/result/finding.js';
import type { DialogModel } from '../../components/pane-model.js';
import {
  labelledMessages,
  labelledRows,
  paragraph,
  resultRows,
  stepSign,
} from '../../components/plan-rows.js';
import { columnWidth } from '../../components/table.js';
import type { ActionsDialog, RunningDialog, StepProgress } from '../dialog.js';
import { deletesOneRow } from '../keys-form.js';
import { classifyOutcome, findUndoable } from '../session-log.js';
import { correctCurrentKeys, type SpaceState } from '../space-state.js';
import type { ActionsEvent, ActionsState } from '../state.js';
import { close, copy, createLeaveBinding, openDetails, undoResult } from './bindings.js';
import { loadRows } from './load.js';
import { commandRows, describeUndo, detailsView, nextRows, undoCommandRows } from './plan.js';
import { spaceBarRows } from './space-bars.js';

type RunView = DialogModel<ActionsState, ActionsEvent>;

const stopAfterStep = createLeaveBinding('stop after this step', 'stop after the current step');
const stopNow = createLeaveBinding('stop', 'stop now; nothing is half done');

const barWidth = 24;

export function recheckingView({ plan, isStopping, note }: RunningDialog, width: number): RunView {
  return {
    title: [span(plan.title, 'plain', true), span(isStopping ? ' ─ stopping' : ' ─ checking again', 'dim')],
    tone: 'plain',
    lines: [
      ...paragraph(startSentence(note ?? 'checking that the plan still holds …'), width),
      [],
      [span('Nothing has been changed yet.', 'dim')],
    ],
    bindings: isStopping ? [] : [stopNow],
  };
}

export function runningView(
  { plan, steps, isStopping }: RunningDialog,
  { commandFlags: flags, space }: ActionsState,
  width: number,
  nowMs: number,
): RunView {
  const names = plan.steps.map(nameStep);
  const nameWidth = columnWidth(names, 4, 28);
  const rows = plan.steps.map((step, index) => [
    span(`${fit(names[index] ?? '', nameWidth)}  `),
    ...progressRow(step, steps[index] ?? { kind: 'waiting' }, nowMs),
  ]);
  const current = plan.steps[steps.findIndex(({ kind }) => kind === 'working')];
  const ending = describeEnding(plan, current, isStopping);
  const start = current?.kind === 'await-member' ? commandRows(plan.start ?? [], flags, width) : [];
  const waits = steps.flatMap(describeWait);
  const endsAtOnce = current === undefined || stopsAtOnce(current);
  return {
    title: [span(plan.title, 'plain', true), span(isStopping ? ' ─ stopping' : ' ─ running', 'dim')],
    tone: 'plain',
    lines: [
      ...barRows(
        plan,
        steps.flatMap((each) => (each.kind === 'over' ? [each.result] : [])),
        space,
        width,
      ),
      ...rows,
      [],
      ...waits.flatMap((text) => paragraph(text, width, 'warning')),
      ...(start.length === 0 ? paragraph(ending, width, 'dim') : start),
    ],
    bindings: isStopping ? [] : [...(start.length === 0 ? [] : [copy]), endsAtOnce ? stopNow : stopAfterStep],
  };
}

/** The dialog covers the pane, so it has the bars too. Each step reports the sizes that it has changed. */
function barRows(
  { space: estimate, evidence }: MaintenancePlan,
  results: RunResult['steps'],
  space: SpaceState,
  width: number,
): readonly Row[] {
  return estimate === undefined || evidence === undefined
    ? []
    : [...spaceBarRows(evidence, correctCurrentKeys(space), width, joinSizes(results)), []];
}

/** The reason why a step waits is shown below the steps, because it may be long. */
function describeWait(progress: StepProgress): readonly string[] {
  if (progress.kind === 'checking') {
    return progress.obstacle === undefined ? [] : [`Waiting for up to a minute: ${progress.obstacle}`];
  }
  const report = progress.kind === 'working' ? progress.report : undefined;
  return report !== undefined && 'waitsFor' in report ? [`Waiting: ${report.waitsFor}`] : [];
}

function describeEnding(plan: MaintenancePlan, current: PlanStep | undefined, isStopping: boolean): string {
  if (plan.action === 'check-perf') {
    return isStopping
      ? 'Removing the keys of the test.'
      : 'The keys are removed at the end, also when you stop.';
  }
  if (plan.action === 'snapshot') {
    return 'The file appears only after the snapshot is complete and verified.';
  }
  if (plan.action === 'rescue') {
    return 'The old data stays in its place until the new data is verified.';
  }
  if (current?.kind === 'change-keys' && !isStopping) {
    return 'Each key is changed completely or not at all. After a stop, the same action resumes.';
  }
  if (isStopping) {
    return current !== undefined && stopsAtOnce(current) ? 'Stopping.' : 'Stopping after the current step.';
  }
  return changesMembers.has(plan.action)
    ? 'Each step begins only when the cluster keeps its quorum with that change.'
    : 'Each step begins only when all members are healthy.';
}

const changesMembers: ReadonlySet<MaintenancePlan['action']> = new Set([
  'add-member',
  'move-leader',
  'promote-member',
  'remove-member',
  'replace-member',
  'update-member',
]);

/**
 * Draws the progress of a step. The server does not report any, so the bar compares the time with the
 * estimate, and is never full before the step ends.
 */
function progressRow(step: PlanStep, progress: StepProgress, nowMs: number): Row {
  switch (progress.kind) {
    case 'waiting':
      return [...progressBar(0, barWidth), span('  waiting', 'dim')];
    case 'checking':
      return progress.obstacle === undefined
        ? [...progressBar(0, barWidth), span('  checking the cluster', 'dim')]
        : [...progressBar(0, barWidth), span('  cannot begin yet', 'warning')];
    case 'working': {
      const elapsedMs = Math.max(0, nowMs - progress.sinceMs);
      const { report } = progress;
      if (report !== undefined && 'waitsFor' in report) {
        return [...progressBar(report.ratio ?? 0, barWidth), span(`  ${duration(elapsedMs)}`)];
      }
      if (report !== undefined) {
        const { doneBytes, ofBytes, inWords } = report;
        return ofBytes === 0 && inWords !== undefined
          ? [span(inWords)]
          : [
              ...progressBar(doneBytes / Math.max(1, ofBytes), barWidth),
              span(`  ${inWords ?? `${byteSize(doneBytes)} of ${byteSize(ofBytes)}`}`),
            ];
      }
      if (step.kind !== 'defragment') {
        return [span(`working, ${duration(elapsedMs)}`)];
      }
      const ratio = Math.min(0.95, elapsedMs / step.pauseMs);
      const left = step.pauseMs - elapsedMs;
      const leftText = left > 0 ? `about ${duration(left)} left` : 'longer than estimated';
      return [...progressBar(ratio, barWidth), span(`  ${fitRight(duration(elapsedMs), 9)}, ${leftText}`)];
    }
    case 'over': {
      const { message, durationMs } = progress.result;
      return [stepSign(progress.result), span(` ${message}`), span(`  ${duration(durationMs)}`, 'dim')];
    }
  }
}

const outcomes = {
  done: { title: 'done', tone: 'plain', text: 'ok' },
  stopped: { title: 'stopped', tone: 'warning', text: 'warning' },
  partial: { title: 'done in part', tone: 'warning', text: 'warning' },
  failed: { title: 'failed', tone: 'critical', text: 'critical' },
} as const;

/**
 * bbolt counts a page as free only after a later transaction has begun, so an idle member reports the old
 * size.
 */
const freedLater = 'Members count freed pages only at their next write, so the size in use may drop soon.';

/** Says what was freed, or how to continue. */
function resumeRows({ action }: MaintenancePlan, result: RunResult, width: number): readonly Row[] {
  if (result.outcome !== 'done') {
    // If no step failed, the result's own message has the advice.
    const isStepFailed = result.steps.at(-1)?.outcome === 'failed';
    return isStepFailed && result.steps.at(-1)?.keys?.isComplete !== true
      ? [...paragraph(restartAdvice, width), []]
      : [];
  }
  return action === 'reclaim' ? [...paragraph(result.message, width), []] : [];
}

export function endedView(
  dialog: Extract<ActionsDialog, { kind: 'ended' }>,
  { commandFlags: flags, space }: ActionsState,
  width: number,
): RunView {
  const { plan, result, load, request } = dialog;
  const { title, tone, text } = outcomes[classifyOutcome(result)];
  const bars = barRows(plan, result.steps, space, width);
  const sizes = bars.length > 0 ? [] : joinSizes(result.steps).map(sizeText);
  const next = result.outcome === 'done' ? nextRows(plan, flags, width) : [];
  const hasChangedKeys = result.steps.some(
    ({ write, keys }) => write?.kind === 'written' || (keys?.changed ?? 0) > 0,
  );
  const isUndoable = hasChangedKeys || (result.outcome === 'done' && Boolean(plan.undoCommands?.length));
  const settled = settleUndo(plan, result.steps);
  const details = settled === undefined ? [] : undoCommandRows(settled, flags, width);
  if (dialog.showsDetails === true) {
    return detailsView(plan.title, details);
  }
  return {
    title: [span(plan.title, 'plain', true), span(` ─ ${title}`, text)],
    tone,
    lines: [
      ...(load === undefined ? [] : [...loadRows(load, flags, width), []]),
      ...bars,
      ...resultRows(result, width),
      [],
      ...next,
      ...(canResume(plan) ? resumeRows(plan, result, width) : []),
      ...(sizes.length === 0 ? [] : labelledRows('Sizes', sizes, width)),
      ...(plan.action === 'compact' ? labelledRows('', [freedLater], width, 'dim') : []),
      ...(isUndoable ? labelledMessages('Undo', [describeUndo(dialog, 'now')], flags, width) : []),
      ...labelledRows('Audit log', [safeText(result.auditPath)], width),
    ],
    bindings: [
      ...(hasChangedKeys && (deletesOneRow(request) || findUndoable(plan)) ? [undoResult] : []),
      ...(next.length === 0 ? [] : [copy]),
      ...(details.length === 0 ? [] : [openDetails]),
      { ...close, keys: ['escape', 'return'] },
    ],
  };
}
