/** Finds namespaces that Kubernetes is still deleting. It deletes all that is in them, and creates nothing there. */

import { type ByteString, fromBytes } from '../bytes/byte-string.js';
import { describeValue } from '../kube/describe.js';
import { textAt } from '../kube/tree.js';
import type { ListingPorts } from '../tree/listing.js';
import { readStoredKeys } from './past-keys.js';

export const namespaceKey = (root: ByteString, namespace: string): ByteString =>
  `${root}namespaces/${fromBytes(Buffer.from(namespace))}`;

export function isBeingDeleted(value: Uint8Array): boolean {
  const described = describeValue(value);
  return described.kind === 'object' && textAt(described.tree, 'metadata', 'deletionTimestamp') !== '';
}

/** Returns those of the namespaces that are Terminating now. */
export async function findTerminating(
  root: ByteString,
  namespaces: readonly string[],
  { reads, signal }: { readonly reads: ListingPorts; readonly signal: AbortSignal },
): Promise<readonly string[]> {
  const names = new Map(namespaces.map((name) => [namespaceKey(root, name), name]));
  const wanted = Array.from(names.keys(), (key) => ({ key, revision: 0 }));
  const terminating: string[] = [];
  for await (const page of readStoredKeys(wanted, reads, signal)) {
    terminating.push(
      ...page.flatMap(({ key, value }) => (isBeingDeleted(value) ? (names.get(key) ?? []) : [])),
    );
  }
  return terminating;
}
