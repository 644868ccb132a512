/** Finds namespaces that Kubernetes is still deleting. It deletes all that is in them, and creates nothing there. */

import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import { isBeingDeleted } from '../../kubernetes/codec/deletion.js';
import { describeValue } from '../../kubernetes/codec/describe.js';
import { isRegistryKey } from '../../kubernetes/codec/registry-key.js';
import type { StoredKey } from './past-keys.js';
import type { UndeletePorts } from './ports.js';
import { readNow } from './present-objects.js';

export const namespaceKey = (root: ByteString, namespace: string): ByteString =>
  `${root}namespaces/${fromBytes(Buffer.from(namespace))}`;

export function isMarkedForDeletion(value: Uint8Array): boolean {
  const described = describeValue(value);
  return described.kind === 'object' && isBeingDeleted(described.tree);
}

/** An object that was marked for deletion is deleted again as soon as it is back. */
export const isMarkedObject = ({ key, content }: StoredKey): boolean =>
  isRegistryKey(key, content) && isMarkedForDeletion(content);

/** Returns the given namespaces that are Terminating now. */
export async function findTerminating(
  root: ByteString,
  namespaces: readonly string[],
  ports: UndeletePorts,
): Promise<readonly string[]> {
  const names = new Map(namespaces.map((name) => [namespaceKey(root, name), name]));
  const found = await readNow(names.keys(), ports);
  return found
    .filter(({ content }) => isMarkedForDeletion(content))
    .flatMap(({ key }) => names.get(key) ?? []);
}
