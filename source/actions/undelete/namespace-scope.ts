/** Finds the keys of a Kubernetes namespace, which are spread over the directories of all kinds. */

import type { ByteString } from '../../base/bytes/byte-string.js';
import { KeyHistory } from '../../keyspace/history/key-history.js';
import { EtcdObjects, keysOf } from '../../kubernetes/objects/etcd-objects.js';
import { readCatalog } from '../../kubernetes/objects/read-catalog.js';
import type { LostPorts, LostScope } from './find-lost.js';
import type { PresentPorts } from './present-objects.js';
import { isMarkedForDeletion, namespaceKey } from './terminating.js';

/** @param revision the kinds are those that the cluster had then; the current ones when undefined */
export async function findNamespaceScope(
  root: ByteString,
  namespace: string,
  revision: number | undefined,
  { client, signal }: Pick<PresentPorts, 'client' | 'signal'>,
): Promise<LostScope> {
  const { kinds } = await readCatalog(new EtcdObjects(client, root, revision), signal);
  const namespaced = kinds.filter(({ isNamespaced }) => isNamespaced);
  const prefixes = new Set(namespaced.map((kind) => keysOf(root, { kind, namespace }).from));
  return {
    kind: 'ranges',
    prefixes: [...prefixes],
    keys: [namespaceKey(root, namespace)],
    namespace: { root, name: namespace },
  };
}

/** Changes of a Namespace while it is deleted: a few conditions, and the end of its finalizers. */
const stepsMax = 50;
const requestsMax = 200;

/**
 * Finds the last revision before somebody began to delete the namespace. Everything in it was still there then.
 * Undefined when the namespace was not deleted, or when that revision is compacted.
 */
export async function findRevisionBeforeDeletion(
  root: ByteString,
  namespace: string,
  { reads, signal }: LostPorts,
): Promise<number | undefined> {
  const history = new KeyHistory({ key: namespaceKey(root, namespace), requestsMax }, reads);
  let deletedFrom: number | undefined;
  for (let count = 0; count < stepsMax; count += 1) {
    const step = await history.next(signal);
    if (step === undefined) {
      return undefined;
    }
    if (step.kind === 'deleted') {
      if (deletedFrom !== undefined) {
        return undefined;
      }
      deletedFrom = step.revision;
    } else if (isMarkedForDeletion(step.kv.value)) {
      deletedFrom = step.kv.modRevision;
    } else {
      return deletedFrom === undefined ? undefined : deletedFrom - 1;
    }
  }
  return undefined;
}
