import { isTooLarge } from './read-failure.js';

/** Target size of a response, in bytes. The member writes it in one piece while other requests wait. */
const targetBytes = 1_000_000;
/** A bulk read gets larger responses only if they arrive within this time. */
const targetMs = 1_000;

/** Bytes of values whose sending costs a member about as much as visiting a key. */
export const bytesOfVisit = 500;

/**
 * Chooses how many values to request at once. Their size is not known, so it starts low and follows the
 * responses.
 */
export class ResponseSize {
  readonly #max: number;
  readonly #bytes: number;
  readonly #growth: number;
  #next: number;

  /**
   * @param first values in the first request
   * @param max values in any request
   * @param bulk a larger target size and faster growth, for a reader of all values
   */
  constructor(first: number, max: number, bulk?: { readonly bytes: number; readonly growth: number }) {
    this.#next = first;
    this.#max = max;
    this.#bytes = bulk?.bytes ?? targetBytes;
    this.#growth = bulk?.growth ?? 2;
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

  /** Adjusts the number of values to the size and the latency of a response. */
  recordResponse(values: number, bytes: number, ms = 0): void {
    if (values === 0) {
      return;
    }
    const inTime = ms === 0 ? this.#bytes : Math.max(targetBytes, (bytes / ms) * targetMs);
    const fitting = Math.floor((Math.min(this.#bytes, inTime) * values) / Math.max(1, bytes));
    this.#next = Math.max(1, Math.min(this.#max, fitting, this.#growth * this.#next));
  }
}
