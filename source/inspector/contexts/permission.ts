// `:write`: the permission to change the cluster of this connection.

import { writesForbiddenText } from '../state/session.js';
import { step } from '../state/step.js';
import type { ContextsDialog, ContextsState, ContextsStep } from './state.js';

type PermissionDialog = Extract<ContextsDialog, { kind: 'permission' }>;

export function explainNoPermission({ facts }: ContextsState): string | undefined {
  if (facts?.file !== undefined) {
    return 'A file cannot be changed.';
  }
  if (facts?.forbidsWrites === true) {
    return writesForbiddenText;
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
    { ...state, dialog: undefined, facts: state.facts && { ...state.facts, writable: true } },
    [{ type: 'allow-changes' }],
    [
      { type: 'notify', tone: 'ok', text: `Changes to ${name} are allowed on this connection.` },
      { type: 'write-allowed', edit: request.edit },
    ],
  );
}
