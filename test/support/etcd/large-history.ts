import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { bytes } from './connect.js';

const definitions = '/registry/apiextensions.k8s.io/customresourcedefinitions/';

/**
 * Writes a history in which the kind Shop was created and deleted before many large values, and the kind Cart was
 * created before them and deleted after them. Each kind had the object `one`.
 */
export async function writeLargeHistory(
  { kv }: EtcdClient,
  values: number,
  valueBytes: number,
): Promise<void> {
  const put = (key: string, object: object) =>
    kv.put({ key: bytes(key), value: bytes(JSON.stringify(object)) });
  const listKeys = (plural: string) => [`/registry/acme.io/${plural}/one`, `${definitions}${plural}.acme.io`];
  const create = async (kind: string, plural: string): Promise<void> => {
    const [object = '', definition = ''] = listKeys(plural);
    await put(definition, {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: `${plural}.acme.io` },
      spec: {
        group: 'acme.io',
        scope: 'Cluster',
        names: { kind, plural, singular: kind.toLowerCase() },
        versions: [{ name: 'v1', served: true, storage: true }],
      },
    });
    await put(object, { apiVersion: 'acme.io/v1', kind, metadata: { name: 'one' } });
  };
  const remove = async (plural: string): Promise<void> => {
    for (const key of listKeys(plural)) {
      await kv.deleteRange({ key: bytes(key) });
    }
  };
  await put('/registry/namespaces/default', {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name: 'default' },
  });
  await create('Shop', 'shops');
  await create('Cart', 'carts');
  await remove('shops');
  for (let index = 0; index < values; index += 1) {
    await kv.put({ key: bytes('/large'), value: Buffer.alloc(valueBytes) });
  }
  await remove('carts');
}
