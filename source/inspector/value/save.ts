import { storedBytesOf } from '../../kubernetes/codec/decryption-record.js';
import type { ShortcutRefusal } from '../keymap/binding.js';
import { advise, formatRefusal } from '../keymap/refusal.js';
import type { Intent } from '../state/intent.js';
import { isMasked, storedValue, type ValueState } from './state.js';

export function explainNoSave(state: ValueState): ShortcutRefusal | undefined {
  if (storedValue(state) === undefined) {
    return 'There is no value to save.';
  }
  return isMasked(state) ? ['The value is masked.', advise('x', 'to show it, then save it')] : undefined;
}

/** Asks for a file for the version on the screen. Like an export, it never has decrypted bytes. */
export function requestSave(state: ValueState): readonly Intent[] {
  const [{ key }, shown] = [state, storedValue(state)];
  const reason = explainNoSave(state);
  if (reason !== undefined) {
    return [{ type: 'notify', tone: 'warning', text: formatRefusal(reason) }];
  }
  return key === undefined || shown === undefined
    ? []
    : [{ type: 'change-keys', action: 'save', key, isPrefix: false, value: storedBytesOf(shown) }];
}
