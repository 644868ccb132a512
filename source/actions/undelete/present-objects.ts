/** Reads what deleted objects refer to, as far as it exists now. */

import { type ByteString, prefixEnd, rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import { describeValue, type KubeObject } from '../../kubernetes/codec/describe.js';
import { selectFields } from '../../kubernetes/codec/field-selection.js';
import { groupOf } from '../../kubernetes/codec/kind-path.js';
import { findStoredUid } from '../../kubernetes/codec/owners.js';
import { type KubeTree, listAt, textAt, valueAt } from '../../kubernetes/codec/tree.js';
import type { PresentObjects } from '../../kubernetes/objects/apply-form.js';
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
  const [owners, volumes, services, minor] = await Promise.all([
    findOwners(root, catalog, objects, ports),
    findVolumes(root, catalog, objects, ports),
    readServices(root, catalog, objects, ports),
    readMinor(root, objects, ports),
  ]);
  return { owners, volumes, ...services, minor };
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

/** Looks for owners by kind and name. An owner is in the same namespace, or in none. */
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
  const uids = new Map(found.map(({ key, content }) => [key, findStoredUid(content)]));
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
  return new Map(found.map(({ key, content }) => [keys.get(key) ?? '', readReclaimPolicy(content)]));
}

function readReclaimPolicy(value: Uint8Array): string {
  const volume = describeValue(value);
  return volume.kind === 'object' ? textAt(volume.tree, 'spec', 'persistentVolumeReclaimPolicy') : '';
}

const serviceFields = selectFields([
  'spec.clusterIP',
  'spec.clusterIPs',
  'spec.ports',
  'spec.healthCheckNodePort',
]);

/** Reads the addresses and ports of all Services, but only if a Service was deleted. */
async function readServices(
  root: ByteString,
  catalog: KindCatalog,
  objects: DeletedObjects,
  { client, signal }: UndeletePorts,
): Promise<Pick<PresentObjects, 'addresses' | 'nodePorts'>> {
  const addresses = new Set<string>();
  const nodePorts = new Set<number>();
  const kind = catalog.findServed('', 'services');
  if (kind === undefined || ![...objects.values()].some(({ objectKind }) => objectKind === 'Service')) {
    return { addresses, nodePorts };
  }
  const addPort = (port: KubeTree | undefined): void => {
    if (typeof port === 'number' && port !== 0) {
      nodePorts.add(port);
    }
  };
  for await (const page of new EtcdObjects(client, root).readPages({ kind }, { signal })) {
    for (const { value } of page.objects.filter(({ key }) => !objects.has(key))) {
      const service = describeValue(value, serviceFields);
      const spec = service.kind === 'object' ? service.tree.get('spec') : undefined;
      for (const address of [valueAt(spec, 'clusterIP'), ...listAt(spec, 'clusterIPs')]) {
        if (typeof address === 'string' && address !== '' && address !== 'None') {
          addresses.add(address);
        }
      }
      for (const port of listAt(spec, 'ports')) {
        addPort(valueAt(port, 'nodePort'));
      }
      addPort(valueAt(spec, 'healthCheckNodePort'));
    }
  }
  return { addresses, nodePorts };
}
