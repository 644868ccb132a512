import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import type { Intent } from '../state/intent.js';
import { step } from '../state/step.js';
import {
  type ClusterChoice,
  type ContextsDialog,
  type ContextsState,
  type ContextsStep,
  startedId,
} from './state.js';

export const loginNotice: Intent = {
  type: 'notify',
  tone: 'warning',
  text: 'This cluster requires a login. Type :login.',
};

export const describeCurrent = ({ facts }: ContextsState): ClusterChoice => ({
  id: facts?.choiceId ?? startedId,
  name: facts?.contextName ?? '',
  source: facts?.source ?? '',
  detail: facts?.endpoints.join(', ') ?? '',
  isCurrent: true,
  appearedAt: facts?.appearedAt,
});

/** After a refusal it asks for the password, so that a repeated password is never typed into a visible field. */
export function askLogin(state: ContextsState, choice: ClusterChoice, refusedUser = ''): ContextsStep {
  const dialog: ContextsDialog =
    refusedUser === ''
      ? { kind: 'user', choice, typed: '' }
      : { kind: 'password', choice, user: refusedUser, cause: 'refused', typed: '' };
  return step({ ...state, dialog });
}

/** Asks for a login if the cluster refuses the probes' read. That read succeeds for a user without roles. */
export function followAccess(state: ContextsState, { quorumRead }: ClusterEvidence): ContextsStep {
  if (quorumRead.known) {
    return step(state.access === 'granted' ? state : { ...state, access: 'granted' });
  }
  if (quorumRead.why.reason !== 'not-permitted' || state.access === 'refused') {
    return step(state);
  }
  const refused: ContextsState = { ...state, access: 'refused' };
  // Later in a session, a dialog would take key presses that are meant for something else.
  return state.access === 'unknown' && state.dialog === undefined
    ? askLogin(refused, describeCurrent(state), state.facts?.commandFlags?.etcdctl['user'])
    : step(refused, [], [loginNotice]);
}

export function submitUser(
  state: ContextsState,
  { choice, typed }: Extract<ContextsDialog, { kind: 'user' }>,
): ContextsStep {
  const user = typed.trim();
  return user === ''
    ? step(state)
    : step({ ...state, dialog: { kind: 'password', choice, user, cause: 'new-user', typed: '' } });
}

/** Passes the password on, and drops it from the state. */
export function submitPassword(
  state: ContextsState,
  { choice, user, cause, typed: password }: Extract<ContextsDialog, { kind: 'password' }>,
): ContextsStep {
  return step({ ...state, dialog: { kind: 'connecting', choice, user } }, [
    cause === 'awaited'
      ? { type: 'give-password', password }
      : { type: 'connect', choice, login: { name: user, password } },
  ]);
}
