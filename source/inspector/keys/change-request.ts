import type { Intent } from '../state/intent.js';
import { step } from '../state/step.js';
import { cursorDirectory, cursorRow, type KeysStep } from './cursor.js';
import { findUsagePlace } from './reduce-usage.js';
import type { KeysState } from './state.js';

type Action = Extract<Intent, { type: 'change-keys' }>['action'];

/** Hands the selected row to the actions. A row that is both a key and a directory counts as the directory. */
export function requestChange(state: KeysState, action: Action): KeysStep {
  const row = cursorRow(state);
  const { leaf, directory } = row?.kind === 'child' ? row.child : {};
  const isAnywhere = action === 'new' || action === 'import';
  const prefix = isAnywhere
    ? cursorDirectory(state)
    : state.usage
      ? findUsagePlace(state)?.path
      : directory?.path;
  const key = state.usage ? prefix : (prefix ?? leaf?.key);
  if (key === undefined) {
    return step(state);
  }
  const intent = {
    type: 'change-keys',
    action,
    key,
    isPrefix: prefix !== undefined,
    revision: state.moment,
  } as const;
  return step({ ...state, usage: undefined }, state.usage ? [{ type: 'stop-usage' }] : [], [intent]);
}
