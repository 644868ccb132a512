/** Asks before quitting while an action runs. */

import type { PlanStep } from '../../../actions/plans/plan.js';
import { kindOf } from '../../../actions/plans/step-kinds.js';
import { wrap } from '../../../base/text/cells.js';
import { span } from '../../../base/text/rows.js';
import { renderText } from '../../../messages/render.js';
import { onExamined } from '../../../messages/typed-command.js';
import { isOfRepair } from '../../actions/repair.js';
import type { ActionsState } from '../../actions/state.js';
import type { DialogContent, PaneSize } from '../../components/pane-model.js';
import type { KeyPress } from '../../keymap/binding.js';
import { keyLabel } from '../../keymap/labels.js';
import type { LeavingEvent } from '../../ui/leaving.js';
import type { AppEvent, AppState } from '../reduce.js';

const toUi = (event: LeavingEvent): AppEvent => ({ to: 'ui', event });

/** Quits. While an action runs it asks first, and quits when asked to a second time. */
export function quit({ ui, actions }: AppState): readonly AppEvent[] {
  const asks = actions.dialog?.kind === 'running' && ui.leaving === undefined;
  return [toUi({ type: asks ? 'quit-questioned' : 'quit' })];
}

/** Returns the step that is being carried out. Undefined between two steps, and when nothing runs. */
function findCurrentStep({ dialog }: ActionsState): PlanStep | undefined {
  return dialog?.kind === 'running'
    ? dialog.plan.steps[dialog.steps.findIndex(({ kind }) => kind === 'working')]
    : undefined;
}

/** Returns who continues with the current step: a member's name or `the cluster`. Undefined when nobody does. */
function findCurrentWorker(actions: ActionsState): string | undefined {
  const step = findCurrentStep(actions);
  if (step === undefined) {
    return undefined;
  }
  const { worker, member } = kindOf(step);
  return { member: member?.(step)?.name, cluster: 'the cluster', program: undefined }[worker];
}

function quitQuestion(actions: ActionsState): string {
  if (isOfRepair(actions.dialog)) {
    return 'A repair is running. If you leave, it ends after the current step, and may leave etcd stopped. The next repair continues it.';
  }
  if (findCurrentStep(actions)?.kind === 'load-test') {
    return 'A load test is running. If you leave now, it ends, and etcd removes its keys by itself within minutes.';
  }
  if (findCurrentStep(actions)?.kind === 'replace-data') {
    return 'A rescue is running. If you leave now, it ends, and the member keeps its old data, unless the swap has begun.';
  }
  const doer = findCurrentWorker(actions);
  return doer === undefined
    ? 'An action is running. If you leave now, it ends here, and the finished steps stay done.'
    : `A step is running on ${doer}. Leaving now does not stop it: ${doer} continues, and the audit log will not say how it ended.`;
}

const answers = [
  { keys: ['return'], text: 'leave after this step', events: stopAndWait },
  { keys: ['ctrl+c'], text: 'leave now', events: () => [toUi({ type: 'quit' })] },
  { keys: ['escape'], text: 'stay', events: () => [toUi({ type: 'quit-dropped' })] },
] as const;

function stopAndWait(): readonly AppEvent[] {
  return [toUi({ type: 'quit-when-over' }), { to: 'actions', event: { type: 'dialog-left' } }];
}

/**
 * Returns the events of a key press while the question is open. Only the shortcuts for the answers have an
 * effect.
 */
export function handleQuestionKey(press: KeyPress): readonly AppEvent[] {
  return answers.find(({ keys: [key] }) => key === press.name)?.events() ?? [];
}

/** A step of a repair is never abandoned, because it may be moving the data. So Ctrl-C only closes the screen. */
export const listQuitHints = ({ dialog }: ActionsState) =>
  answers.map(({ keys: [key], text }) => ({
    key: keyLabel(key),
    text: key === 'ctrl+c' && isOfRepair(dialog) ? 'wait in the shell' : text,
  }));

export function quitDialog(actions: ActionsState, { columns }: PaneSize): DialogContent {
  const lines = wrap(quitQuestion(actions), columns).map((line) => [span(line)]);
  return { title: [span('Leave while an action runs?')], tone: 'warning', lines };
}

/** Returns the question as text for a screen reader. */
export function spokenQuestion({ ui, actions }: AppState): readonly string[] {
  if (ui.leaving !== 'asked') {
    return [];
  }
  return [
    quitQuestion(actions),
    `Shortcuts: ${listQuitHints(actions)
      .map(({ key, text }) => `${key} ${text}`)
      .join(', ')}`,
  ];
}

/** Returns a message for the shell if the inspector ended during a step; undefined if no step was running. */
export function describeUnfinishedStep({ actions }: AppState): string | undefined {
  const doer = findCurrentWorker(actions);
  return doer === undefined
    ? undefined
    : `A step was running on ${doer} when etcdscope ended. It continues there, and the audit log does not say how it ended: check with ${renderText(onExamined('status'), actions.commandFlags)}`;
}
