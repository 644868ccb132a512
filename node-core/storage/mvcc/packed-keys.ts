import { type ByteString, fromBytes } from '../../formats/schema/byte-string.js';

/** Factor by which full arrays grow beyond the size that they need. */
const growth = 1.5;

/** Sorted keys, packed into one array of bytes. Places count from 0. */
export class PackedKeys {
  #bytes: Buffer;
  /** End of each key, which is the start of the next key. */
  #ends: Uint32Array;
  #length: number;

  constructor(bytes = new ArrayBuffer(0), ends = new Uint32Array(0)) {
    this.#bytes = Buffer.from(bytes);
    this.#ends = ends;
    this.#length = ends.length;
  }

  get length(): number {
    return this.#length;
  }

  at(place: number): ByteString {
    return fromBytes(this.#bytes, this.#startOf(place), this.#endOf(place));
  }

  isAt(place: number, key: ByteString): boolean {
    const start = this.#startOf(place);
    if (place >= this.#length || this.#endOf(place) - start !== key.length) {
      return false;
    }
    return this.#countShared(key, start, key.length, 0) === key.length;
  }

  /** Returns the place of the first key that is not below `key`. */
  lowerBound(key: ByteString): number {
    let low = 0;
    let high = this.#length;
    // The remaining keys lie between two keys. A prefix that `key` shares with both, it shares with all of
    // them.
    let lowShared = 0;
    let highShared = 0;
    // The search starts at the last key, because keys often come in ascending order.
    for (let place = high - 1; low < high; place = (low + high) >>> 1) {
      const start = this.#startOf(place);
      const length = this.#endOf(place) - start;
      const most = Math.min(length, key.length);
      const shared = this.#countShared(key, start, most, Math.min(lowShared, highShared));
      const isBelow =
        shared < most ? (this.#bytes[start + shared] ?? 0) < key.charCodeAt(shared) : length < key.length;
      if (isBelow) {
        low = place + 1;
        lowShared = shared;
      } else {
        high = place;
        highShared = shared;
      }
    }
    return low;
  }

  get byteLength(): number {
    return this.#startOf(this.#length);
  }

  /** Makes room for `length` keys of `bytes` bytes in total. */
  reserve(length: number, bytes: number): void {
    if (bytes > this.#bytes.length) {
      const grown = Buffer.allocUnsafeSlow(bytes);
      grown.set(this.#bytes);
      this.#bytes = grown;
    }
    if (length > this.#ends.length) {
      const grown = new Uint32Array(length);
      grown.set(this.#ends);
      this.#ends = grown;
    }
  }

  /** Inserts a key at the place that `lowerBound` returns for it. */
  insert(place: number, key: ByteString): void {
    const start = this.#startOf(place);
    const end = this.byteLength;
    this.#makeRoom(end + key.length);
    this.#bytes.copyWithin(start + key.length, start, end);
    this.#bytes.write(key, start, 'latin1');
    for (let i = this.#length; i > place; i -= 1) {
      this.#ends[i] = this.#startOf(i) + key.length;
    }
    this.#ends[place] = start + key.length;
    this.#length += 1;
  }

  /** Moves a key to an earlier place and overwrites the keys there. Call `truncate` at the end. */
  move(from: number, to: number): void {
    const start = this.#startOf(to);
    this.#bytes.copyWithin(start, this.#startOf(from), this.#endOf(from));
    this.#ends[to] = start + this.#endOf(from) - this.#startOf(from);
  }

  truncate(length: number): void {
    this.#length = length;
  }

  /** Makes room for another key, with which all keys together have `bytes` bytes. */
  #makeRoom(bytes: number): void {
    if (this.#length === this.#ends.length || bytes > this.#bytes.length) {
      this.reserve(Math.ceil((this.#length + 1) * growth), Math.ceil(bytes * growth));
    }
  }

  #startOf(place: number): number {
    return place === 0 ? 0 : (this.#ends[place - 1] ?? 0);
  }

  #endOf(place: number): number {
    return this.#ends[place] ?? 0;
  }

  /**
   * Counts how many bytes from `start` on equal the bytes of `key`, up to `most`. The first `known` bytes are
   * equal.
   */
  #countShared(key: ByteString, start: number, most: number, known: number): number {
    let shared = known;
    while (shared < most && this.#bytes[start + shared] === key.charCodeAt(shared)) {
      shared += 1;
    }
    return shared;
  }
}
