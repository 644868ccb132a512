/** Flow control: limits what is in flight to one follower. */

import { invariant } from './invariant.js';
import type { RaftConfig } from './types.js';

export type InflightLimits = Pick<RaftConfig, 'maxInflightMessages' | 'maxInflightBytes'>;

interface Inflight {
  readonly lastIndex: number;
  readonly bytes: number;
}

/** A ring buffer of the append messages that a peer has not responded. */
export class Inflights {
  readonly #capacity: number;
  readonly #maxBytes: number;
  readonly #messages: Inflight[] = [];
  #start = 0;
  #count = 0;
  #bytes = 0;

  constructor({ maxInflightMessages, maxInflightBytes }: InflightLimits) {
    this.#capacity = maxInflightMessages;
    this.#maxBytes = maxInflightBytes ?? Number.POSITIVE_INFINITY;
  }

  get count(): number {
    return this.#count;
  }

  get isFull(): boolean {
    return this.#count === this.#capacity || this.#bytes >= this.#maxBytes;
  }

  /**
   * @param lastIndex higher than the index that was added before
   * @param bytes size of the payload
   */
  add(lastIndex: number, bytes: number): void {
    invariant(!this.isFull, 'no message is added to a full window', { capacity: this.#capacity });
    this.#messages[(this.#start + this.#count) % this.#capacity] = { lastIndex, bytes };
    this.#count += 1;
    this.#bytes += bytes;
  }

  /** Removes the messages that end at or before `index`, because the peer has acknowledged it. */
  freeThrough(index: number): void {
    while (this.#count > 0) {
      const oldest = this.#messages[this.#start];
      if (oldest === undefined || oldest.lastIndex > index) {
        return;
      }
      this.#start = (this.#start + 1) % this.#capacity;
      this.#count -= 1;
      this.#bytes -= oldest.bytes;
    }
  }

  clear(): void {
    this.#start = 0;
    this.#count = 0;
    this.#bytes = 0;
  }
}
