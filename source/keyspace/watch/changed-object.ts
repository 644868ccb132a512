import { type RegistryKey, registryKey } from '../../kubernetes/codec/registry-key.js';
import type { LoggedChange } from './log-entry.js';

/**
 * Returns the value that best identifies the object of a key: the new value, or for a deletion the previous
 * value.
 */
export function findIdentifyingValue({ type, head, before }: LoggedChange): Uint8Array | undefined {
  return type === 'deleted' ? before : head;
}

/** Returns the Kubernetes object that was changed; undefined if the key holds none. */
export function findChangedObject(change: LoggedChange): RegistryKey | undefined {
  return registryKey(change.key, findIdentifyingValue(change));
}
