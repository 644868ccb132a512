import type { RangeRequest, RangeResponse } from '../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import {
  type ByteString,
  fromBytes,
  keyAfter,
  prefixEnd,
  rangeEnd,
  rangeStart,
} from '../../base/bytes/byte-string.js';
import { isRevisionGone, isTooLarge, isUnimplemented } from '../client/read-failure.js';
import { bytesOfVisit } from '../client/response-size.js';
import { describeUnsentKeys, queryVisits, type RangePorts, UnreadableRangeError } from './range-ports.js';
import { measureBytes, type PageSizes, type ScanJob, ScanPlan, type ScanQuery } from './scan-plan.js';

/** The keys to read, and how to read them. */
export interface ScanStart {
  readonly prefix: ByteString;
  /** Narrows the scan to the keys of the prefix in [from, to). Any range is inside the empty prefix. */
  readonly from?: ByteString;
  readonly to?: ByteString;
  /** True to request `from` as a single key. The read then fails if the WAL lacks that key's state. */
  readonly isOneKey?: boolean;
  /** The newest revision if it is undefined or 0. */
  readonly revision?: number | undefined;
  /** True when only `revision`, or the revision of the first response, may be read. The scan fails if it is compacted. */
  readonly isPast?: boolean;
  readonly withValues: boolean;
  /** The scan ends after this many keys. */
  readonly limit?: number | undefined;
  /** The keys of the first page, for a reader that shows them at once. */
  readonly firstKeys?: number;
  /** True for a reader that may stop after any page. Nothing is then read ahead, and the pages grow slowly. */
  readonly isOnDemand?: boolean;
}

/** A key that was read. It has its value when the scan reads values. */
export interface ScannedKey extends Omit<KeyValue, 'key' | 'value'> {
  readonly key: ByteString;
  readonly value?: Uint8Array;
}

export interface ScanCost {
  readonly requests: number;
  /** Bytes of the keys and values that the scan has returned, without the overhead of the protocol. */
  readonly bytes: number;
}

/** A change of revision: from `key` on, keys are from a later revision, because `fromRevision` was compacted. */
export interface ScanShift {
  readonly key: ByteString;
  readonly fromRevision: number;
}

const pageSizes = {
  values: { first: 32, perSample: 128, page: 2_000, uncut: 128 },
  /** Each probe is a request of its own on kine, on a learner, and for a user who may read only parts of the range. */
  valuesWithoutBatches: { first: 32, perSample: 500, page: 500, uncut: 4_000 },
  /** Before 3.7, etcd loads the values of these keys too, and no response shows their size. */
  names: { first: 500, perSample: 500, page: 500, uncut: 1_500 },
} as const satisfies Record<string, PageSizes>;

const onDemandKeysMax = 500;

/** With two requests, etcd works while the client does. Four doubled the p99 of a concurrent writer on two cores. */
const inFlightMin = 2;
const inFlightMax = 16;
/** The time that etcd needs for a page. A longer round trip leaves room for more requests on their way. */
const pageMs = 8;
/** The budget's share for a key that etcd only counts in its index. Loading a key takes etcd over ten times as long. */
const countedShare = 0.25;

/**
 * Reads every key of a range in byte order, page by page, at one revision as long as the server keeps it. etcd loads each
 * value once, and a few pages are read ahead. After the first page, a server that streams ranges gets a single request.
 * After a failure the scan can continue where it was.
 */
export class KeyScan {
  readonly #start: ScanStart;
  readonly #end: ByteString;
  readonly #ports: RangePorts;
  #plan: ScanPlan;
  /** Each resolves when its job has ended, and never rejects. */
  readonly #running = new Set<Promise<void>>();
  #failure: { readonly error: unknown } | undefined;
  /** The signal of the latest call, which also ends the requests that read ahead. */
  #signal: AbortSignal | undefined;
  #revision: number | undefined;
  #first: RangeResponse | undefined;
  #shifts: readonly ScanShift[] = [];
  #scanned = 0;
  #requests = 0;
  #bytes = 0;
  #roundTripMs: number | 'unmeasured' | 'measuring' = 'unmeasured';
  #streaming: 'on' | 'off' | 'done';
  /** The open stream, and the signal that it was opened with. Another signal needs a new stream. */
  #stream: { readonly chunks: AsyncIterator<RangeResponse, void>; readonly signal: unknown } | undefined;
  #position: ByteString;

  constructor(start: ScanStart, ports: RangePorts) {
    const { prefix, from = prefix, to = prefixEnd(prefix), revision, limit, isOnDemand } = start;
    this.#start = start;
    this.#end = to;
    this.#ports = ports;
    this.#position = from;
    this.#revision = revision || undefined;
    this.#streaming = ports.stream === undefined || limit !== undefined || isOnDemand === true ? 'off' : 'on';
    this.#plan = this.#planRest();
  }

