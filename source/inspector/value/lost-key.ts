import { isRegistryKey } from '../../kubernetes/codec/registry-key.js';
import type { Intent } from '../state/intent.js';
import { storedValue, type ValueState } from './state.js';

/**
 * Returns the shown key if it may be gone: a past moment is shown, or the key does not exist. Undefined
 * when `u` can write an earlier value itself, which it does for keys that Kubernetes does not keep.
 */
export function findLostKey(state: ValueState): Extract<Intent, { type: 'undelete-wanted' }> | undefined {
  const { key, moment, live, past } = state;
  if (key === undefined) {
    return undefined;
  }
  const value = storedValue(state);
  const { content } = live;
  const shown = past?.content.kind === 'present' ? past.content.stored.modRevision : undefined;
  const lost = {
    type: 'undelete-wanted',
    key,
    isDirectory: false,
    deletedAt: content.kind === 'deleted' && shown === undefined ? content.revision : undefined,
    revision: shown ?? moment,
    value,
  } as const;
  if (moment !== undefined) {
    return content.kind === 'present' ? lost : undefined;
  }
  const isGone = content.kind === 'absent' || content.kind === 'deleted';
  const isKept = isRegistryKey(key, value);
  const isUnread = content.kind === 'absent' && past === undefined;
  return isGone && (isKept || isUnread) ? lost : undefined;
}
