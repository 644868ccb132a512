import type { Entropy } from '../../../../node-core/ports/entropy.js';

/** Draws random numbers that are the same for the same seed everywhere (xorshift32 over a scrambled seed). */
export class Random implements Entropy {
  #state: number;

  constructor(seed: number) {
    this.#state = Math.imul(seed ^ 0x9e37_79b9, 0x85eb_ca6b) | 1;
    for (let round = 0; round < 8; round += 1) {
      this.#next();
    }
  }

  /** Returns a whole number in [0, limit). */
  drawBelow(limit: number): number {
    return this.#next() % limit;
  }

  drawBytes(length: number): Uint8Array {
    return Uint8Array.from({ length }, () => this.#next() >>> 24);
  }

  /** Returns a whole number in [low, high]. */
  between(low: number, high: number): number {
    return low + this.drawBelow(high - low + 1);
  }

  chance(probability: number): boolean {
    return this.#next() / 2 ** 32 < probability;
  }

  pick<T>(items: readonly [T, ...T[]]): T {
    return items[this.drawBelow(items.length)] ?? items[0];
  }

  /** Returns another generator, whose numbers do not depend on how many this one still draws. */
  fork(): Random {
    return new Random(this.#next());
  }

  #next(): number {
    let x = this.#state;
    x ^= x << 13;
    x ^= x >>> 17;
    x ^= x << 5;
    this.#state = x;
    return x >>> 0;
  }
}
