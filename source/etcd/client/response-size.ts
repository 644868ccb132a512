/** Wanted size of a response, in bytes. The member writes it in one piece while other requests wait. */
const wantedBytes = 1_000_000;
/** Larger responses are only wanted if they arrive within this time, in milliseconds. */
const wantedMs = 1_000;

/** Bytes of values whose sending costs a member about as much as visiting a key. */
export const bytesOfVisit = 500;

/**
 * Chooses how many values to request at once. Their size is not known, so it starts low and follows the
 * responses.
 */
export class ResponseSize {
  readonly #most: number;
  readonly #bytes: number;
  readonly #growth: number;
  #next: number;

  /**
   * @param first values in the first request
   * @param most values in any request
   * @param haste larger responses, and sooner, for a reader who wants all values
   */
  constructor(first: number, most: number, haste?: { readonly bytes: number; readonly growth: number }) {
    this.#next = first;
    this.#most = most;
    this.#bytes = haste?.bytes ?? wantedBytes;
    this.#growth = haste?.growth ?? 2;
  }

  get next(): number {
    return this.#next;
  }

  /** Adjusts the number to the size of a response, and to the time that it took. */
  recordAnswer(values: number, bytes: number, ms = 0): void {
    if (values === 0) {
      return;
    }
    const inTime = ms === 0 ? this.#bytes : Math.max(wantedBytes, (bytes / ms) * wantedMs);
    const fitting = Math.floor((Math.min(this.#bytes, inTime) * values) / Math.max(1, bytes));
    this.#next = Math.max(1, Math.min(this.#most, fitting, this.#growth * this.#next));
  }

  /** Lowers the number after a response would have been too large. */
  shrink(): void {
    this.#next = Math.max(1, Math.floor(this.#next / 4));
  }
}
