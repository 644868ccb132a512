import { SimulatedEntropy } from '../../support/ports/simulated-entropy.js';

/** Random choices that a seed repeats. */
export class Dice {
  readonly #entropy: SimulatedEntropy;

  constructor(seed: number) {
    this.#entropy = new SimulatedEntropy(seed);
  }

  drawBelow(limit: number): number {
    return this.#entropy.drawBelow(limit);
  }

  isOneIn(count: number): boolean {
    return this.drawBelow(count) === 0;
  }

  pick<T>(choices: readonly T[]): T {
    return pickInTurn(choices, this.drawBelow(choices.length));
  }

  shuffle<T>(items: readonly T[]): T[] {
    return items
      .map((item) => ({ item, rank: this.drawBelow(2 ** 30) }))
      .toSorted((one, other) => one.rank - other.rank)
      .map(({ item }) => item);
  }
}

export function pickInTurn<T>(choices: readonly T[], turn: number): T {
  const choice = choices[turn % choices.length];
  if (choice === undefined) {
    throw new Error('there is nothing to choose from');
  }
  return choice;
}
