import {
  type RangeRequest,
  RangeRequest_SortOrder as SortOrder,
  RangeRequest_SortTarget as SortTarget,
} from '../../../proto/generated/etcdserverpb.js';
import type { Steps } from '../../ports/turns.js';
import { packKeyValues } from '../../storage/mvcc/packed-key-values.js';
import type { RangeReader, StoredKeyValue } from '../../storage/mvcc/types.js';
import type { RangeResult } from './results.js';
import { sortKeyValues } from './sort-key-values.js';

/**
 * Reads a range with its filters, order and limit.
 * @param revision the revision for the response's header
 * @throws CompactedError, FutureRevisionError
 */
export function executeRange(
  reader: RangeReader,
  request: RangeRequest,
  revision: number,
): Steps<RangeResult> {
  return isFiltered(request) || isReordered(request)
    ? readSortedRange(reader, request, revision)
    : readPackedRange(reader, request, revision);
}

/** Returns whether the response must be sorted. Ranges are always read in the order of their keys. */
function isReordered({ sortOrder, sortTarget }: RangeRequest): boolean {
  return sortTarget !== SortTarget.KEY || sortOrder === SortOrder.DESCEND;
}

/** Reads a range without decoding its key-values. */
function* readPackedRange(reader: RangeReader, request: RangeRequest, revision: number): Steps<RangeResult> {
  const limit = Math.max(request.limit, 0);
  const { kvs, count } = yield* reader.packRange(request.key, request.rangeEnd, {
    revision: Math.max(request.revision, 0),
    limit,
    countOnly: request.countOnly,
    keysOnly: request.keysOnly,
  });
  return { revision, kvs, more: limit > 0 && !request.countOnly && count > limit, count };
}

/** Reads a range that must be filtered or sorted before the limit applies. */
function* readSortedRange(reader: RangeReader, request: RangeRequest, revision: number): Steps<RangeResult> {
  const limit = Math.max(request.limit, 0);
  const late = isFiltered(request) || request.sortOrder !== SortOrder.NONE;
  const result = yield* reader.rangeInSteps(request.key, request.rangeEnd, {
    revision: Math.max(request.revision, 0),
    limit: late || limit === 0 ? 0 : limit + 1,
    countOnly: request.countOnly,
  });
  const kept = isFiltered(request) ? result.kvs.filter((kv) => passes(kv, request)) : result.kvs;
  const sorted = yield* sortKeyValues(kept, request);
  const more = limit > 0 && sorted.length > limit;
  const kvs = yield* packKeyValues(more ? sorted.slice(0, limit) : sorted, request.keysOnly);
  return { revision, kvs, more, count: result.count };
}

/** Returns whether the request selects keys by their revisions. */
export function isFiltered(request: RangeRequest): boolean {
  return (
    request.minModRevision !== 0 ||
    request.maxModRevision !== 0 ||
    request.minCreateRevision !== 0 ||
    request.maxCreateRevision !== 0
  );
}

/** Returns whether a key-value passes the filters. A bound of zero means no bound. */
function passes(kv: StoredKeyValue, request: RangeRequest): boolean {
  return (
    kv.modRevision >= (request.minModRevision || Number.NEGATIVE_INFINITY) &&
    kv.modRevision <= (request.maxModRevision || Number.POSITIVE_INFINITY) &&
    kv.createRevision >= (request.minCreateRevision || Number.NEGATIVE_INFINITY) &&
    kv.createRevision <= (request.maxCreateRevision || Number.POSITIVE_INFINITY)
  );
}
