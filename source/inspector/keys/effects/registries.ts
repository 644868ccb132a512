import { type ByteString, prefixEnd, rangeEnd, rangeStart } from '../../../base/bytes/byte-string.js';
import { childOf } from '../../../keyspace/tree/child.js';
import type { ListingPorts } from '../../../keyspace/tree/listing.js';
import { defaultSeparator } from '../../../keyspace/tree/separator.js';
import { registrySign } from '../../../kubernetes/codec/registry-children.js';

/**
 * Finds top-level directories in which a Kubernetes API server keeps its objects. Every such registry has the
 * key range that this asks for, and it is small, so that they appear before the root is counted. The root's
 * listing later confirms or removes them.
 */
export async function findRegistries(
  roots: readonly ByteString[],
  revision: number | undefined,
  { range, budget }: ListingPorts,
  signal: AbortSignal,
): Promise<readonly ByteString[]> {
  const seen = new Set<ByteString>();
  for (const root of roots) {
    const sign = registrySign(root);
    await budget.waitForRequest(signal);
    const asked = { key: rangeStart(sign), rangeEnd: rangeEnd(prefixEnd(sign)), limit: 1, keysOnly: true };
    const { count } = await range({ ...asked, serializable: true, revision: revision ?? 0 }, { signal });
    budget.countKeysVisited(count);
    if (count > 0) {
      seen.add(childOf('', root, defaultSeparator).path);
    }
  }
  return [...seen];
}
