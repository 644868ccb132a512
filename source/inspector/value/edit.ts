// Reducer for changes to the shown key: edit, delete, undo, and conflicts with other writers.

import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { hasMarks } from '../../actions/edit/merge.js';
import { type Change, findRefusal, type Refusal } from '../../actions/edit/refusal.js';
import type { WriteRequest } from '../../actions/edit/write-plan.js';
import { fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import type { StoredValue, ValueContent } from '../../keyspace/values/content.js';
import { storedBytesOf } from '../../kubernetes/codec/decryption-record.js';
import { renderForCaller } from '../../messages/caller.js';
import type { ShortcutRefusal } from '../keymap/binding.js';
import { advise, formatRefusal, isRefusal } from '../keymap/refusal.js';
import { writesForbiddenText } from '../state/session.js';
import { step } from '../state/step.js';
import {
  type Conflict,
  type Draft,
  type EditEvent,
  type Edited,
  type EditorStart,
  type EditStage,
  lostRevision,
  type UndoTarget,
} from './edit-state.js';
import { isMasked, type ValueState, type ValueStep } from './state.js';

/** Changes work on the bytes that etcd has. The plaintext of an encrypted value is only shown. */
const withStoredBytes = (shown: StoredValue): StoredValue => ({
  ...shown,
  value: storedBytesOf(shown.value),
});

/**
 * The value that a change starts from. Undefined while it is not known; `stored` is undefined if there is no
 * key.
 */
function findEditBase(live: ValueContent): { readonly stored: StoredValue | undefined } | undefined {
  switch (live.kind) {
    case 'present':
      return { stored: withStoredBytes(live.stored) };
    case 'absent':
    case 'deleted':
      return { stored: undefined };
    case 'reading':
    case 'preparing':
    case 'failed':
      return undefined;
  }
}

/** Why nothing can be changed now; undefined if it can. */
export function explainNoChange(state: ValueState): ShortcutRefusal | undefined {
  if (state.key === undefined) {
    return 'No key is selected.';
  }
  if (state.edit.isFile) {
    return 'A file cannot be changed.';
  }
  if (state.moment !== undefined) {
    return ['A past revision is shown.', advise('escape', 'to return to now first')];
  }
  return findEditBase(state.live.content) === undefined ? 'The current value has not been read.' : undefined;
}

/** Why the value cannot be edited now. */
export function explainNoEdit(state: ValueState): ShortcutRefusal | undefined {
  const general = explainNoChange(state);
  if (general !== undefined) {
    return general;
  }
  // The plan comes only after the editor, so the operator's text would be lost.
  if (state.edit.forbidsWrites) {
    return writesForbiddenText;
  }
  if (state.past !== undefined) {
    return ['A past value cannot be edited.', advise('escape', 'for the current one')];
  }
  return isMasked(state) ? ['The value is masked.', advise('x', 'to show it, then edit it')] : undefined;
}

export function explainNoDelete(state: ValueState): ShortcutRefusal | undefined {
  const general = explainNoChange(state);
  if (general !== undefined) {
    return general;
  }
  if (state.past !== undefined) {
    return ['A past value cannot be deleted.', advise('escape', 'for the current one')];
  }
  return state.live.content.kind === 'present' ? undefined : 'The key does not exist.';
}

/** The value that `u` restores, or the reason why it cannot. */
function findUndoTarget(state: ValueState): UndoTarget | ShortcutRefusal {
  const general = explainNoChange(state);
  if (general !== undefined) {
    return general;
  }
  const { past, live } = state;
  if (past !== undefined) {
    return past.content.kind === 'present'
      ? { kind: 'value', stored: withStoredBytes(past.content.stored) }
      : ['The key did not exist at this revision.', advise('h', 'for an older one')];
  }
  const { content } = live;
  if (content.kind === 'present') {
    return { kind: 'revision', revision: content.stored.modRevision - 1 };
  }
  return content.kind === 'deleted'
    ? { kind: 'revision', revision: content.revision - 1 }
    : ['No change to undo is known.', advise('h', 'to look for older revisions')];
}

export function explainNoUndo(state: ValueState): ShortcutRefusal | undefined {
  const target = findUndoTarget(state);
  return isRefusal(target) ? target : undefined;
}

const showWarning = (state: ValueState, reason: ShortcutRefusal): ValueStep =>
  step(state, [], [{ type: 'notify', tone: 'warning', text: formatRefusal(reason) }]);

const setStage = (state: ValueState, stage: EditStage | undefined): ValueState => ({
  ...state,
  edit: { ...state.edit, stage },
});

function refuseChange(state: ValueState, change: Change, refusal: Refusal): ValueStep {
  return step(setStage(state, { kind: 'refused', change, refusal, draft: undefined }));
}

function openEditor(state: ValueState, start: EditorStart): ValueStep {
  // If the other writer deleted the key, the text keeps the format of the value that was edited.
  const base = start.base ?? start.conflict?.draft.base ?? new Uint8Array();
  return step(setStage(state, { kind: 'editor', start }), [
    {
      type: 'open-editor',
      key: start.key,
      text: start.text,
      base,
      givenRepeats: start.conflict?.merged?.givenRepeats,
    },
  ]);
}

/** Continues an earlier, unfinished edit, if the value has not changed since, or a break has interrupted it. */
function resumeKeptEdit({ edit: { stage } }: ValueState, start: EditorStart): EditorStart {
  if (stage?.kind !== 'kept') {
    return start;
  }
  const { request, base } = stage.draft;
  const { expected = 0, formerLease } = request;
  const isSame =
    request.change === 'edit' &&
    [start.revision, lostRevision].includes(expected) &&
    Buffer.compare(request.key, toBytes(start.key)) === 0;
  return isSame
    ? { ...start, base, revision: expected, formerLease, text: request.value ?? start.text }
    : start;
}

function startEdit(state: ValueState, bypasses: boolean): ValueStep {
  const reason = explainNoEdit(state);
  const editBase = findEditBase(state.live.content);
  if (reason !== undefined || state.key === undefined || editBase === undefined) {
    return showWarning(state, reason ?? '');
  }
  const { stored } = editBase;
  const refusal = findRefusal('edit', { key: toBytes(state.key), value: stored?.value }, bypasses);
  if (refusal !== undefined) {
    return refuseChange(state, 'edit', refusal);
  }
  if (!state.edit.isWritable) {
    return step(state, [], [{ type: 'write-wanted', edit: { bypasses } }]);
  }
  const base = stored?.value;
  const revision = stored?.modRevision ?? 0;
  const fresh = {
    key: state.key,
    base,
    revision,
    formerLease: stored?.lease,
    bypasses,
    text: base ?? new Uint8Array(),
    conflict: undefined,
  };
  return openEditor(state, resumeKeptEdit(state, fresh));
}

function planWrite(state: ValueState, draft: Draft): ValueStep {
  return step(setStage(state, { kind: 'planning', draft }), [
    { type: 'plan-write', request: draft.request, contextName: state.edit.contextName },
  ]);
}

function startDelete(state: ValueState, bypasses: boolean): ValueStep {
  const reason = explainNoDelete(state);
  const { key } = state;
  const { content } = state.live;
  if (reason !== undefined || key === undefined || content.kind !== 'present') {
    return showWarning(state, reason ?? '');
  }
  const stored = withStoredBytes(content.stored);
  const subject = { key: toBytes(key), value: stored.value };
  const refusal = findRefusal('delete', subject, bypasses);
  if (refusal !== undefined) {
    return refuseChange(state, 'delete', refusal);
  }
  const request: WriteRequest = {
    change: 'delete',
    key: subject.key,
    value: undefined,
    expected: stored.modRevision,
    lease: 'keep',
    bypasses,
  };
  return planWrite(state, { request, base: stored.value });
}

function startUndo(state: ValueState, bypasses: boolean): ValueStep {
  const target = findUndoTarget(state);
  const { key } = state;
  if (isRefusal(target) || key === undefined) {
    return showWarning(state, isRefusal(target) ? target : 'No key is selected.');
  }
  const stored = findEditBase(state.live.content)?.stored;
  const refusal = findRefusal('restore', { key: toBytes(key), value: stored?.value }, bypasses);
  if (refusal !== undefined) {
    return refuseChange(state, 'restore', refusal);
  }
  const expected = stored?.modRevision ?? 0;
  return step(setStage(state, { kind: 'planning', draft: undefined }), [
    {
      type: 'plan-undo',
      key,
      target,
      expected,
      formerLease: stored?.lease,
      bypasses,
      contextName: state.edit.contextName,
    },
  ]);
}

export function explainNoUndelete({ edit }: ValueState): string | undefined {
  return edit.deletion === undefined ? 'No key was deleted in this session.' : undefined;
}

function startUndelete(state: ValueState): ValueStep {
  const reason = explainNoUndelete(state);
  const { deletion, contextName } = state.edit;
  if (reason !== undefined || deletion === undefined) {
    return showWarning(state, reason ?? '');
  }
  const { key, revision, bypasses } = deletion;
  const target = { kind: 'revision', revision: revision - 1 } as const;
  return step(setStage(state, { kind: 'planning', draft: undefined }), [
    { type: 'plan-undo', key, target, expected: 0, bypasses, contextName },
  ]);
}

function applyEditorResult(state: ValueState, result: Edited, problem: string | undefined): ValueStep {
  const { stage } = state.edit;
  if (stage?.kind !== 'editor') {
    return step(state);
  }
  const { start } = stage;
  const { conflict } = start;
  const back: EditStage | undefined =
    conflict &&
    (start.revision === lostRevision ? keepAfterBreak(conflict.draft) : { kind: 'conflict', conflict });
  switch (result.kind) {
    case 'failed':
      return showWarning(setStage(state, back), `${renderForCaller(result.reason)} Nothing was written.`);
    case 'unchanged':
      if (conflict === undefined && Buffer.compare(start.text, start.base ?? new Uint8Array()) === 0) {
        return showWarning(setStage(state, undefined), 'Nothing was written: the text was not changed.');
      }
      return planEditedText(state, start, start.text, problem);
    case 'text':
      return planEditedText(state, start, result.text, problem);
  }
}

const decodeText = (value: Uint8Array | undefined): string => Buffer.from(value ?? []).toString();

function planEditedText(
  state: ValueState,
  start: EditorStart,
  text: Uint8Array,
  syntaxProblem: string | undefined,
): ValueStep {
  const request: WriteRequest = {
    change: 'edit',
    key: toBytes(start.key),
    value: text,
    expected: start.revision,
    lease: 'keep',
    formerLease: start.formerLease,
    bypasses: start.bypasses,
  };
  const draft: Draft = { request, base: start.base };
  const { conflict } = start;
  const sides = conflict && [conflict.draft.request.value, conflict.theirs?.value].map(decodeText);
  const isMarked = hasMarks(decodeText(text), sides);
  if (isMarked && conflict !== undefined && start.revision !== lostRevision) {
    return step(setStage(state, { kind: 'conflict', conflict: { ...conflict, unresolved: text } }));
  }
  // After a discontinuity, a marked text outlives its conflict.
  const problem =
    isMarked && !hasMarks(decodeText(start.base)) ? 'Your text still has conflict marks.' : syntaxProblem;
  return problem === undefined
    ? planWrite(state, draft)
    : step(setStage(state, { kind: 'malformed', start: { ...start, text }, draft, problem }));
}

function resolveMalformed(state: ValueState, isAccepted: boolean): ValueStep {
  const { stage } = state.edit;
  if (stage?.kind !== 'malformed') {
    return step(state);
  }
  const { start, draft, problem } = stage;
  return isAccepted
    ? planWrite(state, { ...draft, request: { ...draft.request, remarks: [problem] } })
    : openEditor(state, start);
}

function showWritePlan(
  state: ValueState,
  { request, planned }: Extract<EditEvent, { type: 'write-planned' }>,
): ValueStep {
  const { stage } = state.edit;
  if (stage?.kind !== 'planning') {
    return step(state);
  }
  const draft = stage.draft ?? (request === undefined ? undefined : { request, base: undefined });
  if (planned.kind === 'refused') {
    const change = draft?.request.change ?? 'restore';
    return step(setStage(state, { kind: 'refused', change, refusal: planned, draft }));
  }
  if (draft === undefined) {
    return step(setStage(state, undefined));
  }
  if (planned.kind === 'conflict') {
    return showConflict(state, draft, planned.found);
  }
  const [write] = planned.plan.steps;
  const base = write?.kind === 'write' ? write.before?.value : undefined;
  return step(
    setStage(state, { kind: 'confirming', draft: { request: draft.request, base: draft.base ?? base } }),
    [],
    [{ type: 'confirm-plan', plan: planned.plan }],
  );
}

/** An effect merges the texts, because the YAML parser is not loaded for the first frame. */
function showConflict(state: ValueState, draft: Draft, theirs: KeyValue | undefined): ValueStep {
  const conflict: Conflict = { draft, theirs, merged: undefined, showsSecrets: false, unresolved: undefined };
  return draft.request.change === 'edit'
    ? step(setStage(state, { kind: 'planning', draft }), [{ type: 'merge-values', conflict }])
    : step(setStage(state, { kind: 'conflict', conflict }));
}

function showMergedConflict(state: ValueState, conflict: Conflict): ValueStep {
  const { stage } = state.edit;
  const isAwaited = stage?.kind === 'planning' && stage.draft === conflict.draft;
  return step(isAwaited ? setStage(state, { kind: 'conflict', conflict }) : state);
}

function finishWrite(state: ValueState, { result }: Extract<EditEvent, { type: 'write-ended' }>): ValueStep {
  const { stage } = state.edit;
  if (stage?.kind !== 'confirming') {
    return step(state);
  }
  const outcome = result.steps.at(-1)?.write;
  if (outcome?.kind === 'conflict') {
    return showConflict(state, stage.draft, outcome.found);
  }
  if (outcome?.kind !== 'written') {
    return step(setStage(state, { kind: 'kept', draft: stage.draft }));
  }
  const { key, value, bypasses } = stage.draft.request;
  if (value !== undefined) {
    return step(setStage(state, undefined));
  }
  const deletion = { key: fromBytes(key), revision: outcome.revision, bypasses };
  const next = { ...state, edit: { ...state.edit, stage: undefined, deletion } };
  return step(next, [], [{ type: 'notify', tone: 'ok', text: 'Deleted. :undelete restores it.' }]);
}

/** A lease that only the other writer gave the key can end during the next attempt, too. */
const findFormerLease = ({ draft, theirs }: Conflict): bigint | undefined =>
  draft.request.formerLease || theirs?.lease;

function editMergedText(state: ValueState, conflict: Conflict): ValueStep {
  const { draft, theirs, merged } = conflict;
  const { bypasses, key } = draft.request;
  if (merged === undefined) {
    return step(state);
  }
  return openEditor(state, {
    key: fromBytes(key),
    base: theirs?.value,
    revision: theirs?.modRevision ?? 0,
    formerLease: findFormerLease(conflict),
    bypasses,
    text: conflict.unresolved ?? new TextEncoder().encode(merged.text),
    conflict,
  });
}

/**
 * Plans to overwrite the other writer's value. If it changes again before the write, there is a new conflict.
 */
function overwriteTheirs(state: ValueState, conflict: Conflict): ValueStep {
  const { draft, theirs } = conflict;
  const request: WriteRequest = {
    ...draft.request,
    expected: theirs?.modRevision ?? 0,
    formerLease: findFormerLease(conflict),
  };
  return planWrite(state, { request, base: theirs?.value });
}

function reduceConflict(
  state: ValueState,
  event: Extract<EditEvent, { type: 'conflict-merged' | 'conflict-overwritten' | 'conflict-revealed' }>,
): ValueStep {
  if (state.edit.stage?.kind !== 'conflict') {
    return step(state);
  }
  const { conflict } = state.edit.stage;
  switch (event.type) {
    case 'conflict-merged':
      return editMergedText(state, conflict);
    case 'conflict-overwritten':
      return overwriteTheirs(state, conflict);
    case 'conflict-revealed': {
      const shown = { ...conflict, showsSecrets: !conflict.showsSecrets };
      return step(setStage(state, { kind: 'conflict', conflict: shown }));
    }
  }
}

/** Closes the dialog and keeps the user's text. In a conflict, the text is dropped. */
function leaveEdit(state: ValueState): ValueStep {
  const { stage } = state.edit;
  const draft = stage !== undefined && 'draft' in stage ? stage.draft : undefined;
  return step(setStage(state, draft === undefined ? undefined : { kind: 'kept', draft }));
}

const keepAfterBreak = (draft: Draft | undefined): EditStage | undefined =>
  draft?.request.change === 'edit'
    ? { kind: 'kept', draft: { ...draft, request: { ...draft.request, expected: lostRevision } } }
    : undefined;

/** Ends the change in progress after a discontinuity. Only the operator's text stays. */
export function interruptEdit(before: ValueState): ValueStep {
  const state = { ...before, edit: { ...before.edit, deletion: undefined } };
  const { stage } = state.edit;
  if (stage?.kind === 'editor') {
    return step(setStage(state, { ...stage, start: { ...stage.start, revision: lostRevision } }));
  }
  const kept = keepAfterBreak(stage?.kind === 'conflict' ? stage.conflict.draft : stage?.draft);
  return kept === undefined || stage?.kind === 'kept'
    ? step(setStage(state, kept))
    : showWarning(
        setStage(state, kept),
        "etcd's history may have changed during your edit. Press e on the key to get your text back.",
      );
}

export function reduceEdit(state: ValueState, event: EditEvent): ValueStep {
  switch (event.type) {
    case 'edit-wanted':
      return startEdit(state, event.bypasses);
    case 'write-allowed': {
      const allowed = { ...state, edit: { ...state.edit, isWritable: true } };
      return event.edit === undefined ? step(allowed) : startEdit(allowed, event.edit.bypasses);
    }
    case 'write-revoked':
      return step({ ...state, edit: { ...state.edit, isWritable: false } });
    case 'delete-wanted':
      return startDelete(state, event.bypasses);
    case 'undo-wanted':
      return startUndo(state, event.bypasses);
    case 'undelete-wanted':
      return startUndelete(state);
    case 'edited':
      return applyEditorResult(state, event.edited, event.problem);
    case 'malformed-edited':
    case 'malformed-accepted':
      return resolveMalformed(state, event.type === 'malformed-accepted');
    case 'write-planned':
      return showWritePlan(state, event);
    case 'values-merged':
      return showMergedConflict(state, event.conflict);
    case 'write-ended':
      return finishWrite(state, event);
    case 'write-left':
      return state.edit.stage?.kind === 'confirming'
        ? showWarning(
            setStage(state, { kind: 'kept', draft: state.edit.stage.draft }),
            'Nothing was written.',
          )
        : step(state);
    case 'conflict-merged':
    case 'conflict-overwritten':
    case 'conflict-revealed':
      return reduceConflict(state, event);
    case 'edit-left':
      return leaveEdit(state);
  }
}
