/** Finds namespaces that Kubernetes is still deleting. It deletes all that is in them, and creates nothing there. */

import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import { isBeingDeleted } from '../../kubernetes/codec/deletion.js';
import { describeValue } from '../../kubernetes/codec/describe.js';
import { type PresentPorts, readNow } from './present-objects.js';

export const namespaceKey = (root: ByteString, namespace: string): ByteString =>
  `${root}namespaces/${fromBytes(Buffer.from(namespace))}`;

export function isMarkedForDeletion(value: Uint8Array): boolean {
  const described = describeValue(value);
  return described.kind === 'object' && isBeingDeleted(described.tree);
}

/** Returns those of the namespaces that are Terminating now. */
export async function findTerminating(
  root: ByteString,
  namespaces: readonly string[],
  ports: Omit<PresentPorts, 'client'>,
): Promise<readonly string[]> {
  const names = new Map(namespaces.map((name) => [namespaceKey(root, name), name]));
  const found = await readNow(names.keys(), ports);
  return found.filter(({ value }) => isMarkedForDeletion(value)).flatMap(({ key }) => names.get(key) ?? []);
}
