import { isTooLarge } from './read-failure.js';

/** Target size of a response, in bytes. The member writes it in one piece while other requests wait. */
const targetBytes = 1_000_000;

/** Bytes of values whose sending costs a member about as much as visiting a key. */
export const bytesOfVisit = 500;

/**
 * Chooses how many values to request at once. Their size is not known, so it starts low and follows the
 * responses.
 */
export class ResponseSize {
  readonly #max: number;
  #next: number;

  /**
   * @param first values in the first request
   * @param max values in any request
   */
  constructor(first: number, max: number) {
    this.#next = first;
    this.#max = max;
  }

  /**
   * Calls `send` with the number of values to request, at most `remaining`. Retries with a quarter of that
   * while the response is too large. Rejects with any other error, and when a single value is too large.
   */
  async request<T>(remaining: number, send: (values: number) => Promise<T>): Promise<T> {
    for (;;) {
      const values = Math.min(this.#next, remaining);
      try {
        return await send(values);
      } catch (error) {
        if (!isTooLarge(error) || values <= 1) {
          throw error;
        }
        this.#next = Math.max(1, Math.floor(values / 4));
      }
    }
  }

  /** Adjusts the number of values to the size of a response. */
  recordResponse(values: number, bytes: number): void {
    if (values === 0) {
      return;
    }
    const fitting = Math.floor((targetBytes * values) / Math.max(1, bytes));
    this.#next = Math.max(1, Math.min(this.#max, fitting, 2 * this.#next));
  }
}
