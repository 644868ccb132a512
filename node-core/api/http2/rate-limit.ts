import type { RateBound } from './limits.js';

/** Limits a rate with a token bucket. */
export class RateLimit {
  readonly #bound: RateBound;
  readonly #nowMs: () => number;
  #tokens: number;
  #filledMs: number;

  constructor(bound: RateBound, nowMs: () => number) {
    this.#bound = bound;
    this.#nowMs = nowMs;
    this.#tokens = bound.burst;
    this.#filledMs = nowMs();
  }

  /** @returns false if the limit is exceeded */
  take(): boolean {
    if (this.#tokens < 1) {
      this.#refill();
    }
    this.#tokens -= 1;
    return this.#tokens >= 0;
  }

  /**
   * Refills the bucket. This reads the clock, so it runs only when the bucket is empty: `take` is called for
   * every frame.
   */
  #refill(): void {
    const nowMs = this.#nowMs();
    const earned = ((nowMs - this.#filledMs) / 1_000) * this.#bound.perSecond;
    this.#tokens = Math.min(this.#bound.burst, earned);
    this.#filledMs = nowMs;
  }
}
