import { bufferOf } from './buffer-of.js';
import { type ByteString, fromBytes } from './byte-string.js';

/** A ring begins with this much memory. Most never need all of theirs, and taking it makes V8 collect its whole heap. */
const firstBytes = 1 << 20;

/**
 * Keeps the newest bytes in one piece of memory, and overwrites the oldest. One object for each value would
 * make garbage collection the largest cost at high write rates.
 */
export class ByteRing {
  readonly capacity: number;
  #bytes: Uint8Array;
  /** The same memory. It decodes a part without an object for that part. */
  #buffer: Buffer;
  #next = 0;

  constructor(capacity: number) {
    this.capacity = capacity;
    this.#bytes = new Uint8Array(Math.min(capacity, firstBytes));
    this.#buffer = bufferOf(this.#bytes);
  }

  /** Returns where the next bytes will begin. */
  get next(): number {
    return this.#next;
  }

  /** Adds at most `capacity` bytes. */
  add(bytes: Uint8Array): void {
    if (this.#bytes.length < Math.min(this.capacity, this.#next + bytes.length)) {
      const first = this.#bytes;
      this.#bytes = new Uint8Array(this.capacity);
      this.#bytes.set(first);
      this.#buffer = bufferOf(this.#bytes);
    }
    const room = this.capacity - this.#next;
    if (bytes.length < room) {
      this.#bytes.set(bytes, this.#next);
      this.#next += bytes.length;
      return;
    }
    this.#bytes.set(bytes.subarray(0, room), this.#next);
    this.#bytes.set(bytes.subarray(room), 0);
    this.#next = bytes.length - room;
  }

  /**
   * Returns bytes that were added. The caller knows that they are not overwritten yet. The next `add` may
   * overwrite them, so copy any bytes that you keep.
   */
  read(start: number, length: number): Uint8Array {
    const end = start + length;
    if (end <= this.capacity) {
      return this.#bytes.subarray(start, end);
    }
    const joined = new Uint8Array(length);
    joined.set(this.#bytes.subarray(start));
    joined.set(this.#bytes.subarray(0, end - this.capacity), this.capacity - start);
    return joined;
  }

  readString(start: number, length: number): ByteString {
    const end = start + length;
    return end <= this.capacity
      ? this.#buffer.toString('latin1', start, end)
      : fromBytes(this.read(start, length));
  }
}
