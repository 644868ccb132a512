// The connection: the switch to another cluster, the login, and the permission to write.

import { confirmationFor, findHostAlias } from '../../actions/plans/confirmation.js';
import { clampIndex } from '../../base/text/list-window.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import type { Intent } from '../state/intent.js';
import type { SessionFacts } from '../state/session.js';
import { type Reduce, step } from '../state/step.js';
import {
  connectToForeign,
  followRepair,
  noteReplacement,
  reconnectionSecondsMax,
} from './foreign-cluster.js';
import { askLogin, describeCurrent, followAccess, loginNotice, submitPassword, submitUser } from './login.js';
import { askPermission, revokePermission, submitPermission } from './permission.js';
import {
  type ClusterChoice,
  type ClusterChoices,
  type ContextsDialog,
  type ContextsEffect,
  type ContextsEvent,
  type ContextsState,
  type ContextsStep,
  urlIdPrefix,
} from './state.js';

function beginListing(state: ContextsState, wanted: string): ContextsStep {
  return step({ ...state, dialog: { kind: 'listing', wanted } }, [{ type: 'list-clusters' }]);
}

function beginConnecting(state: ContextsState, choice: ClusterChoice): ContextsStep {
  return step({ ...state, dialog: { kind: 'connecting', choice } }, [{ type: 'connect', choice }]);
}

function parseUrlChoice(text: string): ClusterChoice | undefined {
  return /:\/\/|:\d+$/u.test(text) && !text.includes('@')
    ? { id: `${urlIdPrefix}${text}`, name: text, source: 'URL', detail: text }
    : undefined;
}

const explainUnknown = (wanted: string): string =>
  /:.*@/u.test(wanted)
    ? 'Leave the user and the password out of the URL. A dialog asks for them.'
    : `There is no cluster named ${wanted}. :ctx also takes a URL, such as http://10.0.0.1:2379.`;

function showClusters(state: ContextsState, { choices, problems }: ClusterChoices): ContextsStep {
  if (state.dialog?.kind !== 'listing') {
    return step(state);
  }
  const { wanted } = state.dialog;
  const named = choices.find(({ name }) => name === wanted) ?? parseUrlChoice(wanted);
  if (named !== undefined) {
    return beginConnecting(state, named);
  }
  const unknown = wanted === '' ? [] : [explainUnknown(wanted)];
  const current = choices.findIndex(({ name }) => name === state.facts?.contextName);
  const dialog: ContextsDialog = {
    kind: 'choosing',
    cursor: Math.max(0, current),
    choices,
    problems: [...unknown, ...problems],
  };
  return step({ ...state, dialog });
}

function connectToChosen(state: ContextsState): ContextsStep {
  const { dialog } = state;
  if (dialog?.kind === 'failed' && dialog.choice.isCurrent === true && state.foreign !== undefined) {
    return connectToForeign(state);
  }
  if (dialog?.kind === 'failed') {
    return (dialog.choice.isCurrent === true ? askLogin : beginConnecting)(state, dialog.choice);
  }
  const choice = dialog?.kind === 'choosing' ? dialog.choices[dialog.cursor] : undefined;
  return choice === undefined ? step(state) : beginConnecting(state, choice);
}

function moveCursor(state: ContextsState, by: number): ContextsStep {
  const { dialog } = state;
  if (dialog?.kind !== 'choosing') {
    return step(state);
  }
  const cursor = clampIndex(dialog.cursor + by, dialog.choices.length);
  return step({ ...state, dialog: { ...dialog, cursor } });
}

function submitText(state: ContextsState): ContextsStep {
  const { dialog } = state;
  switch (dialog?.kind) {
    case 'user':
      return submitUser(state, dialog);
    case 'password':
      return submitPassword(state, dialog);
    case 'permission':
      return submitPermission(state, dialog);
    default:
      return step(state);
  }
}

/** Closes the dialog. From an attempt at another cluster, it returns to the list. The session is not affected. */
function leaveDialog(state: ContextsState): ContextsStep {
  const { dialog } = state;
  const closed = { ...state, dialog: undefined };
  if (dialog === undefined || !('choice' in dialog)) {
    return step(closed);
  }
  if (dialog.choice.isCurrent === true) {
    return step(closed, [{ type: 'stop-connecting' }], state.access === 'refused' ? [loginNotice] : []);
  }
  const relisted = beginListing(state, '');
  return step(relisted.state, [{ type: 'stop-connecting' }, ...relisted.effects]);
}

