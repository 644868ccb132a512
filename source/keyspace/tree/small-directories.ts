/** Lists many small directories with one request, where a listing of each would take at least one request. */

import { type ByteString, prefixEnd, rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import type { RangeBatch } from '../../etcd/ranges/range-batch.js';
import { queryVisits } from '../../etcd/ranges/range-ports.js';
import { childOf } from './child.js';
import { type Discovery, type FoundKey, toFoundKey } from './discovery.js';
import { pageMax } from './estimates.js';
import { keysInOne, type ListingPorts } from './listing.js';
import type { ListingCost } from './listing-cost.js';

interface Directory {
  readonly path: ByteString;
  readonly count?: number | undefined;
}

/** Returns the first directories, as far as they are small and fit one request. A listing reads such a directory whole too. */
export function takeSmall<Each extends Directory>(directories: readonly Each[]): readonly Each[] {
  const small: Each[] = [];
  let keys = 0;
  for (const directory of directories) {
    const { count = Number.POSITIVE_INFINITY } = directory;
    keys += count;
    if (count > pageMax || keys > keysInOne) {
      break;
    }
    small.push(directory);
  }
  return small;
}

/** Reads all keys of each directory. They are undefined for a directory that has grown since it was counted. */
export async function readSmall(
  directories: readonly Directory[],
  revision: number,
  { batch, budget, nowMs }: ListingPorts & { readonly batch: RangeBatch },
  signal: AbortSignal,
): Promise<{ readonly keys: readonly (readonly FoundKey[] | undefined)[]; readonly cost: ListingCost }> {
  await budget.waitForRequest(signal);
  const startMs = nowMs();
  const requests = directories.map(({ path, count = 1 }) => ({
    key: rangeStart(path),
    rangeEnd: rangeEnd(prefixEnd(path)),
    limit: Math.max(1, count),
    keysOnly: true,
    serializable: true,
    revision,
  }));
  const responses = await batch.readRanges(requests, { signal });
  const keysVisited = responses.reduce((sum, { count }) => sum + count, 0);
  const keysRead = responses.reduce((sum, { kvs }) => sum + kvs.length, 0);
  budget.countKeysVisited(keysVisited + queryVisits * responses.length);
  return {
    keys: responses.map(({ kvs, count }) => (kvs.length < count ? undefined : kvs.map(toFoundKey))),
    cost: { requests: 1, keysVisited, keysRead, ms: nowMs() - startMs },
  };
}

/**
 * Finds the children of a directory, and the keys of each child.
 * @param keys all keys of the directory, in byte order
 */
export function listChildren(
  prefix: ByteString,
  keys: readonly FoundKey[],
  separator: ByteString,
): {
  readonly discoveries: readonly Discovery[];
  readonly below: ReadonlyMap<ByteString, readonly FoundKey[]>;
} {
  const below = Map.groupBy(keys, ({ key }) => childOf(prefix, key, separator).path);
  const discoveries = [...below].flatMap(([path, own]): readonly Discovery[] =>
    childOf(prefix, path, separator).directory
      ? [{ kind: 'directory', path, count: own.length }]
      : own.map((found) => ({ kind: 'leaf', found })),
  );
  return { discoveries, below };
}
