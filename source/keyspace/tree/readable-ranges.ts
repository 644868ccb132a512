import type { RangeRequest, RangeResponse } from '../../../proto/generated/etcdserverpb.js';
import { rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import type { Grant } from '../../etcd/client/errors.js';
import { joinGrants, spanOf } from '../../etcd/client/granted-keys.js';

type Request = Partial<RangeRequest> & Pick<RangeRequest, 'key' | 'rangeEnd' | 'limit'>;

/**
 * Reads ascending ranges as if only the keys existed that the user may read. etcd refuses a range as a whole if it
 * reaches beyond them.
 */
export async function readGrantedParts(
  requests: readonly Request[],
  grants: readonly Grant[],
  readRanges: (requests: readonly Request[]) => Promise<readonly RangeResponse[]>,
): Promise<readonly RangeResponse[]> {
  const readable = joinGrants(grants, 'mayRead');
  const parts = requests.map((request) => {
    const wanted = spanOf(request);
    return readable
      .filter(({ from, to }) => from < wanted.to && wanted.from < to)
      .map(({ from, to }) => ({
        ...request,
        key: from > wanted.from ? rangeStart(from) : request.key,
        rangeEnd: to < wanted.to ? rangeEnd(to) : request.rangeEnd,
      }));
  });
  const responses = [...(await readRanges(parts.flat()))];
  const header = responses[0]?.header;
  return requests.map(({ limit }, index) => {
    const own = responses.splice(0, parts[index]?.length);
    return {
      header,
      more: false,
      kvs: own.flatMap(({ kvs }) => kvs).slice(0, limit),
      count: own.reduce((sum, { count }) => sum + count, 0),
    };
  });
}