function noteClusterName(state: ContextsState, evidence: ClusterEvidence): ContextsState {
  const given = state.facts?.contextName ?? '';
  const alias = findHostAlias(given, evidence);
  const confirmation =
    evidence.clusterId === undefined ? (alias ?? state.confirmation) : confirmationFor(given, evidence);
  return confirmation === state.confirmation && alias === state.alias
    ? state
    : { ...state, confirmation, alias };
}

function askOtherUser(state: ContextsState): ContextsStep {
  return state.dialog?.kind === 'password'
    ? step(askLogin(state, state.dialog.choice).state, [{ type: 'stop-connecting' }])
    : step(state);
}

function askPassword(state: ContextsState, user: string): ContextsStep {
  const { dialog } = state;
  return dialog?.kind === 'connecting'
    ? step({
        ...state,
        dialog: { kind: 'password', choice: dialog.choice, user, cause: 'awaited', typed: '' },
      })
    : step(state);
}

function showConnectFailure(state: ContextsState, reason: string): ContextsStep {
  const { dialog } = state;
  return dialog?.kind === 'connecting' || dialog?.kind === 'password'
    ? step({ ...state, dialog: { kind: 'failed', choice: dialog.choice, reason } })
    : step(state);
}

export const reduceContexts: Reduce<ContextsState, ContextsEvent, ContextsEffect> = (state, event) => {
  switch (event.type) {
    case 'session-started':
      return step({ ...state, facts: event.facts, confirmation: event.facts.contextName });
    case 'cluster-judged':
      return (event.evidence.replacedBy ?? state.replacedBy) === undefined
        ? followAccess(noteClusterName(state, event.evidence), event.evidence)
        : noteReplacement(state, event.evidence.replacedBy);
    case 'write-wanted':
      return askPermission(state, event);
    case 'login-wanted':
      return askLogin(state, describeCurrent(state));
    case 'login-refused':
      return state.dialog?.kind === 'connecting'
        ? askLogin(state, state.dialog.choice, state.dialog.user)
        : step(state);
    case 'other-user-wanted':
      return askOtherUser(state);
    case 'history-reset':
      return revokePermission(state, event.discontinuity);
    case 'connection-changed':
      return followRepair({ ...state, foreign: event.state.foreign });
    case 'foreign-cluster-wanted':
      return connectToForeign(state);
    case 'repair-proposed':
      return step({ ...state, foreignIdBeforeRepair: state.foreign?.clusterId, followsRepairSeconds: 0 });
    case 'repair-closed':
      return followRepair({ ...state, followsRepairSeconds: reconnectionSecondsMax });
    case 'second-passed':
      return step(
        state.followsRepairSeconds
          ? { ...state, followsRepairSeconds: state.followsRepairSeconds - 1 }
          : state,
      );
    case 'file-changed':
    case 'moment-chosen':
      return step(state);
    case 'clusters-wanted':
      return beginListing(state, event.name);
    case 'names-wanted':
      return step(state, [{ type: 'list-names' }]);
    case 'names-listed':
      return step({ ...state, names: event.names });
    case 'clusters-listed':
      return showClusters(state, event.listed);
    case 'password-wanted':
      return askPassword(state, event.user);
    case 'connecting-failed':
      return showConnectFailure(state, event.reason);
    case 'cursor-moved':
      return moveCursor(state, event.by);
    case 'cluster-chosen':
      return connectToChosen(state);
    case 'text-typed':
      return step(
        state.dialog !== undefined && 'typed' in state.dialog
          ? { ...state, dialog: { ...state.dialog, typed: event.text } }
          : state,
      );
    case 'text-entered':
      return submitText(state);
    case 'dialog-left':
      return leaveDialog(state);
  }
};

/** The notice after a switch to another cluster. */
export function switchedNotice({
  contextName,
  writable,
  commandFlags,
  appearedAt,
}: SessionFacts): Extract<Intent, { type: 'notify' }> {
  const user = commandFlags?.etcdctl['user'];
  const cluster = appearedAt === undefined ? contextName : `the new cluster at ${contextName}`;
  const name = user ? `${cluster} as ${user}` : cluster;
  const actions = writable ? ' Changes are allowed here.' : '';
  return { type: 'notify', tone: writable ? 'warning' : 'ok', text: `Switched to ${name}.${actions}` };
}
