import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import type { RangeRequest, RangeResponse } from '../../../proto/generated/etcdserverpb.js';
import type { RangeBatch, ReadOptions } from './range-batch.js';

export type RangeFunction = (request: Partial<RangeRequest>, options: ReadOptions) => Promise<RangeResponse>;

/** Reads a range in chunks. Rejects with the kind `unimplemented` when the server does not support it. */
export type RangeStreamFunction = (
  request: Partial<RangeRequest>,
  options: ReadOptions,
) => AsyncIterable<RangeResponse>;

export interface RangePorts {
  readonly range: RangeFunction;
  /** Reads large ranges faster, where the server supports it. */
  readonly stream?: RangeStreamFunction | undefined;
  /** Reads several ranges in one request. Without it, each range is a request. */
  readonly batch?: RangeBatch | undefined;
  /** Limits the rate of the reads. */
  readonly budget?: {
    waitForRequest(signal: AbortSignal | undefined): Promise<void>;
    countKeysVisited(keys: number): void;
  };
  /** A clock in milliseconds, to measure the time of a request. */
  readonly nowMs: () => number;
}

/** Cost of a query in addition to the keys that the server visits, in visits. */
export const queryVisits = 20;

/** The server counts keys that it does not send. Without this error a reader would request them forever. */
export class UnreadableRangeError extends ExpectedError {
  override readonly name = 'UnreadableRangeError';
}

export const describeUnsentKeys = (count: number): string =>
  `The server counts ${count} keys here, but sends none; check that the endpoint is an etcd.`;
