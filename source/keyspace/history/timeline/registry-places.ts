import type { ByteString } from '../../../base/bytes/byte-string.js';
import { findKindDirectory, resourceName } from '../../../kubernetes/codec/registry-key.js';

export interface RegistryPlace {
  readonly root: ByteString;
  /** The name that `kubectl` uses. */
  readonly resource: string;
  readonly namespace: ByteString | undefined;
  readonly name: ByteString;
}

/** Undefined for a key outside the directories of kinds, such as a key of Calico or k3s. */
export function findRegistryPlace(roots: readonly ByteString[], key: ByteString): RegistryPlace | undefined {
  const root = roots.find((each) => key.startsWith(each));
  const directory = root === undefined ? undefined : findKindDirectory(root, key);
  if (root === undefined || directory === undefined) {
    return undefined;
  }
  const rest = key.slice(root.length + directory.join('/').length + 1);
  const slash = rest.indexOf('/');
  const namespace = slash < 0 ? undefined : rest.slice(0, slash);
  return { root, resource: resourceName(directory), namespace, name: rest.slice(slash + 1) };
}

/** The namespaces of the Leases that controllers, API servers and nodes renew every few seconds. */
export const leaseNamespaces: readonly ByteString[] = ['kube-system', 'kube-node-lease'];

export const isSystemLease = (place: RegistryPlace | undefined): boolean =>
  place?.resource === 'leases' && leaseNamespaces.includes(place.namespace ?? '');
