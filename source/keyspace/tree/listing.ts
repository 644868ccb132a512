import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import type { RangeRequest, RangeResponse } from '../../../proto/generated/etcdserverpb.js';
import { type ByteString, rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import { EtcdError, type Grant } from '../../etcd/client/errors.js';
import { joinGrants } from '../../etcd/client/granted-keys.js';
import { isRevisionGone } from '../../etcd/client/read-failure.js';
import {
  describeUnsentKeys,
  queryVisits,
  type RangePorts,
  UnreadableRangeError,
} from '../../etcd/ranges/range-ports.js';
import type { Budget } from './budget.js';
import { type Discovery, toFoundKey } from './discovery.js';
import type { Layout } from './layout.js';
import { type ListingCost, noCost } from './listing-cost.js';
import { ListingPlan, type RangeQuery, type RangeSpec, type Region } from './listing-plan.js';
import { joinResponses, splitRequest } from './readable-parts.js';

export interface ListingPorts extends RangePorts {
  readonly budget: Budget;
  /** Reads how many bytes of the database are in use. Without it, estimates have no upper bound. */
  readonly readDatabaseBytes?: (signal: AbortSignal | undefined) => Promise<number>;
  /** Yields to the event loop during long work, so that key presses are handled. */
  readonly pause?: () => Promise<void>;
}

export interface ListingStart extends Region {
  /** The probable children. A wrong layout costs more requests, but the result is the same. */
  readonly layout?: Layout | undefined;
  /** The revision at which `total` holds, and at which keys are read; the current one when left out. */
  readonly revision?: number | undefined;
  /** True when only `revision` may be read. The listing fails if it is compacted. */
  readonly isPast?: boolean;
  /** True to list the keys that the user may read, in place of failing. The caller must then check `denial`. */
  readonly skipsDenied?: boolean;
}

/** The maximum number of concurrent requests. A member serves about as many in parallel as it has cores. */
const inFlightMax = 3;
/**
 * The approximate limit for the keys that the server visits and sends for one request. This takes it 20 to 40
 * ms. A put waits for one range of the request at most, never for all.
 */
const visitsInOne = 100_000;
export const keysInOne = 1_024;
/** The minimum number of visits that justifies a separate request. */
const visitsWorthOne = 8_000;

type Outcome =
  | { readonly kind: 'responded'; readonly responses: readonly RangeResponse[] }
  | { readonly kind: 'failed'; readonly error: unknown };

interface PendingRequest {
  readonly queries: readonly RangeQuery[];
  readonly signal: AbortSignal | undefined;
  /** Never rejects. */
  readonly settled: Promise<PendingRequest>;
  outcome: Outcome | undefined;
}

/**
 * Lists the children of one directory, as many as the caller wants. All requests are serializable, bounded
 * and without values. They read the same revision as long as the server keeps it.
 */
export class DirectoryListing {
  readonly #ports: ListingPorts;
  readonly #plan: ListingPlan;
  readonly #pending = new Set<PendingRequest>();
  readonly #isPast: boolean;
  readonly #skipsDenied: boolean;
  #denial: EtcdError | undefined;
  #revision: number | undefined;
  #cost = noCost;

  constructor(start: ListingStart, ports: ListingPorts) {
    this.#ports = ports;
    this.#plan = new ListingPlan(start, start.layout);
    this.#revision = start.revision;
    this.#isPast = start.isPast === true;
    this.#skipsDenied = start.skipsDenied === true;
  }

  /** Set after a denied request. From then on, only the keys that the user may read are listed and counted. */
  get denial(): EtcdError | undefined {
    return this.#denial;
  }

  /** True when every child is reported. */
  get done(): boolean {
    return this.#plan.done;
  }

  get cost(): ListingCost {
    return this.#cost;
  }

  /** The revision that is read; undefined before the first response. */
  get revision(): number | undefined {
    return this.#revision;
  }

  /** Children with a smaller path than this are reported. All others are not. */
  get frontier(): ByteString {
    return this.#plan.frontier;
  }

  /**
   * Continues at another revision, or at the current one when it is undefined. Known totals are lost, so the
   * rest of the listing costs more.
   */
  changeRevision(revision: number | undefined): void {
    this.#withdrawAll();
    this.#revision = revision;
    this.#plan.forgetTotals();
  }

  /**
   * Sends the next requests and waits for one response. The result can be empty before the end: check `done`.
   * Rejects with the errors of the range, and can then be called again.
   */
  async readDiscoveries(signal?: AbortSignal): Promise<readonly Discovery[]> {
    await this.#sendRequests(signal);
    const pendingRequests = [...this.#pending];
    if (pendingRequests.length === 0) {
      if (this.done) {
        return [];
      }
      throw new ExpectedError('The counts of this directory do not match its keys; read it again.');
    }
    const pending = await this.#first(pendingRequests);
    this.#pending.delete(pending);
    const { outcome } = pending;
    if (outcome?.kind === 'responded') {
      return this.#takeAll(pending.queries, outcome.responses);
    }
    return this.#handleFailure(pending, outcome?.error, signal);
  }

  /** Sends as many requests as possible before the next response. */
  async #sendRequests(signal: AbortSignal | undefined): Promise<void> {
    const most = this.#revision === undefined ? 1 : inFlightMax;
    const requests = this.#gather(most - this.#pending.size);
    for (const [index, queries] of requests.entries()) {
      // A response that arrives now must not wait for the budget.
      const isPaced = this.#pending.size > 0 && this.#ports.budget.waitMs > 0;
      if (isPaced || this.#pending.size === most) {
        this.#withdraw(requests.slice(index).flat());
        return;
      }
      try {
        await this.#ports.budget.waitForRequest(signal);
      } catch (error) {
        this.#withdraw(requests.slice(index).flat());
        this.#withdrawAll();
        throw error;
      }
      this.#send(queries, signal);
    }
  }

  /** Takes the next queries, and distributes them over this many requests. */
  #gather(requests: number): readonly (readonly RangeQuery[])[] {
    if (requests === 0) {
      return [];
    }
    const most = this.#ports.batch?.most ?? 1;
    const gathered: RangeQuery[] = [];
    let visits = 0;
    let keys = 0;
    for (const query of this.#plan.takeQueries()) {
      gathered.push(query);
      visits += query.visits + queryVisits;
      keys += query.keys;
      if (
        gathered.length >= requests * most ||
        visits >= requests * visitsInOne ||
        keys >= requests * keysInOne
      ) {
        break;
      }
    }
    const share = Math.min(visitsInOne, Math.max(visitsWorthOne, visits / requests));
    return groupQueries(gathered, share, most);
  }

  #send(queries: readonly RangeQuery[], signal: AbortSignal | undefined): void {
    const pending: PendingRequest = {
      queries,
      signal,
      outcome: undefined,
      settled: this.#read(queries, signal).then(
        (responses) => {
          const visits = responses.reduce((sum, { count }) => sum + count + queryVisits, 0);
          this.#ports.budget.countKeysVisited(visits);
          pending.outcome = { kind: 'responded', responses };
          return pending;
        },
        (error: unknown) => {
          pending.outcome = { kind: 'failed', error };
          return pending;
        },
      ),
    };
    this.#pending.add(pending);
  }

  async #read(
    queries: readonly RangeQuery[],
    signal: AbortSignal | undefined,
  ): Promise<readonly RangeResponse[]> {
    const requests = queries.map(({ range }) => rangeRequest(range, this.#revision));
    const { range, batch } = this.#ports;
    const readRanges = (some: readonly Partial<RangeRequest>[]) =>
      batch?.readRanges(some, { signal }) ?? Promise.all(some.map((request) => range(request, { signal })));
    if (this.#denial?.grants !== undefined) {
      return readGrantedParts(requests, this.#denial.grants, readRanges);
    }
    if (!this.#skipsDenied) {
      return readRanges(requests);
    }
    return readRanges(requests).catch((error: unknown) => {
      if (!(error instanceof EtcdError) || error.grants === undefined) {
        throw error;
      }
      this.#denial = error;
      return readGrantedParts(requests, error.grants, readRanges);
    });
  }

  async #first(pendingRequests: readonly PendingRequest[]): Promise<PendingRequest> {
    const settled = pendingRequests.find(({ outcome }) => outcome !== undefined);
    if (settled !== undefined) {
      return settled;
    }
    const startMs = this.#ports.nowMs();
    const first = await Promise.race(pendingRequests.map(({ settled: each }) => each));
    this.#cost = { ...this.#cost, ms: this.#cost.ms + this.#ports.nowMs() - startMs };
    return first;
  }

  #takeAll(queries: readonly RangeQuery[], responses: readonly RangeResponse[]): readonly Discovery[] {
    this.#cost = { ...this.#cost, requests: this.#cost.requests + 1 };
    for (const [index, query] of queries.entries()) {
      const response = responses[index];
      if (response === undefined) {
        this.#plan.withdrawQuery(query);
      } else {
        this.#take(query, response);
      }
    }
    return this.#plan.takeDiscoveries();
  }

  #take(query: RangeQuery, response: RangeResponse): void {
    this.#revision ??= response.header?.revision;
    const { kvs, count } = response;
    const { keysVisited, keysRead } = this.#cost;
    this.#cost = { ...this.#cost, keysVisited: keysVisited + count, keysRead: keysRead + kvs.length };
    if (kvs.length === 0 && count > 0 && query.range.limit > 0) {
      this.#plan.withdrawQuery(query);
      throw new UnreadableRangeError(describeUnsentKeys(count));
    }
    this.#plan.applyResult(query, { keys: kvs.map(toFoundKey), count });
  }

  #handleFailure(
    pending: PendingRequest,
    error: unknown,
    signal: AbortSignal | undefined,
  ): readonly Discovery[] {
    this.#withdraw(pending.queries);
    if (this.#revision !== undefined && !this.#isPast && isRevisionGone(error)) {
      this.changeRevision(undefined);
      return [];
    }
    // The request was cancelled by an earlier caller, not by this one.
    if (pending.signal?.aborted === true && signal?.aborted !== true) {
      return [];
    }
    this.#withdrawAll();
    throw error;
  }

  #withdraw(queries: readonly RangeQuery[]): void {
    for (const query of queries) {
      this.#plan.withdrawQuery(query);
    }
  }

  /** Withdraws all queries, and ignores the responses that are still to come. */
  #withdrawAll(): void {
    for (const { queries } of this.#pending) {
      this.#withdraw(queries);
    }
    this.#pending.clear();
  }
}

