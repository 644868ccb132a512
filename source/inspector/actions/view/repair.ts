import type { PlanStep } from '../../../actions/plans/plan.js';
import { nameStep } from '../../../actions/plans/step-kinds.js';
import type { RepairOutcome } from '../../../actions/repair/screen.js';
import { cutEnd } from '../../../base/text/cells.js';
import { duration } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { dropPeriod } from '../../../base/text/sentence.js';
import { wrapCommand } from '../../../base/text/wrap-command.js';
import type { CommandFlags } from '../../../messages/command-flags.js';
import { commandText } from '../../../messages/command-text.js';
import { editProse, message } from '../../../messages/message.js';
import { startSentence } from '../../../triage/result/finding.js';
import type { DialogModel, PaneSize } from '../../components/pane-model.js';
import { labelledRows, messageRows, paragraph, stepSign } from '../../components/plan-rows.js';
import type { ActionsDialog, RunningDialog, StepProgress } from '../dialog.js';
import type { ActionsEvent, ActionsState } from '../state.js';
import { close, copy, createLeaveBinding, createPlanBinding } from './bindings.js';
import { joinBlocks } from './plan.js';

type RepairView = DialogModel<ActionsState, ActionsEvent>;

const durationWidth = 12;

function stepRow(step: PlanStep, progress: StepProgress | undefined, width: number, nowMs: number): Row {
  const name = ` ${cutEnd(nameStep(step), width - durationWidth)}  `;
  switch (progress?.kind) {
    case 'over':
      return [stepSign(progress.result), span(name), span(duration(progress.result.durationMs), 'dim')];
    case 'working': {
      const seconds = Math.max(0, Math.round((nowMs - progress.sinceMs) / 1_000));
      return [span('▸', 'accent'), span(name, 'plain', true), span(`${seconds} s`, 'dim')];
    }
    default:
      return [span(`○${name}`, 'dim')];
  }
}

/** If the steps do not fit, the first finished steps give way. */
export function repairingView(
  { plan, steps, isStopping, note }: RunningDialog,
  { columns, rows }: PaneSize,
  nowMs: number,
): RepairView {
  const done = steps.filter(({ kind }) => kind === 'over').length;
  const isChecking = done === steps.length;
  const all = [
    ...plan.steps.map((step, index) => stepRow(step, steps[index], columns, nowMs)),
    isChecking
      ? [span('▸', 'accent'), span(' Check the result', 'plain', true)]
      : [span('○ Check the result', 'dim')],
  ];
  const notes = [[], ...paragraph(startSentence(note ?? 'working …'), columns, 'dim')];
  const room = Math.max(1, rows - notes.length);
  const top = Math.max(0, Math.min(all.length - room, done - Math.floor(room / 2)));
  const phase = isChecking ? 'checking the result' : `step ${done + 1} of ${steps.length}`;
  return {
    title: [span('Repair', 'plain', true), span(` ─ ${isStopping ? 'stopping' : phase}`, 'dim')],
    tone: 'plain',
    lines: [...all.slice(top, top + room), ...notes],
    bindings: isStopping ? [] : [createLeaveBinding(isChecking ? 'stop waiting' : 'stop after this step')],
  };
}

const outcomes = {
  done: { title: 'done', tone: 'ok' },
  needless: { title: 'not needed', tone: 'ok' },
  refused: { title: 'not possible now', tone: 'warning' },
  incomplete: { title: 'another problem is left', tone: 'warning' },
  stopped: { title: 'stopped', tone: 'warning' },
  failed: { title: 'failed', tone: 'critical' },
} as const;

const inspectorWays = { repair: 'press R', triage: 'close this, and see Triage' } as const;

export function adviceRows(
  { text, commands, runsHere }: RepairOutcome['next'][number],
  flags: CommandFlags,
  width: number,
): readonly Row[] {
  const sentence = editProse(text, -1, dropPeriod);
  if (runsHere !== undefined) {
    return messageRows(message`${sentence}, ${inspectorWays[runsHere]}.`, flags, width);
  }
  return [
    ...messageRows(message`${sentence}${commands.length === 0 ? '.' : ':'}`, flags, width),
    ...commands
      .flatMap((each) => wrapCommand(commandText(each, flags), width - 2))
      .map((line) => [span(`  ${line}`)]),
  ];
}

export function repairedView(
  {
    outcome: { outcome, message: summary, next, result, copies = [] },
    steps,
  }: Extract<ActionsDialog, { kind: 'repaired' }>,
  flags: CommandFlags,
  width: number,
): RepairView {
  const { title, tone } = outcomes[outcome];
  const parts = [
    paragraph(startSentence(summary), width, tone),
    next.flatMap((advice) => adviceRows(advice, flags, width)),
    steps.map((step, index) => {
      const ended = result?.steps[index];
      return stepRow(step, ended && { kind: 'over', result: ended }, width, 0);
    }),
    [
      ...labelledRows('Your version', copies, width),
      ...labelledRows('Audit log', result === undefined ? [] : [safeText(result.auditPath)], width),
    ],
  ];
  const hasCommands = next.some(({ commands, runsHere }) => commands.length > 0 && runsHere === undefined);
  return {
    title: [span('Repair', 'plain', true), span(` ─ ${title}`, tone)],
    tone: tone === 'ok' ? 'plain' : tone,
    lines: joinBlocks(parts),
    bindings: [
      ...(tone === 'ok' ? [] : [createPlanBinding('repair')]),
      ...(hasCommands ? [copy] : []),
      { ...close, keys: ['escape', 'return'] },
    ],
  };
}
