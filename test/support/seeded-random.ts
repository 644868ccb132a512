/** Random numbers that a seed repeats. */
export interface SeededRandom {
  /** Returns a whole number in `[0, limit)`. */
  below(limit: number): number;
  pick<T>(choices: readonly T[]): T;
  chance(percent: number): boolean;
  /** Returns a generator that continues with the same numbers. */
  copy(): SeededRandom;
}

/** One step of the generator mulberry32. Returns the next state, and 32 random bits. */
export function stepGenerator(before: number): readonly [state: number, bits: number] {
  const state = (before + 0x6d2b79f5) | 0;
  let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
  mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed);
  return [state, (mixed ^ (mixed >>> 14)) >>> 0];
}

export function seededRandom(seed: number): SeededRandom {
  let state = seed;
  const below = (limit: number) => {
    const [next, bits] = stepGenerator(state);
    state = next;
    return Math.floor((bits / 2 ** 32) * limit);
  };
  return {
    below,
    pick: (choices) => {
      const choice = choices[below(choices.length)];
      if (choice === undefined) {
        throw new RangeError('nothing to pick from');
      }
      return choice;
    },
    chance: (percent) => below(100) < percent,
    copy: () => seededRandom(state),
  };
}

/** Returns the seed in `TEST_SEED`, which the long tests and the queue vary. Without it, every run has the same seed. */
export function testSeed(): number {
  return Number(process.env['TEST_SEED'] ?? 1);
}
