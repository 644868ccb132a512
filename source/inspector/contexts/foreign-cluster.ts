// Another cluster at the session's endpoints. The client refuses it, so only a new session can show it.

import type { ForeignCluster } from '../../etcd/identity/foreign-cluster.js';
import { step } from '../state/step.js';
import { describeCurrent } from './login.js';
import { revokePermission } from './permission.js';
import type { ContextsState, ContextsStep } from './state.js';

/** The operator may close the result of a repair before the session's client has reconnected. */
export const reconnectionSecondsMax = 15;

export function connectToForeign(state: ContextsState): ContextsStep {
  if (state.foreign === undefined) {
    return step(state);
  }
  const appearedAt = state.foreign.endpoints;
  const choice = { ...describeCurrent(state), detail: appearedAt.join(', '), appearedAt };
  return step({ ...state, followsRepairSeconds: 0, dialog: { kind: 'connecting', choice } }, [
    { type: 'connect', choice, login: 'current' },
  ]);
}

/** Connects without a question if the session's own repair has given the cluster a new id. */
export function followRepair(state: ContextsState): ContextsStep {
  const { foreign, foreignIdBeforeRepair, followsRepairSeconds = 0, dialog } = state;
  return followsRepairSeconds > 0 && dialog === undefined && foreign?.clusterId !== foreignIdBeforeRepair
    ? connectToForeign(state)
    : step(state);
}

/** Ends the permission to write when the session's cluster is replaced, and says when that begins and ends. */
export function noteReplacement(state: ContextsState, replacedBy: ForeignCluster | undefined): ContextsStep {
  const next = { ...state, replacedBy };
  if (replacedBy?.clusterId === state.replacedBy?.clusterId) {
    return step(state);
  }
  if (replacedBy === undefined) {
    const text =
      state.foreign === undefined
        ? 'The other cluster no longer responds.'
        : 'The earlier cluster responds again.';
    return step(next, [], [{ type: 'notify', tone: 'ok', text }]);
  }
  const revoked = revokePermission(next, { kind: 'broken' });
  const text = `Another cluster responds at ${replacedBy.endpoints.join(', ')}. Press ctrl+n to connect to it.`;
  return step(revoked.state, revoked.effects, [
    ...revoked.intents,
    { type: 'notify', tone: 'critical', text, isFinding: true },
  ]);
}
