import { type ByteString, prefixEnd, rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import type { ListingPorts } from './listing.js';

/** Counts the keys that begin with `prefix`, at a revision or now. The server visits each of them. */
export async function countKeys(
  prefix: ByteString,
  revision: number | undefined,
  ports: ListingPorts,
  signal?: AbortSignal,
): Promise<number> {
  await ports.budget.waitForRequest(signal);
  const response = await ports.range(
    {
      key: rangeStart(prefix),
      rangeEnd: rangeEnd(prefixEnd(prefix)),
      countOnly: true,
      serializable: true,
      revision: revision ?? 0,
    },
    { signal },
  );
  ports.budget.countKeysVisited(response.count);
  return response.count;
}
