/** Sorts changes by key and revision, a few bytes of the keys at a time. */

import { type ChangeBlocks, keyBytesAt, startOfKey } from './change-blocks.js';

/** Bytes of a key that are sorted at once. */
const digitBytes = 3;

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
    const pairs = new BigUint64Array(places.length);
    const parts: Part[] = places.length === 0 ? [] : [{ from: 0, to: places.length, depth: 0 }];
    let visited = 0;
    for (let part = parts.pop(); part !== undefined; part = parts.pop()) {
      // The changes before this part are sorted. A visit now finds many of them in the CPU cache.
      onSorted(visited, part.from);
      visited = part.from;
      this.#sortByDigit(places, pairs, part, parts);
    }
    onSorted(visited, places.length);
  }

  /**
   * Sorts by the next bytes that are not the same in all keys.
   * @param pairs room for the digit and the place of each change as one number, which the engine sorts
   * @param undecided gets the parts that these bytes do not decide
   */
  #sortByDigit(places: Uint32Array, pairs: BigUint64Array, part: Part, undecided: Part[]): void {
    const depth = this.#countSharedByAll(places, part);
    for (let i = part.from; i < part.to; i += 1) {
      const place = places[i] ?? 0;
      pairs[i] = BigInt.asUintN(64, (BigInt(this.#digitAt(place, depth)) << 32n) | BigInt(place));
    }
    pairs.subarray(part.from, part.to).sort();
    let from = part.to;
    while (from > part.from) {
      const to = from;
      const digit = digitOf(pairs[to - 1]);
      while (from > part.from && digitOf(pairs[from - 1]) === digit) {
        from -= 1;
        places[from] = placeOf(pairs[from]);
      }
      if (to - from > 1 && isEnd(digit)) {
        places.subarray(from, to).sort((one, other) => this.#changes.compareRevisions(one, other));
      } else if (to - from > 1) {
        undecided.push({ from, to, depth: depth + digitBytes });
      }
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

  /** Counts the first bytes that all keys of a part have in common. */
  #countSharedByAll(places: Uint32Array, { from, to, depth }: Part): number {
    const first = places[from] ?? 0;
    let shared = this.#changes.keyBytes(first);
    for (let i = from; i < to && shared > depth; i += 1) {
      shared = Math.min(shared, this.#changes.countShared(first, places[i] ?? 0, depth));
    }
    return shared;
  }
}

const digitOf = (pair = 0n): number => Number(pair >> 32n);
const placeOf = (pair = 0n): number => Number(BigInt.asUintN(32, pair));

/** Returns whether the keys with this digit end in it, so that they are the same. */
const isEnd = (digit: number): boolean => (digit & 0xff) < digitBytes;
