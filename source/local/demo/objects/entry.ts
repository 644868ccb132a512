/** Builds objects as an API server writes them with JSON storage. */

import { hash } from 'node:crypto';

export interface DemoEntry {
  readonly key: string;
  readonly value: string;
  /** The key gets a lease of its own that lasts this long. */
  readonly ttlSeconds?: number;
}

export const buildEntry = (path: string, object: object): DemoEntry => ({
  key: `/registry/${path}`,
  value: JSON.stringify(object),
});

/** Kubernetes stores most times in whole seconds. */
export const formatTime = (atMs: number): string => new Date(atMs).toISOString().replace(/\.\d+Z$/u, 'Z');

/** Letters that look random, and are the same for the same seed. */
export function deriveLetters(seed: string, alphabet: string, length: number): string {
  const bytes = hash('sha256', seed, 'buffer').subarray(0, length);
  return Array.from(bytes, (byte) => alphabet[byte % alphabet.length]).join('');
}

export const deriveUid = (seed: string): string =>
  hash('sha256', seed).replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/u, '$1-$2-4$3-8$4-$5');

/** The uid follows from the name, so no two objects of the demo that refer to each other share a name. */
export function buildMetadata(name: string, createdMs: number, namespace?: string) {
  return { name, namespace, uid: deriveUid(name), creationTimestamp: formatTime(createdMs) };
}

export function referToOwner(kind: 'Deployment' | 'ReplicaSet', name: string) {
  const uid = deriveUid(name);
  return { apiVersion: 'apps/v1', kind, name, uid, controller: true, blockOwnerDeletion: true };
}

/** The member that identifies an item, for lists whose items have owners of their own. */
const mergeKeys: Readonly<Record<string, string>> = {
  containers: 'name',
  conditions: 'type',
  ownerReferences: 'uid',
};

/** Lists the fields of a value in the notation of `fieldsV1`. */
function listFields(value: unknown, mergeKey?: string): object {
  if (Array.isArray(value)) {
    const nameItem = (item: Readonly<Record<string, unknown>>, key: string) =>
      [`k:${JSON.stringify({ [key]: item[key] })}`, listFields(item)] as const;
    return mergeKey === undefined ? {} : Object.fromEntries(value.map((item) => nameItem(item, mergeKey)));
  }
  const members = typeof value === 'object' && value !== null ? Object.entries(value) : [];
  return Object.fromEntries(
    members
      .filter(([, member]) => member !== undefined)
      .map(([name, member]) => [`f:${name}`, listFields(member, mergeKeys[name])]),
  );
}

/** Returns the entry of `managedFields` that says that `manager` wrote these parts of an object. */
export function recordWrite(manager: string, atMs: number, apiVersion: string, parts: object) {
  return {
    manager,
    operation: 'Update',
    apiVersion,
    time: formatTime(atMs),
    fieldsType: 'FieldsV1',
    fieldsV1: listFields(parts),
    subresource: 'status' in parts ? 'status' : undefined,
  };
}
