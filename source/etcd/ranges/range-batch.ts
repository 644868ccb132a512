import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import {
  RangeRequest,
  RangeResponse,
  RequestOp,
  type TxnRequest,
  type TxnResponse,
} from '../../../proto/generated/etcdserverpb.js';
import { isInvalidRequest, isNoSpace, isUnimplemented } from '../client/read-failure.js';

export interface ReadOptions {
  readonly signal?: AbortSignal | undefined;
  readonly skipsWal?: boolean;
}

/** The calls of a client that read ranges: one, or several in a read-only transaction. */
export interface RangeCalls {
  range(request: Partial<RangeRequest>, options: ReadOptions): Promise<RangeResponse>;
  txn(request: Partial<TxnRequest>, options: ReadOptions): Promise<TxnResponse>;
}

/** The maximum number of operations in a transaction, by etcd's default (`--max-txn-ops`). */
const mostInOne = 128;

/**
 * Reads several ranges in one request, because a request costs as much as twenty small ranges. A transaction
 * of serializable ranges is served by one member alone, at one revision. Some servers accept fewer
 * operations, or no such transaction (kine, a learner). They get fewer ranges from then on, in the end one by
 * one.
 */
export class RangeBatch {
  readonly #calls: RangeCalls;
  #most = mostInOne;

  constructor(calls: RangeCalls) {
    this.#calls = calls;
  }

  /** The maximum number of ranges in one request. */
  get most(): number {
    return this.#most;
  }

  /**
   * Reads ranges, and returns the responses in the same order. More than `most` ranges take several requests.
   */
  async readRanges(
    requests: readonly Partial<RangeRequest>[],
    options: ReadOptions,
  ): Promise<readonly RangeResponse[]> {
    const responses: RangeResponse[] = [];
    while (responses.length < requests.length) {
      responses.push(...(await this.#readSome(requests.slice(responses.length), options)));
    }
    return responses;
  }

  async #readSome(
    requests: readonly Partial<RangeRequest>[],
    options: ReadOptions,
  ): Promise<readonly RangeResponse[]> {
    const [first, second] = requests;
    if (first === undefined) {
      return [];
    }
    if (second === undefined || this.#most === 1) {
      return [await this.#calls.range(first, options)];
    }
    const some = requests.slice(0, this.#most);
    try {
      const success = some.map((each) => RequestOp.create({ requestRange: RangeRequest.create(each) }));
      return toRangeResponses(await this.#calls.txn({ success }, options), some.length);
    } catch (error) {
      if (isNoSpace(error)) {
        // Before 3.4.20 and 3.5.7, a full etcd refuses every transaction, and raises its alarm for each.
        // So even this read raises NOSPACE again if it was disarmed before the defragmentation.
        this.#most = 1;
      } else if (isInvalidRequest(error) || isUnimplemented(error)) {
        this.#most = Math.max(1, Math.floor(some.length / 4));
      } else {
        throw error;
      }
      return this.#readSome(requests, options);
    }
  }
}

function toRangeResponses({ header, responses }: TxnResponse, requested: number): readonly RangeResponse[] {
  const ranges = responses.flatMap(({ responseRange }) => responseRange ?? []);
  if (ranges.length !== requested) {
    throw new MissingResponseError();
  }
  return ranges.map((range) => RangeResponse.create({ ...range, header }));
}

/** The server did not return one response for each range of the transaction. */
class MissingResponseError extends ExpectedError {
  override readonly name = 'UnansweredRangeError';
  readonly kind = 'unimplemented';
}
