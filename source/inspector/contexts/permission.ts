// `:write`: the permission to change the cluster of this connection.

import type { Discontinuity } from '../../etcd/client/continuity/discontinuity.js';
import { endsPermission, replacedText, writesForbiddenText } from '../state/session.js';
import { step } from '../state/step.js';
import type { ContextsDialog, ContextsState, ContextsStep } from './state.js';

type PermissionDialog = Extract<ContextsDialog, { kind: 'permission' }>;

export function explainNoPermission({ facts, replacedBy }: ContextsState): string | undefined {
  if (facts?.file !== undefined) {
    return 'A file cannot be changed.';
  }
  if (facts?.forbidsWrites === true) {
    return writesForbiddenText;
  }
  if (replacedBy !== undefined) {
    return replacedText;
  }
  return facts?.writable === true ? 'Changes are allowed already.' : undefined;
}

export function askPermission(state: ContextsState, request: PermissionDialog['request']): ContextsStep {
  const text = explainNoPermission(state);
  if (text !== undefined) {
    return step(state, [], [{ type: 'notify', tone: 'warning', text }]);
  }
  const name = state.confirmation;
  return step({ ...state, dialog: { kind: 'permission', name, typed: '', isMistyped: false, request } });
}

export function submitPermission(state: ContextsState, dialog: PermissionDialog): ContextsStep {
  const { name, request } = dialog;
  const typed = dialog.typed.trim();
  if (typed !== name && typed !== state.alias) {
    // In a plan, the colon of `:write` opens this dialog, and the rest of the command arrives here.
    return step({ ...state, dialog: { ...dialog, typed: '', isMistyped: typed !== 'write' } });
  }
  return step(
    {
      ...state,
      dialog: undefined,
      facts: state.facts && { ...state.facts, writable: true, hasTypedWrite: true },
    },
    [{ type: 'allow-changes' }],
    [
      { type: 'notify', tone: 'ok', text: `Changes to ${name} are allowed on this connection.` },
      { type: 'write-allowed', edit: request.edit },
    ],
  );
}

/** The permission was given, or is being asked, for data that this address may no longer have. */
export function revokePermission(state: ContextsState, found: Pick<Discontinuity, 'kind'>): ContextsStep {
  const { facts, dialog } = state;
  const closed = { ...state, dialog: dialog?.kind === 'permission' ? undefined : dialog };
  return endsPermission(found, facts)
    ? step(
        { ...closed, facts: facts && { ...facts, writable: false } },
        [{ type: 'revoke-changes' }],
        [{ type: 'write-revoked' }],
      )
    : step(closed);
}
