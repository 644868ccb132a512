import { stepGenerator } from './seeded-random.js';

/** Like `seededRandom`, but it takes the remainder of the random bits. Recorded seeds depend on that. */
export class Dice {
  #state: number;

  constructor(seed: number) {
    this.#state = seed;
  }

  /** Returns a whole number in `[0, limit)`. */
  below(limit: number): number {
    const [state, bits] = stepGenerator(this.#state);
    this.#state = state;
    return bits % limit;
  }

  chance(percent: number): boolean {
    return this.below(100) < percent;
  }

  pick<T>(items: readonly [T, ...T[]]): T {
    return items[this.below(items.length)] ?? items[0];
  }
}
