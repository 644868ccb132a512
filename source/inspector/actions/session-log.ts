/** The runs of this session. The cursor of the pane reaches them after the actions, the newest first. */

import type { MaintenancePlan } from '../../actions/plans/plan.js';
import type { RunResult, StepResult } from '../../actions/plans/run.js';
import { settleUndo, withholdUndoCommands } from '../../actions/plans/settle-undo.js';
import type { UndoableChange } from '../../actions/plans/undoable.js';
import { step } from '../state/step.js';
import { withholdUndo } from './earlier-changes.js';
import { actionItems } from './list.js';
import type { ActionsState, ActionsStep, LoggedChange } from './state.js';

export const findSelectedChange = ({ past, cursor }: ActionsState): LoggedChange | undefined =>
  past[cursor - actionItems.length];

/** The undo of a bypass is a bypass too, which no shortcut makes. */
export const findUndoable = ({ undoable, isBypass }: MaintenancePlan): UndoableChange | undefined =>
  isBypass === true ? undefined : undoable;

/** A run that has made every planned change fails only to tell a script that its plan has left keys out. */
export const classifyOutcome = ({ outcome, steps }: RunResult): LoggedChange['outcome'] =>
  steps.at(-1)?.keys?.isPartial === true ? 'partial' : outcome;

/** Adds the run of the open dialog, unless no step has begun. The cursor stays on its row. */
export function logRun(state: ActionsState, result: RunResult | undefined): ActionsState {
  const { dialog, cursor, past, contextName, commandFlags, connection } = state;
  if (result === undefined || dialog?.kind !== 'running' || dialog.startedAtMs === undefined) {
    return state;
  }
  const settled = settleUndo(dialog.plan, result.steps);
  const { title, undo, undoCommands = [] } = settled ?? withholdUndoCommands(dialog.plan);
  const undoable = settled && findUndoable(settled);
  const { auditPath, steps } = result;
  const outcome = classifyOutcome(result);
  const message = (steps.length === 1 ? steps[0]?.message : undefined) ?? result.message;
  const isUnchanged = steps.every(
    ({ outcome: ofStep, mayBeApplied, keys }) => ofStep === 'failed' && !mayBeApplied && !keys?.changed,
  );
  const wayBack = isUnchanged
    ? { undo: 'Nothing was changed.' }
    : dialog.isOfLostHistory
      ? { undo: lostHistoryText }
      : { undo, undoCommands, undoable, lastRevision: dialog.plan.undoable && findLastRevision(steps) };
  const cluster = { id: dialog.plan.clusterId, contextName, commandFlags, connection };
  const change = { title, outcome, message, auditPath, cluster, atMs: dialog.startedAtMs, ...wayBack };
  return { ...state, past: [change, ...past], cursor: cursor + Number(cursor >= actionItems.length) };
}

function findLastRevision(steps: readonly StepResult[]): number {
  const { write, keys } = steps.at(-1) ?? {};
  return write?.kind === 'written'
    ? write.revision
    : ((keys?.end && keys.writes.at(-1)?.revision) ?? Infinity);
}

const lostHistoryText = 'No undo: the cluster may have another history since this change.';
const lostUndo = {
  undo: lostHistoryText,
  undoCommands: [],
  undoable: undefined,
  lastRevision: undefined,
  proof: undefined,
};

/** An undo names a revision, which means something else in another history. An undo whose proof is due loses nothing. */
export function dropUndos(state: ActionsState): ActionsState {
  const { dialog } = state;
  const past = state.past.map((change) =>
    change.lastRevision === undefined || change.proof?.status === 'due' ? change : { ...change, ...lostUndo },
  );
  const isAffected = dialog?.kind === 'running' && dialog.plan.undoable !== undefined;
  return { ...state, past, dialog: isAffected ? { ...dialog, isOfLostHistory: true } : dialog };
}

export function undoChange(state: ActionsState, logged: LoggedChange | undefined): ActionsStep {
  const { title = '', undoable: change } = (logged && withholdUndo(logged, state)) ?? {};
  return change === undefined || state.dialog !== undefined || state.isPast
    ? step(state)
    : step({ ...state, dialog: { kind: 'planning', action: 'undo' } }, [
        { type: 'plan-undo', change, title, contextName: state.contextName },
      ]);
}
