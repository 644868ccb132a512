/** Reads a directory of the key tree from the cluster. */

import { ExpectedError } from '../../../node-core/ports/expected-error.js';
import type { RangeRequest, RangeResponse } from '../../../proto/generated/etcdserverpb.js';
import { type ByteString, rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import { isRevisionGone } from '../../etcd/client/read-failure.js';
import type { Budget } from './budget.js';
import { type Discovery, toFoundKey } from './discovery.js';
import type { Layout } from './layout.js';
import {
  ListingPlan,
  type RangeAnswer,
  type RangeAsk,
  type RangeQuery,
  type Region,
} from './listing-plan.js';
import type { RangeBatch } from './range-batch.js';

export type RangeFunction = (
  request: Partial<RangeRequest>,
  options: { readonly signal?: AbortSignal },
) => Promise<RangeResponse>;

/** Reads a range in chunks. Rejects with the kind `unimplemented` when the server does not support it. */
export type RangeStreamFunction = (
  request: Partial<RangeRequest>,
  options: { readonly signal?: AbortSignal },
) => AsyncIterable<RangeResponse>;

/** The ports of all code that reads keys. */
export interface ListingPorts {
  readonly range: RangeFunction;
  /** Reads large ranges faster, where the server supports it. */
  readonly stream?: RangeStreamFunction;
  /** Reads several ranges in one request. Without it, each range is a request. */
  readonly batch?: RangeBatch;
  readonly budget: Budget;
  /** Lets other events, such as key presses, have their turn during long work. */
  readonly pause?: () => Promise<void>;
  /** A clock in milliseconds, to measure the time of a listing. */
  nowMs(): number;
}

/** The cost of reading so far. */
export interface ListingCost {
  readonly requests: number;
  /** Keys that the server visited for its responses. */
  readonly keysVisited: number;
  /** Keys that were sent. */
  readonly keysRead: number;
  /** Time spent waiting for responses. Parallel requests count once. */
  readonly ms: number;
}

export const noCost: ListingCost = { requests: 0, keysVisited: 0, keysRead: 0, ms: 0 };

export interface ListingStart extends Region {
  /** The probable children. A wrong layout costs more requests, but the result is the same. */
  readonly layout?: Layout | undefined;
  /** The revision at which `total` holds, and at which keys are read; the current one when left out. */
  readonly revision?: number | undefined;
  /** True when only `revision` may be read. The listing fails if it is compacted. */
  readonly isPast?: boolean;
}

/** The server counts keys that it does not send. Without this error a listing would ask for them forever. */
export class UnreadableRangeError extends ExpectedError {
  override readonly name = 'UnreadableRangeError';
}

/** Most requests at the same time. A member serves about as many in parallel as it has cores. */
const requestsOut = 3;
/**
 * Most keys that the server visits and sends for one request, approximately. This takes it 20 to 40 ms. A put
 * waits for one range of the request at most, never for all.
 */
const visitsInOne = 100_000;
const keysInOne = 1_024;
/** Fewest visits that are worth a request of their own, instead of a place in another one. */
const visitsWorthOne = 8_000;
/** Cost of a question in addition to the keys that the server visits, in visits. */
const questionVisits = 20;

type Outcome =
  | { readonly kind: 'answered'; readonly responses: readonly RangeResponse[] }
  | { readonly kind: 'failed'; readonly error: unknown };

/** A request that is not answered yet, and its questions. */
interface Flight {
  readonly questions: readonly RangeQuery[];
  readonly signal: AbortSignal | undefined;
  /** Never rejects. */
  readonly landed: Promise<Flight>;
  outcome: Outcome | undefined;
}

/**
 * Lists the children of one directory, as many as the caller wants. All requests are serializable, bounded
 * and without values. They read the same revision as long as the server keeps it.
 */
export class DirectoryListing {
  readonly #ports: ListingPorts;
  readonly #plan: ListingPlan;
  readonly #flights = new Set<Flight>();
  readonly #isPast: boolean;
  #revision: number | undefined;
  #cost = noCost;

  constructor(start: ListingStart, ports: ListingPorts) {
    this.#ports = ports;
    this.#plan = new ListingPlan(start, start.layout);
    this.#revision = start.revision;
    this.#isPast = start.isPast === true;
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
   * Sends the next requests and waits for one answer. The result can be empty before the end: check `done`.
   * Rejects with the errors of the range, and can then be called again.
   */
  async readDiscoveries(signal?: AbortSignal): Promise<readonly Discovery[]> {
    await this.#ask(signal);
    const flights = [...this.#flights];
    if (flights.length === 0) {
      if (this.done) {
        return [];
      }
      throw new ExpectedError('The counts of this directory do not match its keys; read it again.');
    }
    const flight = await this.#first(flights);
    this.#flights.delete(flight);
    const { outcome } = flight;
    if (outcome?.kind === 'answered') {
      return this.#takeAll(flight.questions, outcome.responses);
    }
    return this.#giveUp(flight, outcome?.error, signal);
  }

  /** Sends as many requests as possible before the next response. */
  async #ask(signal: AbortSignal | undefined): Promise<void> {
    const most = this.#revision === undefined ? 1 : requestsOut;
    const requests = this.#gather(most - this.#flights.size);
    for (const [index, questions] of requests.entries()) {
      // A response that arrives now must not wait for the budget.
      const isPaced = this.#flights.size > 0 && this.#ports.budget.waitMs > 0;
      if (isPaced || this.#flights.size === most) {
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
      this.#send(questions, signal);
    }
  }

  /** Takes the next questions, and distributes them over this many requests. */
  #gather(requests: number): readonly (readonly RangeQuery[])[] {
    if (requests === 0) {
      return [];
    }
    const most = this.#ports.batch?.most ?? 1;
    const gathered: RangeQuery[] = [];
    let visits = 0;
    let keys = 0;
    for (const question of this.#plan.takeQuestions()) {
      gathered.push(question);
      visits += question.visits + questionVisits;
      keys += question.keys;
      if (
        gathered.length >= requests * most ||
        visits >= requests * visitsInOne ||
        keys >= requests * keysInOne
      ) {
        break;
      }
    }
    const share = Math.min(visitsInOne, Math.max(visitsWorthOne, visits / requests));
    return groupQuestions(gathered, share, most);
  }

  #send(questions: readonly RangeQuery[], signal: AbortSignal | undefined): void {
    const flight: Flight = {
      questions,
      signal,
      outcome: undefined,
      landed: this.#answers(questions, signal).then(
        (responses) => {
          const visits = responses.reduce((sum, { count }) => sum + count + questionVisits, 0);
          this.#ports.budget.countKeysVisited(visits);
          flight.outcome = { kind: 'answered', responses };
          return flight;
        },
        (error: unknown) => {
          flight.outcome = { kind: 'failed', error };
          return flight;
        },
      ),
    };
    this.#flights.add(flight);
  }

  async #answers(
    questions: readonly RangeQuery[],
    signal: AbortSignal | undefined,
  ): Promise<readonly RangeResponse[]> {
    const options = signal === undefined ? {} : { signal };
    const requests = questions.map(({ ask }) => rangeRequest(ask, this.#revision));
    const { range, batch } = this.#ports;
    if (batch !== undefined) {
      return batch.readRanges(requests, options);
    }
    return Promise.all(requests.map((request) => range(request, options)));
  }

  async #first(flights: readonly Flight[]): Promise<Flight> {
    const landed = flights.find(({ outcome }) => outcome !== undefined);
    if (landed !== undefined) {
      return landed;
    }
    const startMs = this.#ports.nowMs();
    const first = await Promise.race(flights.map(({ landed: each }) => each));
    this.#cost = { ...this.#cost, ms: this.#cost.ms + this.#ports.nowMs() - startMs };
    return first;
  }

  #takeAll(questions: readonly RangeQuery[], responses: readonly RangeResponse[]): readonly Discovery[] {
    this.#cost = { ...this.#cost, requests: this.#cost.requests + 1 };
    for (const [index, question] of questions.entries()) {
      const response = responses[index];
      if (response === undefined) {
        this.#plan.withdrawQuestion(question);
      } else {
        this.#take(question, response);
      }
    }
    return this.#plan.takeDiscoveries();
  }

  #take(question: RangeQuery, response: RangeResponse): void {
    this.#revision ??= response.header?.revision;
    const { kvs, count } = response;
    const { keysVisited, keysRead } = this.#cost;
    this.#cost = { ...this.#cost, keysVisited: keysVisited + count, keysRead: keysRead + kvs.length };
    if (kvs.length === 0 && count > 0 && question.ask.limit > 0) {
      this.#plan.withdrawQuestion(question);
      throw new UnreadableRangeError(
        `The server counts ${count} keys here, but sends none; check that the endpoint is an etcd.`,
      );
    }
    this.#plan.applyAnswer(question, toRangeAnswer(response));
  }

  #giveUp(flight: Flight, error: unknown, signal: AbortSignal | undefined): readonly Discovery[] {
    this.#withdraw(flight.questions);
    if (this.#revision !== undefined && !this.#isPast && isRevisionGone(error)) {
      this.changeRevision(undefined);
      return [];
    }
    // The request was cancelled by an earlier caller, not by this one.
    if (flight.signal?.aborted === true && signal?.aborted !== true) {
      return [];
    }
    this.#withdrawAll();
    throw error;
  }

  #withdraw(questions: readonly RangeQuery[]): void {
    for (const question of questions) {
      this.#plan.withdrawQuestion(question);
    }
  }

  /** Takes back all questions, and ignores the responses that are still to come. */
  #withdrawAll(): void {
    for (const { questions } of this.#flights) {
      this.#withdraw(questions);
    }
    this.#flights.clear();
  }
}

/** Groups questions into requests with about this many visits each. */
function groupQuestions(
  questions: readonly RangeQuery[],
  visitsInEach: number,
  most: number,
): readonly (readonly RangeQuery[])[] {
  const requests: RangeQuery[][] = [];
  let [visits, keys] = [0, 0];
  for (const question of questions) {
    const last = requests.at(-1);
    if (last === undefined || last.length === most || visits >= visitsInEach || keys >= keysInOne) {
      requests.push([question]);
      [visits, keys] = [0, 0];
    } else {
      last.push(question);
    }
    visits += question.visits + questionVisits;
    keys += question.keys;
  }
  return requests;
}

function toRangeAnswer({ kvs, count }: RangeResponse): RangeAnswer {
  return { keys: kvs.map(toFoundKey), count };
}

function rangeRequest(ask: RangeAsk, revision: number | undefined): Partial<RangeRequest> {
  return {
    key: rangeStart(ask.from),
    rangeEnd: rangeEnd(ask.to),
    limit: ask.limit,
    keysOnly: true,
    countOnly: ask.limit === 0,
    serializable: true,
    revision: revision ?? 0,
  };
}
