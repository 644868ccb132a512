import type { PastRange } from '../../../../node-core/offline/history/log-history.js';
import {
  type RangeRequest,
  type RangeResponse,
  ResponseOp,
  RangeRequest_SortOrder as SortOrder,
  RangeRequest_SortTarget as SortTarget,
  type TxnRequest,
} from '../../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { fromBytes, keyAfter, toBytes } from '../../../base/bytes/byte-string.js';
import type { CallOptions, KvApi } from '../../../etcd/client/api.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import { isCompacted } from '../../../etcd/client/read-failure.js';
import { ResponseSize } from '../../../etcd/client/response-size.js';
import { NoLogError, type Past } from './past.js';
import { BeyondReachError, explainLogBeginning, UnknownPastError } from './past-errors.js';

type Request = Partial<RangeRequest>;

/** Reads whose revision is compacted continue from the WAL. Writes go to etcd as they are. */
export function createPastKv(past: Past, isWanted: (revision: number | undefined) => boolean): KvApi {
  const stored = () => past.storedClient.kv;
  /** Returns etcd's refusal if the WAL is to respond in its place, and throws any other error. */
  const takeRefusal = (error: unknown, requests: readonly Request[], options?: CallOptions): EtcdError => {
    const isRefusal = error instanceof EtcdError && isCompacted(error);
    if (!isRefusal || options?.skipsWal === true || !requests.some(({ revision }) => isWanted(revision))) {
      throw error;
    }
    return error;
  };
  const range: KvApi['range'] = (request, options) =>
    stored()
      .range(request, options)
      .catch((error: unknown) => readRange(past, request, takeRefusal(error, [request], options), options));
  return {
    range,
    async *rangeStream(request, options) {
      let rest = request;
      try {
        for await (const chunk of stored().rangeStream(request, options)) {
          rest = requestAfter(rest, chunk);
          yield chunk;
        }
      } catch (error) {
        yield* readChunks(past, rest, takeRefusal(error, [request]), options);
      }
    },
    async txn(request, options) {
      try {
        return await stored().txn(request, options);
      } catch (error) {
        const ranges = listPlainRanges(request);
        const refusal = takeRefusal(error, ranges, options);
        // etcd has checked the permissions for all ranges. It may still have some of them, if their revisions differ.
        const responses = (await areAllCompacted(stored(), ranges, options))
          ? await readRanges(past, ranges, refusal, options)
          : await Promise.all(ranges.map((each) => range(each, options)));
        return {
          header: responses[0]?.header,
          succeeded: true,
          responses: responses.map((responseRange) => ResponseOp.create({ responseRange })),
        };
      }
    },
    put: (request, options) => stored().put(request, options),
    deleteRange: (request, options) => stored().deleteRange(request, options),
    compact: (request, options) => stored().compact(request, options),
  };
}

/** Empty unless the transaction only reads, and has no comparison: comparisons are about the present. */
function listPlainRanges({ compare = [], success = [] }: Partial<TxnRequest>): readonly Request[] {
  const ranges = success.flatMap(({ requestRange }) => requestRange ?? []);
  return compare.length === 0 && ranges.length === success.length ? ranges : [];
}

/** @param ranges etcd has refused at least one of them */
async function areAllCompacted(
  kv: KvApi,
  ranges: readonly Request[],
  options?: CallOptions,
): Promise<boolean> {
  const revisions = new Set(ranges.map(({ revision = 0 }) => revision));
  if (revisions.size === 1) {
    return true;
  }
  const newest = { key: ranges[0]?.key ?? new Uint8Array(), revision: Math.max(...revisions) };
  return (
    !revisions.has(0) &&
    kv.range({ ...newest, countOnly: true, serializable: true }, options).then(() => false, isCompacted)
  );
}

function requestAfter(request: Request, { kvs }: RangeResponse): Request {
  const last = kvs.at(-1);
  return last === undefined ? request : { ...request, key: toBytes(keyAfter(fromBytes(last.key))) };
}

/** The numbers of keys in the first chunk of a stream, and in any. */
const chunkKeysFirst = 64;
const chunkKeysMax = 5_000;

