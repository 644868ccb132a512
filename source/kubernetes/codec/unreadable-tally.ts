import { formatCount, formatNumber } from '../../base/text/quantities.js';

/** Number of reasons to name. A KMS can give each value a reason of its own. */
const reasonsMax = 3;

/** Counts the values that a selector or a search could not read, by reason. */
export class UnreadableTally {
  readonly #reasons = new Map<string, number>();
  #count = 0;

  get count(): number {
    return this.#count;
  }

  add(reason: string): void {
    this.#count += 1;
    if (this.#reasons.has(reason) || this.#reasons.size < reasonsMax) {
      this.#reasons.set(reason, (this.#reasons.get(reason) ?? 0) + 1);
    }
  }

  /** `3 objects could not be read: damaged: …`. It may contain text from the cluster. */
  describe(noun: string): string {
    const named = [...this.#reasons];
    const others = named.reduce((rest, [, count]) => rest - count, this.#count);
    const reasons = named.map(([reason, count]) =>
      count === this.#count ? reason : `${reason} (${formatNumber(count)})`,
    );
    const rest = others === 0 ? [] : [`other reasons (${formatNumber(others)})`];
    return `${formatCount(this.#count, noun)} could not be read: ${[...reasons, ...rest].join('; ')}`;
  }
}
