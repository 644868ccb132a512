import type { Clock } from '../../ports/clock.js';
import type { Entropy } from '../../ports/entropy.js';
import type { WatchHub } from '../../storage/watch/types.js';

/** Sends periodic progress to the watches that requested it. */
export class WatchProgress {
  readonly #watches: WatchHub;
  readonly #clock: Clock;
  readonly #entropy: Entropy;
  readonly #intervalMs: number;
  #nextMs: number;

  constructor(watches: WatchHub, clock: Clock, entropy: Entropy, intervalMs: number) {
    this.#watches = watches;
    this.#clock = clock;
    this.#entropy = entropy;
    this.#intervalMs = intervalMs;
    this.#nextMs = this.#drawNextMs();
  }

  /** Sends progress when it is due. Call it often. */
  tick(): void {
    if (this.#clock.monotonicMs() >= this.#nextMs) {
      this.#watches.notifyProgress();
      this.#nextMs = this.#drawNextMs();
    }
  }

  /**
   * Returns the time of the next progress. Like etcd it adds up to a tenth of the interval, so that members
   * do not send at the same time.
   */
  #drawNextMs(): number {
    const jitterMs = this.#entropy.drawBelow(Math.max(1, Math.floor(this.#intervalMs / 10)));
    return this.#clock.monotonicMs() + this.#intervalMs + jitterMs;
  }
}
