/** Decides which searches may run without asking. */

import { isLargeRead } from '../../base/large-read.js';
import type { ListingPorts } from '../tree/listing.js';
import { findBytesBound } from './database-bytes.js';
import { estimateValueBytes, readsValues, type SearchExtent, type SearchOptions } from './key-search.js';

/** The names of this many keys take about 3 MB and 150 requests. */
export const cheapKeysMax = 50_000;

/** Bytes of values that the member may load from its database, page by page, without sending them. */
const loadedBytesMax = 256_000_000;

/**
 * Values count even in a search of names, because etcd answers a keys-only range by loading each value and
 * dropping it. The database's size is an upper bound. A larger database may hold mostly old versions, so its
 * values are sampled.
 */
export async function isCheapSearch(
  options: SearchOptions,
  { keys, bytes, revision }: SearchExtent,
  ports: ListingPorts,
  signal: AbortSignal,
): Promise<boolean> {
  if (keys > cheapKeysMax || isLargeRead({ bytes })) {
    return false;
  }
  if (keys === 0 || readsValues(options) || !ports.budget.isPaced) {
    return true;
  }
  const bound = await findBytesBound(ports, signal);
  const isPast = options.revision !== undefined;
  return (
    bound <= loadedBytesMax ||
    (await estimateValueBytes({ ...options, revision }, isPast, { ...ports, signal })) <= loadedBytesMax
  );
}
