import { type ByteString, fromBytes, prefixEnd, rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { registrySign } from '../codec/registry-children.js';
import { isStoredObject } from '../codec/registry-key.js';
import { RegistryProbe } from './registry-probe.js';

/**
 * Returns the first of these roots below which an API server keeps its objects. It costs a key for each root.
 * Rejects with an EtcdError.
 * @param revision 0 for the current revision
 */
export async function findObjectsRoot(
  client: Pick<EtcdClient, 'kv'>,
  roots: readonly ByteString[],
  signal: AbortSignal,
  revision = 0,
): Promise<ByteString | undefined> {
  const probe = new RegistryProbe({
    range: (request) => client.kv.range({ ...request, revision }, { signal }),
  });
  for (const root of roots) {
    const sign = registrySign(root);
    const range = { key: rangeStart(sign), rangeEnd: rangeEnd(prefixEnd(sign)) };
    const [kv] = (await client.kv.range({ ...range, limit: 1, serializable: true, revision }, { signal }))
      .kvs;
    if (
      kv !== undefined &&
      (isStoredObject(fromBytes(kv.key), kv.value) || (await probe.hasApiServer(root)))
    ) {
      return root;
    }
  }
  return undefined;
}
