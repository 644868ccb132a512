import type { ByteString } from '../../base/bytes/byte-string.js';

/** A key that matches. */
export interface RankedKey {
  readonly path: ByteString;
  /** A greater score is a better match. */
  readonly score: number;
}

/**
 * Keeps the best of any number of matches in bounded memory. Among equals it keeps the matches that were
 * found first.
 */
export class BestMatches<Match extends RankedKey> {
  readonly #most: number;
  #kept: Match[] = [];
  #least = Number.NEGATIVE_INFINITY;
  #count = 0;

  constructor(most: number) {
    this.#most = most;
  }

  /** Number of all matches, kept or not. */
  get count(): number {
    return this.#count;
  }

  add(match: Match): void {
    this.#count += 1;
    if (match.score <= this.#least) {
      return;
    }
    this.#kept.push(match);
    if (this.#kept.length >= 2 * this.#most) {
      this.#cut();
    }
  }

  /** The best first. */
  listRanked(): readonly Match[] {
    this.#cut();
    return [...this.#kept];
  }

  /** Drops the worst matches. The sort is stable, so earlier matches win among equals. */
  #cut(): void {
    this.#kept = this.#kept.toSorted((one, other) => other.score - one.score).slice(0, this.#most);
    if (this.#kept.length === this.#most) {
      this.#least = this.#kept.at(-1)?.score ?? this.#least;
    }
  }
}
