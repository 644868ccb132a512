/** Names resources as an EncryptionConfiguration does: always with the group, which is empty for the core group. */

import { likelyRegistryKey } from '../codec/registry-key.js';
import { builtInKinds } from '../objects/built-in-kinds.js';

/** `secrets` → `secrets.` */
export const normalizeResource = (name: string): string => (name.includes('.') ? name : `${name}.`);

/** The names whose entry applies to a resource, in the order in which an API server looks for them. */
export const listCoveringNames = (resource: string): readonly string[] => [
  resource,
  `*${resource.slice(resource.indexOf('.'))}`,
  '*.*',
];

/** Undefined for a key that holds no object, and for a kind whose group is not known. */
export function findResource(etcdKey: string): string | undefined {
  const resource = likelyRegistryKey(etcdKey)?.resource;
  if (resource === undefined || resource.includes('.')) {
    return resource;
  }
  const kind = builtInKinds.find(({ plural }) => plural === resource);
  return kind && `${resource}.${resource === 'events' ? '' : kind.group}`;
}
