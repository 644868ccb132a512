/**
 * Reads any range from kine 0.14, which derives a directory from the range's end, and reads from the key to the end of
 * that directory. Keys that do not start with a slash are kine's own, and are left out.
 */

import { type RangeRequest, RangeResponse } from '../../../proto/generated/etcdserverpb.js';
import {
  type ByteString,
  fromBytes,
  isInRange,
  prefixEnd,
  sharedLength,
  toBytes,
} from '../../base/bytes/byte-string.js';

type Request = Partial<RangeRequest>;
type Bounds = Pick<Request, 'key' | 'rangeEnd'>;

function parseBounds({ key = new Uint8Array(), rangeEnd = new Uint8Array() }: Bounds) {
  const [start, end] = [fromBytes(key), fromBytes(rangeEnd)];
  const from = start < '/' ? '/' : start;
  const to = end === '\0' || end > '0' ? '0' : end;
  const shared = from.slice(0, sharedLength(from, to));
  // kine matches the directory with SQL's LIKE, which has wildcards and ignores case.
  const directory = /^\/([a-z0-9.-]+\/)*/u.exec(shared)?.[0] ?? '/';
  return { from, to, directory };
}

/** Returns the directory that a watch of this range must name. */
export function findDirectory(bounds: Bounds): Required<Bounds> {
  const { directory } = parseBounds(bounds);
  return { key: toBytes(directory), rangeEnd: toBytes(prefixEnd(directory)) };
}

/** Takes up to three requests. */
export async function readInDirectory(
  request: Request,
  send: (request: Request) => Promise<RangeResponse>,
): Promise<RangeResponse> {
  if (!request.rangeEnd?.length) {
    const { header, kvs: found } = await send(request);
    const kvs = found.filter(({ key }) => isInRange(key, request));
    return RangeResponse.create({ header, kvs, count: kvs.length });
  }
  const { from, to, directory } = parseBounds(request);
  const rangeEnd = toBytes(prefixEnd(directory));
  const list = (start: ByteString, more: Request) =>
    send({ ...request, key: toBytes(start), rangeEnd, countOnly: false, ...more });
  if (from < to && to === prefixEnd(directory) && request.countOnly !== true) {
    return list(from, {});
  }
  // kine counts the whole directory if a count is 0. A list with a limit has the right count.
  const counting = { limit: 1, keysOnly: true };
  const { header, count: all } = await list(from, counting);
  const revision = request.revision || (header?.revision ?? 0);
  const isCut = from < to && to < prefixEnd(directory);
  const count = from < to ? all - (isCut ? (await list(to, { ...counting, revision })).count : 0) : 0;
  const limit = request.countOnly === true ? 0 : Math.min(count, request.limit || count);
  const { kvs } = limit === 0 ? { kvs: [] } : await list(from, { limit, revision });
  return RangeResponse.create({ header, kvs, count, more: limit > 0 && limit < count });
}
