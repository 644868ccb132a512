import { describeValue } from '../../kubernetes/codec/describe.js';
import { type FieldSelection, selectFields } from '../../kubernetes/codec/field-selection.js';
import { type RegistryKey, registryKey } from '../../kubernetes/codec/registry-key.js';
import { type KubeMap, textAt } from '../../kubernetes/codec/tree.js';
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

/** Returns the selected fields of a value; undefined if it is no Kubernetes object. */
export function readTree(value: Uint8Array | undefined, selection: FieldSelection): KubeMap | undefined {
  const object = value && describeValue(value, selection);
  return object?.kind === 'object' ? object.tree : undefined;
}

const nodeFields = selectFields(['spec.nodeName']);

/** Returns the node of a changed pod, or the name of a changed Node; empty for any other change. */
export function findNodeOfChange(change: LoggedChange): string {
  const place = findChangedObject(change);
  if (place?.resource === 'nodes') {
    return place.name;
  }
  const value = place?.resource === 'pods' ? (change.after ?? change.before) : undefined;
  return textAt(readTree(value, nodeFields), 'spec', 'nodeName');
}
