/** Sorts changes by key and revision, a few bytes of the keys at a time. */

import { type ChangeBlocks, keyBytesAt, numberBytes, startOfKey } from './change-blocks.js';
import { DigitOrder } from './digit-order.js';

/** Bytes of a key that are sorted at once. */
const digitBytes = 3;
/** This many changes fit into the L1 cache. */
const batchLength = 128;

/** A part of the order whose keys have the first `depth` bytes in common. */
interface Part {
  readonly from: number;
  readonly to: number;
  readonly depth: number;
}

export class ChangeSorter {
  readonly #changes: ChangeBlocks;

  constructor(changes: ChangeBlocks) {
    this.#changes = changes;
  }

  /** @param onSorted gets the parts of the places in order, each with all changes of its keys */
  sort(places: Uint32Array, onSorted: (from: number, to: number) => void): void {
    const order = new DigitOrder(places);
    const parts: Part[] = places.length === 0 ? [] : [{ from: 0, to: places.length, depth: 0 }];
    let visited = 0;
    for (let part = parts.pop(); part !== undefined; part = parts.pop()) {
      // The changes before this part are sorted. A visit now finds many of them in the CPU cache.
      onSorted(visited, part.from);
      visited = part.from;
      this.#sortByDigit(order, part, parts);
    }
    onSorted(visited, places.length);
  }

  /**
   * Sorts by the next bytes that are not the same in all keys.
   * @param undecided gets the parts that these bytes do not decide
   */
  #sortByDigit(order: DigitOrder, part: Part, undecided: Part[]): void {
    const { places, digits } = order;
    const depth = this.#readDigits(order, part);
    order.sort(part.from, part.to);
    let from = part.to;
    while (from > part.from) {
      const to = from;
      const digit = digits[to - 1] ?? 0;
      while (from > part.from && digits[from - 1] === digit) {
        from -= 1;
      }
      if (to - from > 1 && isEnd(digit)) {
        places.subarray(from, to).sort((one, other) => this.#changes.compareRevisions(one, other));
      } else if (to - from > 1) {
        undecided.push({ from, to, depth: depth + digitBytes });
      }
    }
  }

  /**
   * Reads the digits after the bytes that all keys share. It works in batches, so that each key comes from memory once.
   * @returns the number of these bytes
   */
  #readDigits(order: DigitOrder, { from, to, depth }: Part): number {
    const first = order.places[from] ?? 0;
    let shared = this.#changes.keyBytes(first);
    /** Digits before this index were read while more bytes seemed to be shared. */
    let rightFrom = from;
    for (let at = from; at < to; at += batchLength) {
      const batch = { from: at, to: Math.min(to, at + batchLength), depth };
      this.#preload(order, batch);
      const sharedHere = this.#countSharedByAll(order.places, batch, first, shared);
      rightFrom = sharedHere < shared ? at : rightFrom;
      shared = sharedHere;
      this.#readDigitsAt(order, at, batch.to, shared);
      // The last batch corrects them. After the loop, this call would make V8 drop the loop's optimized code each time.
      this.#readDigitsAt(order, from, batch.to === to ? rightFrom : from, shared);
    }
    return shared;
  }

  /**
   * Brings changes into the CPU cache. In a loop as short as this one, it waits for many of them at once. The
   * sums mean nothing, but V8 would drop reads that are not used.
   */
  #preload({ places, digits }: DigitOrder, { from, to, depth }: Part): void {
    for (let i = from; i < to; i += 1) {
      const place = places[i] ?? 0;
      const { bytes } = this.#changes.blockOf(place);
      const start = startOfKey(place);
      digits[i] = (bytes[start - 1] ?? 0) + (bytes[start + depth + numberBytes] ?? 0);
    }
  }

  #readDigitsAt({ places, digits }: DigitOrder, from: number, to: number, depth: number): void {
    for (let i = from; i < to; i += 1) {
      digits[i] = this.#digitAt(places[i] ?? 0, depth);
    }
  }

  /** Returns the next bytes of a key and their number, so that a key comes before its continuations. */
  #digitAt(place: number, depth: number): number {
    const { view } = this.#changes.blockOf(place);
    const start = startOfKey(place);
    const count = Math.min(digitBytes, keyBytesAt(view, start) - depth);
    const mask = ~(-1 >>> (8 * count));
    return (view.getInt32(start + depth) & mask) | count;
  }

  /** Counts the first bytes that all keys of a part have in common with `first`, up to `most`. */
  #countSharedByAll(places: Uint32Array, { from, to, depth }: Part, first: number, most: number): number {
    let shared = most;
    for (let i = from; i < to && shared > depth; i += 1) {
      shared = Math.min(shared, this.#changes.countShared(first, places[i] ?? 0, depth));
    }
    return shared;
  }
}

/** Returns whether the keys with this digit end in it, so that they are the same. */
const isEnd = (digit: number): boolean => (digit & 0xff) < digitBytes;
