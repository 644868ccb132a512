import { storedBytesOf } from '../../kubernetes/codec/decryption-record.js';
import type { Intent } from '../state/intent.js';
import { isMasked, storedValue, type ValueState } from './state.js';

export function explainNoSave(state: ValueState): string | undefined {
  if (storedValue(state) === undefined) {
    return 'There is no value to save.';
  }
  return isMasked(state) ? 'The value is masked. Press x to show it, then save it.' : undefined;
}

/** Asks for a file for the version on the screen. Like an export, it never has decrypted bytes. */
export function requestSave(state: ValueState): readonly Intent[] {
  const [{ key }, shown] = [state, storedValue(state)];
  const text = explainNoSave(state);
  if (text !== undefined) {
    return [{ type: 'notify', tone: 'warning', text }];
  }
  return key === undefined || shown === undefined
    ? []
    : [{ type: 'change-keys', action: 'save', key, isPrefix: false, value: storedBytesOf(shown) }];
}
