/** Changes from before a switch of the cluster. Their undos wait for a proof that the shown history contains them. */

import { safeText } from '../../base/text/safe-text.js';
import type { SeenWrite } from '../../etcd/client/continuity/seen-history.js';
import {
  type ActionsEvent,
  type ActionsState,
  type ActionsStep,
  type HistoryProof,
  initialActions,
  type LoggedChange,
} from './state.js';

export function carryLog({ past }: ActionsState, writes: readonly SeenWrite[]): ActionsState {
  const suspend = (change: LoggedChange): LoggedChange =>
    change.lastRevision === undefined
      ? change
      : { ...change, proof: { writes, ...change.proof, status: 'due' } };
  return { ...initialActions, past: past.map(suspend) };
}

/** A clone has the same id and the same writes, so only its address tells it apart. */
const isAtShownAddress = ({ cluster }: LoggedChange, { connection }: ActionsState): boolean =>
  cluster.connection.endpoints.some((endpoint) => connection.endpoints.includes(endpoint));

const setStatus = (change: LoggedChange, status: HistoryProof['status']): LoggedChange => ({
  ...change,
  proof: change.proof && { ...change.proof, status },
});

/** Adds the checks for the changes that may belong to the shown cluster. */
export function checkEarlierChanges(before: ActionsStep): ActionsStep {
  const { state, effects } = before;
  const due = state.past.filter(
    (change) =>
      change.proof?.status === 'due' &&
      change.cluster.id === state.evidence?.clusterId &&
      isAtShownAddress(change, state),
  );
  if (due.length === 0) {
    return before;
  }
  const past = state.past.map((change) => (due.includes(change) ? setStatus(change, 'checking') : change));
  const samples = new Set(due.map(({ proof }) => proof?.writes ?? []));
  const checks = [...samples].map((writes) => ({ type: 'check-history', writes }) as const);
  return { ...before, state: { ...state, past }, effects: [...effects, ...checks] };
}

export function noteHistoryCheck(
  state: ActionsState,
  { writes, provenRevision }: Extract<ActionsEvent, { type: 'history-checked' }>,
): ActionsState {
  const past = state.past.map((change) => {
    const { proof, lastRevision = Infinity } = change;
    if (proof?.writes !== writes) {
      return change;
    }
    if (provenRevision === undefined) {
      return setStatus(change, 'due');
    }
    return setStatus(change, lastRevision <= provenRevision ? 'proven' : 'unproven');
  });
  return { ...state, past };
}

/** Returns the change without its undo, unless the shown history is proven to contain it. */
export function withholdUndo(change: LoggedChange, state: ActionsState): LoggedChange {
  if (change.proof === undefined || change.proof.status === 'proven') {
    return change;
  }
  const undo = isAtShownAddress(change, state)
    ? 'No undo: the history at this address is not proven to contain this change.'
    : `No undo here: switch back to ${safeText(change.cluster.contextName)} with :ctx first.`;
  return { ...change, undo, undoable: undefined, undoCommands: [] };
}
