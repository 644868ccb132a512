import type { Services } from './services.js';

/** Runs a callback at most once in each interval. After a quiet interval it runs at once. */
export class Ticker {
  readonly #services: Services;
  /** A change applies from the next `schedule` on. */
  intervalMs: number;
  readonly #run: () => void;
  #ranMs = Number.NEGATIVE_INFINITY;
  #cancel: (() => void) | undefined;

  constructor(services: Services, intervalMs: number, run: () => void) {
    this.#services = services;
    this.intervalMs = intervalMs;
    this.#run = run;
  }

  schedule(leastDelayMs = 0): void {
    if (this.#cancel !== undefined) {
      return;
    }
    const delayMs = Math.max(leastDelayMs, this.#ranMs + this.intervalMs - this.#services.nowMs());
    if (delayMs <= 0) {
      this.runNow();
    } else {
      this.#cancel = this.#services.after(delayMs, () => this.runNow());
    }
  }

  /** Runs now if a scheduled run is due within this time. */
  runIfDueWithin(delayMs: number): void {
    if (this.#cancel !== undefined && this.#ranMs + this.intervalMs - this.#services.nowMs() <= delayMs) {
      this.runNow();
    }
  }

  runNow(): void {
    this.stop();
    this.#ranMs = this.#services.nowMs();
    this.#run();
  }

  /** Cancels a scheduled run. */
  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }
}
