import { describeValue } from '../../kubernetes/codec/describe.js';
import { selectFields } from '../../kubernetes/codec/field-selection.js';
import { type RegistryKey, registryKey } from '../../kubernetes/codec/registry-key.js';
import { textAt } from '../../kubernetes/codec/tree.js';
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

const nodeFields = selectFields(['spec.nodeName']);

/** Returns the node of a changed pod, or the name of a changed Node; empty for any other change. */
export function findNodeOfChange(change: LoggedChange): string {
  const place = findChangedObject(change);
  if (place?.resource === 'nodes') {
    return place.name;
  }
  const value = place?.resource === 'pods' ? (change.after ?? change.before) : undefined;
  const pod = value && describeValue(value, nodeFields);
  return pod?.kind === 'object' ? textAt(pod.tree, 'spec', 'nodeName') : '';
}