/** Groups queries into requests with about this many visits each. */
function groupQueries(
  queries: readonly RangeQuery[],
  visitsInEach: number,
  most: number,
): readonly (readonly RangeQuery[])[] {
  const requests: RangeQuery[][] = [];
  let [visits, keys] = [0, 0];
  for (const query of queries) {
    const last = requests.at(-1);
    if (last === undefined || last.length === most || visits >= visitsInEach || keys >= keysInOne) {
      requests.push([query]);
      [visits, keys] = [0, 0];
    } else {
      last.push(query);
    }
    visits += query.visits + queryVisits;
    keys += query.keys;
  }
  return requests;
}

function rangeRequest(range: RangeSpec, revision: number | undefined) {
  return {
    key: rangeStart(range.from),
    rangeEnd: rangeEnd(range.to),
    limit: range.limit,
    keysOnly: true,
    countOnly: range.limit === 0,
    serializable: true,
    revision: revision ?? 0,
  };
}

type Request = Partial<RangeRequest> & Pick<RangeRequest, 'key' | 'rangeEnd' | 'limit'>;

/** Reads ascending ranges as if only the keys existed that the user may read. */
async function readGrantedParts(
  requests: readonly Request[],
  grants: readonly Grant[],
  readRanges: (requests: readonly Partial<RangeRequest>[]) => Promise<readonly RangeResponse[]>,
): Promise<readonly RangeResponse[]> {
  const readable = joinGrants(grants, 'mayRead');
  const parts = requests.map((request) => splitRequest(request, readable));
  const responses = [...(await readRanges(parts.flat()))];
  const header = responses[0]?.header;
  return requests.map((request, index) => ({
    ...joinResponses(request, responses.splice(0, parts[index]?.length)),
    header,
  }));
}
