// etcd refuses a range as a whole if it reaches beyond the keys that the user may read.

import type { RangeRequest, RangeResponse } from '../../../proto/generated/etcdserverpb.js';
import { rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import { clipSpans, type KeySpan, spanOf } from '../../etcd/client/granted-keys.js';

type Request = Partial<RangeRequest>;

const noKey = new Uint8Array();

/** Returns a request for each readable part of an ascending range. */
export function splitRequest(request: Request, readable: readonly KeySpan[]): readonly Request[] {
  const wanted = spanOf({ key: request.key ?? noKey, rangeEnd: request.rangeEnd ?? noKey });
  return clipSpans(readable, wanted).map(({ from, to }) => ({
    ...request,
    key: rangeStart(from),
    rangeEnd: rangeEnd(to),
  }));
}

/** Returns the response that `request` would get if only the keys of its parts existed. */
export function joinResponses({ limit }: Request, parts: readonly RangeResponse[]): RangeResponse {
  const all = parts.flatMap((part) => part.kvs);
  const kvs = limit ? all.slice(0, limit) : all;
  return {
    header: parts[0]?.header,
    more: kvs.length < all.length || parts.some(({ more }) => more),
    kvs,
    count: parts.reduce((sum, { count }) => sum + count, 0),
  };
}