async function* readChunks(
  past: Past,
  request: Request,
  refusal: EtcdError,
  options: CallOptions | undefined,
): AsyncGenerator<RangeResponse, void> {
  const size = new ResponseSize(chunkKeysFirst, chunkKeysMax);
  for (let rest = request; ;) {
    const chunk = await size.request(chunkKeysMax, (limit) =>
      readRange(past, { ...rest, limit }, refusal, options),
    );
    size.recordResponse(
      chunk.kvs.length,
      chunk.kvs.reduce((sum, { key, value }) => sum + key.length + value.length, 0),
    );
    rest = requestAfter(rest, chunk);
    yield chunk;
    if (!chunk.more || chunk.kvs.length === 0) {
      return;
    }
  }
}

/** The first range finds the reach of the WAL for the others. */
async function readRanges(
  past: Past,
  [first = {}, ...others]: readonly Request[],
  refusal: EtcdError,
  options: CallOptions | undefined,
): Promise<RangeResponse[]> {
  const read = (request: Request) => readRange(past, request, refusal, options);
  return [await read(first), ...(await Promise.all(others.map(read)))];
}

async function readRange(
  past: Past,
  request: Request,
  refusal: EtcdError,
  { signal, isProbe }: CallOptions = {},
): Promise<RangeResponse> {
  const { revision = 0 } = request;
  const order = findOrder(request);
  const ascending = order === undefined ? request : toAscending(request);
  const isListing = request.keysOnly === true || request.countOnly === true;
  const isPreview = isProbe === true || (isListing && past.onPartialRange !== undefined);
  try {
    const { oldestRevision } = await past.reachBack(revision, signal);
    const found = await past.read(
      (history, options) =>
        history.range(
          {
            ...ascending,
            ...(isPreview && { isPreview }),
            ...(past.withUnplaced && { withUnplaced: true }),
          },
          options,
        ),
      signal,
    );
    if (found === undefined) {
      throw new NoLogError(explainLogBeginning(oldestRevision));
    }
    past.reportResponse();
    if (found.isPartial === true) {
      past.onPartialRange?.(request);
    } else if (!isProbe) {
      checkGaps(past, request, found);
    }
    return order === undefined ? found.response : sortResponse(found.response, request, order);
  } catch (error) {
    throw error instanceof NoLogError ? new BeyondReachError(revision, error.message, refusal) : error;
  }
}

/** An empty response for one key would say that it did not exist, so the read of an unknown key fails. */
function checkGaps(past: Past, request: Request, { response, gaps: all }: PastRange): void {
  const { key = new Uint8Array(), rangeEnd, revision = 0, keysOnly, countOnly } = request;
  const gaps = keysOnly || countOnly ? { ...all, withoutValue: [], withoutValueCount: 0 } : all;
  const isOneKey = (rangeEnd?.length ?? 0) === 0 && !countOnly;
  if (isOneKey && gaps.withoutValueCount + gaps.undecidedCount > 0) {
    throw new UnknownPastError(key, revision, gaps.undecidedCount === 0);
  }
  if (!isOneKey || response.kvs.length === 0) {
    past.reportGaps(gaps);
  }
}

type Order = (one: KeyValue, other: KeyValue) => number;

const orders: Readonly<Record<SortTarget, Order>> = {
  [SortTarget.KEY]: (one, other) => Buffer.compare(one.key, other.key),
  [SortTarget.VERSION]: (one, other) => one.version - other.version,
  [SortTarget.CREATE]: (one, other) => one.createRevision - other.createRevision,
  [SortTarget.MOD]: (one, other) => one.modRevision - other.modRevision,
  [SortTarget.VALUE]: (one, other) => Buffer.compare(one.value, other.value),
};

/** Undefined for ascending keys, the order of the WAL's responses. */
function findOrder({ sortTarget = SortTarget.KEY, sortOrder, countOnly }: Request): Order | undefined {
  const order = orders[sortTarget];
  if (countOnly || (sortTarget === SortTarget.KEY && sortOrder !== SortOrder.DESCEND)) {
    return undefined;
  }
  return sortOrder === SortOrder.DESCEND ? (one, other) => order(other, one) : order;
}

const toAscending = (request: Request): Request => ({
  ...request,
  limit: 0,
  keysOnly: request.keysOnly === true && request.sortTarget !== SortTarget.VALUE,
  sortTarget: SortTarget.KEY,
  sortOrder: SortOrder.NONE,
});

function sortResponse(response: RangeResponse, { limit, keysOnly }: Request, order: Order): RangeResponse {
  const kvs = response.kvs.toSorted(order).slice(0, limit || undefined);
  return {
    ...response,
    kvs: keysOnly ? kvs.map((kv) => ({ ...kv, value: new Uint8Array() })) : kvs,
    more: kvs.length < response.kvs.length,
  };
}