  get done(): boolean {
    return this.#streaming === 'done' || this.#plan.isDone;
  }

  /** The response with the first page. It has the header, and the count of the whole range. */
  get first(): RangeResponse | undefined {
    return this.#first;
  }

  /** Number of keys that were returned. */
  get scanned(): number {
    return this.#scanned;
  }

  /** The first key that was not returned yet. */
  get position(): ByteString {
    return this.#position;
  }

  /** The revision that is read now; undefined before the first response. */
  get revision(): number | undefined {
    return this.#revision;
  }

  /** The changes of revision, in order. Empty when all keys are from one revision. */
  get shifts(): readonly ScanShift[] {
    return this.#shifts;
  }

  get cost(): ScanCost {
    return { requests: this.#requests, bytes: this.#bytes };
  }

  /** Like `nextPage`, with each key as a string. */
  async next(signal?: AbortSignal): Promise<readonly ScannedKey[]> {
    return (await this.nextPage(signal)).map((kv) => toScannedKey(kv, this.#start.withValues));
  }

  /**
   * Reads the next keys, as views into their response. An empty result does not mean the end: check `done`. Rejects with
   * the errors of the range. One call at a time.
   */
  async nextPage(signal?: AbortSignal): Promise<readonly KeyValue[]> {
    if (this.done) {
      return [];
    }
    this.#signal = signal;
    const page = await (this.#isStreaming() ? this.#readChunk() : this.#readPage()).catch((error: unknown) =>
      this.#shiftRevision(error),
    );
    const last = page.at(-1);
    this.#position = last === undefined ? this.#position : keyAfter(fromBytes(last.key));
    this.#scanned += page.length;
    this.#bytes += measureBytes(page);
    return page;
  }

  get #sizes(): PageSizes {
    const { withValues, firstKeys, isOnDemand } = this.#start;
    const ofValues = (this.#ports.batch?.most ?? 1) > 1 ? pageSizes.values : pageSizes.valuesWithoutBatches;
    const sizes = withValues ? ofValues : pageSizes.names;
    const first = firstKeys ?? sizes.first;
    const page = isOnDemand === true ? Math.min(onDemandKeysMax, Math.max(first, this.#scanned)) : sizes.page;
    return { ...sizes, first, page, perSample: Math.min(sizes.perSample, Math.max(first, page)) };
  }

  #planRest(): ScanPlan {
    const limit = (this.#start.limit ?? Number.POSITIVE_INFINITY) - this.#scanned;
    return new ScanPlan({ from: this.#position, to: this.#end, limit }, () => this.#sizes);
  }

  /** A stream begins after the first page, which fixes the revision, and only for more keys than the next page has. */
  #isStreaming(): boolean {
    const isLarge = (this.#first?.count ?? 0) > this.#sizes.first + this.#sizes.perSample;
    return this.#streaming === 'on' && isLarge && this.#scanned > 0 && this.#revision !== undefined;
  }

  /** No page is read ahead while a stream may follow. */
  get #readsAhead(): boolean {
    return this.#streaming === 'off' && this.#start.isOnDemand !== true;
  }

  async #readPage(): Promise<readonly KeyValue[]> {
    for (;;) {
      const page = this.#plan.isDone ? [] : this.#plan.takePage();
      if (page === undefined || this.#readsAhead) {
        this.#sendJobs();
      }
      if (page !== undefined) {
        return page;
      }
      if (this.#failure !== undefined) {
        const { error } = this.#failure;
        this.#failure = undefined;
        throw error;
      }
      await Promise.race(this.#running);
    }
  }

  #sendJobs(): void {
    const extra = typeof this.#roundTripMs === 'number' ? Math.floor(this.#roundTripMs / pageMs) : 0;
    const inFlight = this.#readsAhead ? Math.min(inFlightMax, inFlightMin + extra) : 1;
    while (this.#failure === undefined && this.#running.size < inFlight) {
      const job = this.#plan.takeJob(inFlight + 1, this.#ports.batch?.most ?? 1);
      if (job === undefined) {
        return;
      }
      const running = this.#runJob(this.#plan, job, this.#signal).then(() => {
        this.#running.delete(running);
        if (this.#readsAhead) {
          this.#sendJobs();
        }
      });
      this.#running.add(running);
    }
  }

  async #runJob(plan: ScanPlan, job: ScanJob, signal: AbortSignal | undefined): Promise<void> {
    try {
      const responses = await this.#send(job, signal);
      const [response] = responses;
      if (job.kind === 'read' && response?.more === true && response.kvs.length === 0) {
        throw new UnreadableRangeError(describeUnsentKeys(response.count));
      }
      if (plan === this.#plan) {
        this.#first ??= response;
        this.#revision ??= response?.header?.revision;
        plan.apply(job, responses);
      }
    } catch (error) {
      plan.withdraw(job);
      const isOutdated = plan !== this.#plan || (signal?.aborted === true && signal !== this.#signal);
      if (!isOutdated && !(isTooLarge(error) && plan.shrink(job))) {
        this.#failure ??= { error };
      }
    }
  }

  async #send(
    { kind, queries }: ScanJob,
    signal: AbortSignal | undefined,
  ): Promise<readonly RangeResponse[]> {
    const { range, batch, budget, nowMs } = this.#ports;
    const requests = queries.map((query) => this.#toRequest(query));
    await budget?.waitForRequest(signal);
    if (kind === 'cut' && this.#readsAhead) {
      this.#measureRoundTrip(signal);
    }
    const startMs = nowMs();
    const responses = await (kind === 'cut' && batch !== undefined
      ? batch.readRanges(requests, { signal })
      : Promise.all(requests.map((request) => range(request, { signal }))));
    this.#requests += 1;
    if (typeof this.#roundTripMs === 'number') {
      // A busy client may have measured too much.
      this.#roundTripMs = Math.min(this.#roundTripMs, nowMs() - startMs);
    }
    for (const response of responses) {
      this.#countVisits(response);
    }
    return responses;
  }

  /** Times a request that costs the member nothing, so that a busy member is not taken for a distant one. */
  #measureRoundTrip(signal: AbortSignal | undefined): void {
    if (this.#roundTripMs !== 'unmeasured' || (this.#first?.count ?? 0) <= inFlightMin * this.#sizes.page) {
      return;
    }
    this.#roundTripMs = 'measuring';
    this.#requests += 1;
    const { range, nowMs } = this.#ports;
    const startMs = nowMs();
    const request = this.#toRequest({ from: this.#position, to: keyAfter(this.#position), limit: 0 });
    range({ ...request, countOnly: true }, { signal }).then(
      () => {
        this.#roundTripMs = nowMs() - startMs;
      },
      // The pages report the failure.
      () => undefined,
    );
  }

  #toRequest({ from, to, limit }: ScanQuery): Partial<RangeRequest> {
    return {
      key: rangeStart(from),
      ...(this.#start.isOneKey !== true && { rangeEnd: rangeEnd(to) }),
      limit,
      keysOnly: !this.#start.withValues,
      serializable: true,
      revision: this.#revision ?? 0,
    };
  }

  /** The budget counts visits, and sending values costs more than visiting their keys. */
  #countVisits({ kvs, count }: Pick<RangeResponse, 'kvs' | 'count'>): void {
    this.#ports.budget?.countKeysVisited(
      count * countedShare + kvs.length + queryVisits + measureBytes(kvs) / bytesOfVisit,
    );
  }

  async #readChunk(): Promise<readonly KeyValue[]> {
    const [{ budget, stream }, signal] = [this.#ports, this.#signal];
    await budget?.waitForRequest(signal);
    try {
      if (stream !== undefined && (this.#stream === undefined || this.#stream.signal !== signal)) {
        const request = this.#toRequest({ from: this.#position, to: this.#end, limit: 0 });
        this.#stream = { chunks: stream(request, { signal })[Symbol.asyncIterator](), signal };
        this.#requests += 1;
      }
      const { done, value } = (await this.#stream?.chunks.next()) ?? {};
      const kvs = value?.kvs ?? [];
      this.#streaming = done === true ? 'done' : 'on';
      this.#countVisits({ kvs, count: 0 });
      return kvs;
    } catch (error) {
      this.#stream = undefined;
      // A value that is too large for a chunk can still be read alone.
      if (!isUnimplemented(error) && !isTooLarge(error)) {
        throw error;
      }
      this.#streaming = 'off';
      this.#plan = this.#plan.position === this.#position ? this.#plan : this.#planRest();
      return [];
    }
  }

  /** Continues at the current revision after a compaction, unless the scan is bound to its own. */
  #shiftRevision(error: unknown): readonly KeyValue[] {
    if (!isRevisionGone(error) || this.#start.isPast === true || this.#revision === undefined) {
      throw error;
    }
    this.#shifts = [...this.#shifts, { key: this.#position, fromRevision: this.#revision }];
    this.#revision = undefined;
    this.#plan = this.#planRest();
    return [];
  }
}

export function toScannedKey(kv: KeyValue, withValue: boolean): ScannedKey {
  const { createRevision, modRevision, version, lease, value } = kv;
  const key = fromBytes(kv.key);
  return withValue
    ? { key, createRevision, modRevision, version, lease, value }
    : { key, createRevision, modRevision, version, lease };
}
