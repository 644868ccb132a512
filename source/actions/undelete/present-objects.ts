/** Reads what deleted objects refer to, as far as it exists now. */

import { type ByteString, fromBytes, prefixEnd, rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import { isBeingDeleted } from '../../kubernetes/codec/deletion.js';
import { describeValue, type KubeObject } from '../../kubernetes/codec/describe.js';
import { selectFields } from '../../kubernetes/codec/field-selection.js';
import { groupOf } from '../../kubernetes/codec/kind-path.js';
import { findStoredUid } from '../../kubernetes/codec/owners.js';
import { isRegistryKey } from '../../kubernetes/codec/registry-key.js';
import { type KubeMap, listAt, textAt, valueAt } from '../../kubernetes/codec/tree.js';
import { listAddresses, type PresentObjects } from '../../kubernetes/objects/apply-form.js';
import type { KindCatalog } from '../../kubernetes/objects/catalog.js';
import { EtcdObjects, keysOf } from '../../kubernetes/objects/etcd-objects.js';
import { isStableVersion } from '../../kubernetes/objects/versions/lifetime.js';
import { readRelease } from '../../kubernetes/objects/versions/release.js';
import { readStoredKeys, type StoredKey } from './past-keys.js';
import type { UndeletePorts } from './ports.js';

/** By key. An object that is still there does not count as present, because it goes with its namespace. */
type DeletedObjects = ReadonlyMap<ByteString, KubeObject>;

export async function readPresentObjects(
  root: ByteString,
  catalog: KindCatalog,
  objects: DeletedObjects,
  ports: UndeletePorts,
): Promise<Omit<PresentObjects, 'returningVolumes'>> {
  const [owners, volumes, addresses, minor] = await Promise.all([
    findOwners(root, catalog, objects, ports),
    findVolumes(root, catalog, objects, ports),
    readAddresses(root, catalog, objects, ports),
    readMinor(root, objects, ports),
  ]);
  return { owners, volumes, ...addresses, minor };
}

/** Only an object of an alpha or beta version needs the version of Kubernetes. */
async function readMinor(
  root: ByteString,
  objects: DeletedObjects,
  { client, signal }: UndeletePorts,
): Promise<number> {
  if ([...objects.values()].every(({ apiVersion }) => isStableVersion(apiVersion))) {
    return 0;
  }
  const readFirst = async (prefix: string, limit: number) => {
    const range = { key: rangeStart(root + prefix), rangeEnd: rangeEnd(prefixEnd(root + prefix)) };
    const { kvs } = await client.kv.range({ ...range, limit, serializable: true }, { signal });
    return kvs.map(({ value }) => value);
  };
  return (await readRelease(readFirst, undefined)).minor;
}

export async function readNow(
  keys: Iterable<ByteString>,
  { reads, signal }: UndeletePorts,
): Promise<readonly StoredKey[]> {
  const found: StoredKey[] = [];
  for await (const page of readStoredKeys(
    Array.from(keys, (key) => ({ key, revision: 0 })),
    reads,
    signal,
  )) {
    found.push(...page);
  }
  return found;
}

/**
 * Looks for owners by kind and name. An owner is in the same namespace, or in none. An owner that is being deleted
 * does not count, because it would take the restored object with it.
 */
async function findOwners(
  root: ByteString,
  catalog: KindCatalog,
  objects: DeletedObjects,
  ports: UndeletePorts,
): Promise<ReadonlyMap<string, string>> {
  const wanted = new Map<string, ByteString>();
  for (const { tree, namespace } of objects.values()) {
    for (const owner of listAt(tree, 'metadata', 'ownerReferences')) {
      const [group, name] = [groupOf(textAt(owner, 'apiVersion')), textAt(owner, 'name')];
      const kind = catalog.kinds.find((each) => each.group === group && each.kind === textAt(owner, 'kind'));
      if (kind !== undefined && name !== '') {
        wanted.set(textAt(owner, 'uid'), keysOf(root, { kind, namespace, name }).from);
      }
    }
  }
  const found = await readNow(new Set([...wanted.values()].filter((key) => !objects.has(key))), ports);
  const staying = found.filter(({ content }) => !isBeingDeleted(readTree(content)));
  const uids = new Map(staying.map(({ key, content }) => [key, findStoredUid(content)]));
  return new Map(
    Array.from(wanted, ([old, key]) => [old, uids.get(key)] as const).filter(
      (pair): pair is readonly [string, string] => pair[1] !== undefined,
    ),
  );
}

async function findVolumes(
  root: ByteString,
  catalog: KindCatalog,
  objects: DeletedObjects,
  ports: UndeletePorts,
): Promise<PresentObjects['volumes']> {
  const kind = catalog.findServed('', 'persistentvolumes');
  if (kind === undefined) {
    return new Map();
  }
  const claims = [...objects.values()].filter(({ objectKind }) => objectKind === 'PersistentVolumeClaim');
  const names = claims.map(({ tree }) => textAt(tree, 'spec', 'volumeName')).filter((name) => name !== '');
  const keys = new Map(names.map((name) => [keysOf(root, { kind, name }).from, name]));
  const found = await readNow(keys.keys(), ports);
  return new Map(found.map(({ key, content }) => [keys.get(key) ?? '', readTree(content)]));
}

/** Empty if the value is not an object. */
export function readTree(...value: Parameters<typeof describeValue>): KubeMap {
  const described = describeValue(...value);
  return described.kind === 'object' ? described.tree : new Map();
}

const addressFields = selectFields([
  'spec.clusterIP',
  'spec.clusterIPs',
  'spec.ports',
  'spec.healthCheckNodePort',
  'spec.podCIDR',
  'spec.podCIDRs',
]);

/** Reads the addresses and ports of all Services or all Nodes, but only if an object of that kind was deleted. */
async function readAddresses(
  root: ByteString,
  catalog: KindCatalog,
  objects: DeletedObjects,
  { client, signal }: UndeletePorts,
): Promise<Pick<PresentObjects, 'addresses' | 'nodePorts'>> {
  const deleted = new Set(Array.from(objects.values(), ({ objectKind }) => objectKind));
  const kinds = ['services', 'nodes'].flatMap((plural) => catalog.findServed('', plural) ?? []);
  const trees: KubeMap[] = [];
  for (const kind of kinds.filter((each) => deleted.has(each.kind))) {
    for await (const page of new EtcdObjects(client, root).readPages({ kind }, { signal })) {
      const others = page.objects.filter(({ key }) => !objects.has(key));
      trees.push(...others.map(({ value }) => readTree(value, addressFields)));
    }
  }
  const ports = trees.flatMap((tree) => [
    ...listAt(tree, 'spec', 'ports').map((port) => valueAt(port, 'nodePort')),
    valueAt(tree, 'spec', 'healthCheckNodePort'),
  ]);
  return {
    addresses: new Set(trees.flatMap(listAddresses)),
    nodePorts: new Set(ports.filter((port): port is number => typeof port === 'number' && port !== 0)),
  };
}

export const namespaceKey = (root: ByteString, namespace: string): ByteString =>
  `${root}namespaces/${fromBytes(Buffer.from(namespace))}`;

export function isMarkedForDeletion(value: Uint8Array): boolean {
  const described = describeValue(value);
  return described.kind === 'object' && isBeingDeleted(described.tree);
}

/** An object that was marked for deletion is deleted again as soon as it is back. */
export const isMarkedObject = ({ key, content }: StoredKey): boolean =>
  isRegistryKey(key, content) && isMarkedForDeletion(content);

/** Returns the given namespaces that are Terminating now. Kubernetes deletes all in them, and creates nothing there. */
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
