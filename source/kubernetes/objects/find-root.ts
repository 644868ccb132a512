import { type ByteString, prefixEnd, rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { registrySign } from '../codec/registry-children.js';

/**
 * Returns the first of these roots below which an API server keeps its objects. It costs a key for each root.
 * Rejects with an EtcdError.
 * @param revision the current one when it is 0
 */
export async function findObjectsRoot(
  client: Pick<EtcdClient, 'kv'>,
  roots: readonly ByteString[],
  signal: AbortSignal,
  revision = 0,
): Promise<ByteString | undefined> {
  for (const root of roots) {
    const sign = registrySign(root);
    const range = { key: rangeStart(sign), rangeEnd: rangeEnd(prefixEnd(sign)) };
    const request = { ...range, limit: 1, keysOnly: true, serializable: true, revision };
    if ((await client.kv.range(request, { signal })).kvs.length > 0) {
      return root;
    }
  }
  return undefined;
}
