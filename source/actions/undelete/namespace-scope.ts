/** Finds the keys of a Kubernetes namespace, which are spread over the directories of all kinds. */

import { type ByteString, fromBytes, prefixEnd, rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import { KeyHistory } from '../../keyspace/history/key-history.js';
import { describeValue } from '../../kubernetes/codec/describe.js';
import { definitionsDirectory } from '../../kubernetes/codec/owners.js';
import { builtInKinds } from '../../kubernetes/objects/built-in-kinds.js';
import { type LostScope, listDeletedKeys } from './find-lost.js';
import { readStoredMap } from './past-keys.js';
import type { LoggedDeletions, UndeletePorts } from './ports.js';
import { isMarkedForDeletion, namespaceKey } from './present-objects.js';
import { findLastDeletion } from './replay-deletions.js';

/**
 * The kinds are the kinds that the cluster had at `revision` or, without a revision, at any time of its history.
 * The search for deleted CRDs makes etcd read its whole history one more time.
 */
export async function findNamespaceScope(
  root: ByteString,
  namespace: string,
  { revision, isAgreed }: { readonly revision: number | undefined; readonly isAgreed: boolean },
  ports: UndeletePorts,
): Promise<LostScope> {
  const prefix = root + definitionsDirectory;
  const definitions = [
    ...(await listKeys(prefix, revision, ports)),
    ...(revision === undefined ? await listDeletedKeys(prefix, isAgreed, ports) : []),
  ];
  const directories = new Set([
    ...builtInKinds.filter(({ isNamespaced }) => isNamespaced).map(({ directory }) => directory),
    ...definitions.map((key) => toDirectory(key.slice(prefix.length))),
  ]);
  const name = fromBytes(Buffer.from(namespace));
  return {
    kind: 'ranges',
    prefixes: Array.from(directories, (directory) => `${root}${directory}${name}/`),
    keys: [namespaceKey(root, namespace)],
    namespace: { root, name: namespace },
  };
}

/** A definition is named `<plural>.<group>`, so a definition that cannot be read hides no objects. */
function toDirectory(definition: ByteString): ByteString {
  const [plural, ...group] = definition.split('.');
  return `${group.join('.')}/${plural}/`;
}

async function listKeys(
  prefix: ByteString,
  revision: number | undefined,
  { client, signal }: UndeletePorts,
): Promise<readonly ByteString[]> {
  const range = { key: rangeStart(prefix), rangeEnd: rangeEnd(prefixEnd(prefix)) };
  const request = { ...range, revision: revision ?? 0, keysOnly: true, serializable: true };
  const { kvs } = await client.kv.range(request, { signal });
  return kvs.map(({ key }) => fromBytes(key));
}

/** Changes of a Namespace while it is deleted: a few conditions, and the end of its finalizers. */
const stepsMax = 50;
const requestsMax = 200;

/**
 * Finds the last revision before somebody began to delete the namespace. Everything in it was still there then.
 * Undefined when the namespace was not deleted, when that revision is compacted, or when the Namespace cannot be read.
 */
export async function findRevisionBeforeDeletion(
  root: ByteString,
  namespace: string,
  ports: UndeletePorts,
): Promise<number | undefined> {
  const { reads, signal } = ports;
  const key = namespaceKey(root, namespace);
  if (ports.log !== undefined) {
    return findInLog(key, ports.log, ports);
  }
  const last = await findLastDeletion(key, false, ports);
  const revision = last.kind === 'exists' ? 0 : last.revision;
  if (revision === undefined) {
    return undefined;
  }
  const history = new KeyHistory({ key, revision, requestsMax }, reads);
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
    } else if (describeValue(step.kv.value).kind !== 'object') {
      return undefined;
    } else if (isMarkedForDeletion(step.kv.value)) {
      deletedFrom = step.kv.modRevision;
    } else {
      return deletedFrom === undefined ? undefined : deletedFrom - 1;
    }
  }
  return undefined;
}

/**
 * The WAL often lacks the value that the Namespace had before its deletion began. The first value that is
 * marked for deletion shows when.
 */
async function findInLog(
  key: ByteString,
  log: LoggedDeletions,
  { reads, signal }: UndeletePorts,
): Promise<number | undefined> {
  const read = async (revision: number) => (await readStoredMap([{ key, revision }], reads, signal)).get(key);
  const { deletions, since } = await log.findDeletions({ prefixes: [], keys: [key] });
  let stored = await read(0);
  let deletedFrom = stored === undefined ? deletions.get(key) : undefined;
  for (let count = 0; count < stepsMax; count += 1) {
    stored = deletedFrom === undefined ? stored : await read(deletedFrom - 1);
    if (stored !== undefined && describeValue(stored.content).kind !== 'object') {
      return undefined;
    }
    if (stored === undefined || !isMarkedForDeletion(stored.content)) {
      return deletedFrom === undefined ? undefined : deletedFrom - 1;
    }
    deletedFrom = stored.modRevision;
    if (deletedFrom <= since) {
      return undefined;
    }
  }
  return undefined;
}
