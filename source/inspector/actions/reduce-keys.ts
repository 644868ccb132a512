import { findStep, type MaintenancePlan } from '../../actions/plans/plan.js';
import type { RunResult } from '../../actions/plans/run.js';
import { formatRefusal } from '../keymap/refusal.js';
import type { Intent } from '../state/intent.js';
import { explainNoPlan } from '../state/session.js';
import { step } from '../state/step.js';
import { createConfirmation } from './dialog.js';
import {
  checkAnswer,
  createKeysForm,
  deletesOneRow,
  type KeysForm,
  type KeysRequest,
  keysFields,
  writesOnlyFile,
} from './keys-form.js';
import { findUndoable, undoChange } from './session-log.js';
import type { ActionsEvent, ActionsState, ActionsStep } from './state.js';

export function beginKeysAction(state: ActionsState, request: KeysRequest): ActionsStep {
  const obstacle = writesOnlyFile(request) ? undefined : explainNoPlan(state);
  if (obstacle !== undefined) {
    return step(state, [], [{ type: 'notify', tone: 'warning', text: formatRefusal(obstacle) }]);
  }
  if (state.dialog !== undefined) {
    return step(state);
  }
  const form = createKeysForm(request);
  return form.field === undefined ? sendForm(state, form) : step({ ...state, dialog: form });
}

/** Takes the typed answer, and asks the next question or starts to read. */
export function submitKeysForm(state: ActionsState, form: KeysForm): ActionsStep {
  const { field, request, text } = form;
  const problem = checkAnswer(form);
  if (field === undefined || problem !== undefined) {
    return step({ ...state, dialog: { ...form, problem } });
  }
  const answered = { ...form, answers: { ...form.answers, [field]: text }, problem: undefined };
  const fields = keysFields[request.action];
  const next = fields.includes(field) ? fields[fields.indexOf(field) + 1] : undefined;
  return next === undefined
    ? sendForm(state, answered)
    : step({ ...state, dialog: { ...answered, field: next, text: form.answers[next] ?? '' } });
}

function sendForm(state: ActionsState, form: KeysForm): ActionsStep {
  const { contextName } = state;
  return step({ ...state, dialog: { ...form, progress: 'reading' } }, [
    { type: 'plan-keys', form, contextName },
  ]);
}

/** Takes the result of the reading, unless the operator has left the dialog. */
export function reduceKeysForm(
  state: ActionsState,
  event: Extract<ActionsEvent, { type: `keys-${string}` }>,
): ActionsStep {
  const { dialog: form } = state;
  if (form?.kind !== 'keys-form' || form.progress === undefined) {
    return step(state);
  }
  switch (event.type) {
    case 'keys-progressed':
      return step({ ...state, dialog: { ...form, progress: event.text } });
    case 'keys-asked':
      return step({
        ...state,
        dialog: { ...form, field: event.field, text: event.text, note: event.note, progress: undefined },
      });
    case 'keys-planned':
      return step({ ...state, dialog: { ...createConfirmation(event.plan), request: form.request } });
    case 'keys-refused': {
      // The first question returns, so that the operator can correct each answer.
      const field = keysFields[form.request.action][0] ?? form.field;
      const text = (field && form.answers[field]) ?? '';
      const { leases, ...answers } = form.answers;
      const note = leases === undefined ? form.note : undefined;
      return step({
        ...state,
        dialog: { ...form, answers, note, field, text, progress: undefined, problem: event.problem },
      });
    }
    case 'keys-finished':
      return step({ ...state, dialog: undefined }, [], [{ type: 'notify', tone: 'ok', text: event.text }]);
  }
}

/** Tells Keys where the keys of a form are now, so that the next shortcut acts on them. */
export function reportPlacedKeys(
  {
    plan: { undoable },
    request,
  }: { readonly plan: MaintenancePlan; readonly request?: KeysRequest | undefined },
  { outcome }: RunResult,
): readonly Intent[] {
  if (request === undefined || outcome !== 'done') {
    return [];
  }
  switch (undoable?.change) {
    case 'put':
      return [{ type: 'keys-placed', key: undoable.key, isPrefix: false }];
    case 'copy':
    case 'move':
      return [{ type: 'keys-placed', key: undoable.target, isPrefix: request.isPrefix }];
    default:
      return [];
  }
}

/** Closes a result, and plans its undo. A bypass has no undo, so the deletion of one row then opens Undelete. */
export function undoResult(state: ActionsState): ActionsStep {
  const { dialog } = state;
  if (dialog?.kind !== 'ended') {
    return step(state);
  }
  const closed = { ...state, dialog: undefined };
  if (!deletesOneRow(dialog.request) || findUndoable(dialog.plan) !== undefined) {
    return undoChange(closed, state.past[0]);
  }
  const { key, isPrefix: isDirectory } = dialog.request;
  const wayBack = findStep(dialog.plan, 'change-keys')?.effect.wayBack;
  const revision = wayBack === 'none' ? undefined : wayBack?.revision;
  return step(
    closed,
    [],
    [{ type: 'undelete-wanted', key, isDirectory, revision, deletedAt: undefined, value: undefined }],
  );
}
