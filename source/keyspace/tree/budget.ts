/** The load that reads may put on a member: a steady rate, and a burst after a pause. */
export interface BudgetRates {
  readonly requestsPerSecond: number;
  /** Keys that the server visits for its responses, whether it sends them or not. */
  readonly keysPerSecond: number;
  /** Largest burst, as seconds of the steady rate. */
  readonly savedSeconds: number;
}

/** Rates that take about a tenth of one core of a member, after the first burst. */
export const defaultRates: BudgetRates = {
  requestsPerSecond: 200,
  keysPerSecond: 250_000,
  savedSeconds: 20,
};

/** The maximum number of keys that a command reads or compares without `--limit` or a confirmation. */
export const unaskedKeysMax = 100_000;

/** More than a server can send. */
const unlimitedRates: BudgetRates = { requestsPerSecond: 1e9, keysPerSecond: 1e12, savedSeconds: 1 };

/** Reads of a file disturb no other client, so they never wait. */
export const ratesFor = ({ isPrivate }: { readonly isPrivate?: boolean }): BudgetRates =>
  isPrivate === true ? unlimitedRates : defaultRates;

export interface BudgetClock {
  nowMs(): number;
  /** Waits. @throws when the signal is aborted before the end */
  sleep(delayMs: number, signal: AbortSignal | undefined): Promise<void>;
}

/**
 * A token bucket that rate-limits requests. The cost of a request is known only after its response, so a
 * request may exceed the budget. The next request then waits longer.
 */
export class Budget {
  readonly #rates: BudgetRates;
  readonly #clock: BudgetClock;
  readonly #onUse: () => void;
  #requests: number;
  #keys: number;
  #atMs: number;

  /** @param onUse called whenever a part of the budget is used */
  constructor(rates: BudgetRates, clock: BudgetClock, onUse: () => void = () => {}) {
    this.#rates = rates;
    this.#clock = clock;
    this.#onUse = onUse;
    this.#requests = rates.requestsPerSecond * rates.savedSeconds;
    this.#keys = rates.keysPerSecond * rates.savedSeconds;
    this.#atMs = clock.nowMs();
  }

  /** False if no request ever waits. */
  get isPaced(): boolean {
    return this.#rates !== unlimitedRates;
  }

  /** The used share of the burst, of requests or keys, whichever is greater. At 1, requests have to wait. */
  get usedShare(): number {
    this.#save();
    const { requestsPerSecond, keysPerSecond, savedSeconds } = this.#rates;
    const left = Math.min(this.#requests / requestsPerSecond, this.#keys / keysPerSecond) / savedSeconds;
    return Math.max(0, Math.min(1, 1 - left));
  }

  /** Wait before the next request, in milliseconds. */
  get waitMs(): number {
    this.#save();
    const { requestsPerSecond, keysPerSecond } = this.#rates;
    const requestsMs = ((1 - this.#requests) / requestsPerSecond) * 1_000;
    const keysMs = (-this.#keys / keysPerSecond) * 1_000;
    return Math.max(0, requestsMs, keysMs);
  }

  async waitForRequest(signal: AbortSignal | undefined): Promise<void> {
    for (let waitMs = this.waitMs; waitMs > 0; waitMs = this.waitMs) {
      await this.#clock.sleep(Math.ceil(waitMs), signal);
    }
    this.#requests -= 1;
    this.#onUse();
  }

  /** Counts the keys that the server visited for a response. */
  countKeysVisited(keysVisited: number): void {
    this.#save();
    this.#keys -= keysVisited;
    this.#onUse();
  }

  #save(): void {
    const nowMs = this.#clock.nowMs();
    const seconds = Math.max(0, nowMs - this.#atMs) / 1_000;
    this.#atMs = nowMs;
    const { requestsPerSecond, keysPerSecond, savedSeconds } = this.#rates;
    this.#requests = Math.min(requestsPerSecond * savedSeconds, this.#requests + seconds * requestsPerSecond);
    this.#keys = Math.min(keysPerSecond * savedSeconds, this.#keys + seconds * keysPerSecond);
  }
}
