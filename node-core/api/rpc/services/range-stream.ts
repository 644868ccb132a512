import {
  type RangeRequest,
  RangeRequest_SortOrder as SortOrder,
  RangeRequest_SortTarget as SortTarget,
} from '../../../../proto/generated/etcdserverpb.js';
import { isFiltered } from '../../../server/apply/range.js';
import type { Member } from '../../../server/member.js';
import type { StreamContext } from '../transport/call.js';
import { RpcError, StatusCode } from '../transport/status.js';
import { encodeRangeChunk, type HeaderEncoder } from './encode-response.js';
import { PacedClient } from './paced-client.js';
import { checkRange } from './validate.js';

/**
 * Number of keys in the first chunk, as in etcd. The size of each chunk decides the number of keys in the
 * next.
 */
const firstChunkKeys = 10;

/**
 * @throws RpcError for orders and filters that etcd does not stream either: they need the whole range before
 * the first chunk
 */
export function checkRangeStream(request: RangeRequest): void {
  checkRange(request);
  const { sortOrder, sortTarget } = request;
  if (sortOrder !== SortOrder.NONE && (sortOrder !== SortOrder.ASCEND || sortTarget !== SortTarget.KEY)) {
    throw new RpcError(StatusCode.UNIMPLEMENTED, 'RangeStream does not support custom sort orders');
  }
  if (isFiltered(request)) {
    throw new RpcError(StatusCode.UNIMPLEMENTED, 'RangeStream does not support revision filters');
  }
}

/**
 * Sends a range in chunks, which all show the revision of the first chunk. Only the last chunk has a header,
 * the count and `more`. Joined together, the chunks are the response of a Range.
 * @param chunkBytes size to aim for in a chunk, within a factor of two
 */
export async function streamRange(
  member: Pick<Member, 'range'>,
  request: RangeRequest,
  context: StreamContext,
  header: HeaderEncoder,
  chunkBytes: number,
): Promise<void> {
  const client = new PacedClient(context);
  const wanted = request.limit > 0 && !request.countOnly ? request.limit : Number.POSITIVE_INFINITY;
  let limit = firstChunkKeys;
  let sent = 0;
  // Without a sort order, the keys come in key order, whatever the target.
  let from: RangeRequest = { ...request, sortOrder: SortOrder.NONE, sortTarget: SortTarget.KEY };
  let pinned: number | undefined;
  while (!client.isGone) {
    const chunk = await member.range({ ...from, limit: Math.min(limit, wanted - sent) }, context);
    pinned ??= chunk.revision;
    const { last } = chunk.kvs;
    const more = chunk.more && last !== undefined;
    // Keys sent before, and all keys from here to the end of the range.
    const count = sent + chunk.count;
    sent += chunk.kvs.length;
    if (last === undefined || !more || sent >= wanted) {
      await client.send(encodeRangeChunk({ ...chunk, count }, header(pinned)));
      return;
    }
    await client.send(encodeRangeChunk({ ...chunk, more: false, count: 0 }, undefined));
    limit = nextLimit(limit, chunk.kvs.byteLength, chunkBytes);
    from = continueRange(from, last.key, pinned);
  }
}

/**
 * The request for the rest of the range after a key. It is serializable: the caller's permission is already
 * checked, and the revision is fixed.
 */
function continueRange(request: RangeRequest, after: Uint8Array, pinned: number): RangeRequest {
  const key = Buffer.concat([after, Uint8Array.of(0)]);
  return { ...request, key, revision: request.revision > 0 ? request.revision : pinned, serializable: true };
}

/**
 * etcd's rule: double the limit if the chunk was smaller than half the aim, and halve it if larger than twice
 * the aim.
 */
function nextLimit(limit: number, bytes: number, aimBytes: number): number {
  if (bytes < aimBytes / 2) {
    return limit * 2;
  }
  return bytes > aimBytes * 2 ? Math.max(1, Math.floor(limit / 2)) : limit;
}
