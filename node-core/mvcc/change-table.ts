/** Collects the stored changes and sorts them by key, so that the index can be built. */

import type { RevisionKey } from '../schema/revision-key.js';
import { DigitOrder } from './digit-order.js';
import { KeyRecord } from './key-record.js';
import { decodeHead } from './key-value-decoding.js';

/** Numbers before the key of a change: main, sub, created revision, version, and the length of the key. */
const headLength = 5;
const numberBytes = 8;

/** Places in a block, which has 1 MiB. A single array would be copied each time that it grows. */
const blockLength = 2 ** 17;
const blockBits = Math.log2(blockLength);
const indexMask = blockLength - 1;
const blocksMax = 2 ** 32 / blockLength;

/** Bytes of a key that are sorted at once. */
const digitBytes = 3;
/** A part with so few changes is sorted faster by comparing its keys. */
const fewChanges = 16;
/** So many changes fit into the processor's nearest cache. */
const batchLength = 128;
/** Bytes of two keys that are compared at once. */
const wordBytes = 4;

/** Memory for changes. */
interface Block {
  readonly numbers: Float64Array<ArrayBuffer>;
  /** The same memory, as is `view`. */
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly view: DataView<ArrayBuffer>;
  /** Count of used numbers. */
  used: number;
}

/** All that a table has, in a form that another thread can receive. */
export interface TableContents {
  readonly blocks: readonly Block[];
  readonly length: number;
  readonly newestRevision: number;
  readonly leases: ReadonlyMap<number, bigint>;
}

/** A part of the order whose keys have the first `depth` bytes in common. */
interface Part {
  readonly from: number;
  readonly to: number;
  readonly depth: number;
}

/** Receives a key as `[start, end)` of the bytes, all its changes, and its lease; 0 without one. */
export type VisitKey = (
  bytes: Uint8Array,
  start: number,
  end: number,
  record: KeyRecord,
  lease: bigint,
) => void;

/**
 * The changes of all keys. They are added in any order and sorted at the end, which takes a fraction of the time that it
 * takes to keep them sorted. Most of it is spent on waiting for memory, so each change has its numbers and its key
 * next to each other. The place of a change is the index of its first number, plus `blockLength` for each earlier block.
 */
export class ChangeTable {
  readonly #blocks: Block[] = [];
  #length = 0;
  #newestRevision = 0;
  /** By place. Most changes have none. */
  readonly #leases = new Map<number, bigint>();

  /**
   * Adds a change with the encoded KeyValue `[start, end)` of the bytes.
   * @throws DamagedStoreError when it is none
   */
  add({ main, sub, tombstone }: RevisionKey, bytes: Uint8Array, start = 0, end = bytes.length): void {
    const { keyStart, keyEnd, createRevision, version, lease } = decodeHead(bytes, start, end);
    const keyBytes = keyEnd - keyStart;
    const length = lengthOfChange(keyBytes);
    const block = this.#findRoom(length);
    const { numbers, used } = block;
    numbers[used] = main;
    numbers[used + 1] = sub;
    numbers[used + 2] = createRevision;
    // A restore with `--bump-revision` writes an empty change, which has no version but is no deletion.
    numbers[used + 3] = tombstone ? 0 : Math.max(1, version);
    numbers[used + 4] = keyBytes;
    copyBytes(bytes, keyStart, keyEnd, block.bytes, startOfKey(used));
    if (lease !== 0n && !tombstone) {
      this.#leases.set((this.#blocks.length - 1) * blockLength + used, lease);
    }
    block.used += length;
    this.#length += 1;
    this.#newestRevision = Math.max(this.#newestRevision, main);
  }

  /** Revision of the newest change; 0 without any. */
  get newestRevision(): number {
    return this.#newestRevision;
  }

  get contents(): TableContents {
    return {
      blocks: this.#blocks,
      length: this.#length,
      newestRevision: this.#newestRevision,
      leases: this.#leases,
    };
  }

  /** Adds the changes of another table, which must not be used any more. */
  absorb({ blocks, length, newestRevision, leases }: TableContents): void {
    const shift = this.#blocks.length * blockLength;
    for (const block of blocks) {
      this.#addBlock(block);
    }
    for (const [place, lease] of leases) {
      this.#leases.set(place + shift, lease);
    }
    this.#length += length;
    this.#newestRevision = Math.max(this.#newestRevision, newestRevision);
  }

  /** Visits all keys in order. */
  forEachKey(visit: VisitKey): void {
    const places = this.#listPlaces();
    const order = new DigitOrder(places);
    const parts: Part[] = [{ from: 0, to: places.length, depth: 0 }];
    let visited = 0;
    for (let part = parts.pop(); part !== undefined; part = parts.pop()) {
      // The changes before this part are sorted. A visit now finds many of them in the processor's cache.
      this.#visitKeys(places, visited, part.from, visit);
      visited = part.from;
      if (part.to - part.from > fewChanges) {
        this.#sortByDigit(order, part, parts);
      } else {
        this.#sortFew(places, part);
      }
    }
    this.#visitKeys(places, visited, places.length, visit);
  }

  #visitKeys(places: Uint32Array, from: number, to: number, visit: VisitKey): void {
    let next = from;
    while (next < to) {
      const first = places[next] ?? 0;
      let last = first;
      const record = this.#createRecord(first);
      for (next += 1; next < to && this.#isSameKey(first, places[next] ?? 0); next += 1) {
        last = places[next] ?? 0;
        this.#addTo(record, last);
      }
      const start = startOfKey(first & indexMask);
      const end = start + this.#keyBytes(first);
      visit(this.#blockOf(first).bytes, start, end, record, this.#leases.get(last) ?? 0n);
    }
  }

  /** Returns a block with room for a change. One that is longer than a block gets a longer block for itself. */
  #findRoom(length: number): Block {
    const last = this.#blocks.at(-1);
    if (last !== undefined && last.used + length <= last.numbers.length) {
      return last;
    }
    const block = createBlock(Math.max(blockLength, length));
    this.#addBlock(block);
    return block;
  }

  #addBlock(block: Block): void {
    if (this.#blocks.length === blocksMax) {
      throw new RangeError(`the keys of all changes take more than ${blocksMax} MiB`);
    }
    this.#blocks.push(block);
  }

  #createRecord(place: number): KeyRecord {
    return new KeyRecord(
      this.#numberAt(place, 0),
      this.#numberAt(place, 1),
      this.#numberAt(place, 2),
      this.#numberAt(place, 3),
    );
  }

  #addTo(record: KeyRecord, place: number): void {
    const main = this.#numberAt(place, 0);
    const sub = this.#numberAt(place, 1);
    if (this.#numberAt(place, 3) > 0) {
      record.put(main, sub);
    } else if (record.alive) {
      record.delete(main, sub);
    }
  }

  #numberAt(place: number, index: number): number {
    return this.#blockOf(place).numbers[(place & indexMask) + index] ?? 0;
  }

  #blockOf(place: number): Block {
    return this.#blocks[place >>> blockBits] ?? noBlock;
  }

  /** Returns the length of a key. */
  #keyBytes(place: number): number {
    // The loops over keys are faster if V8 knows that this is an integer.
    return this.#numberAt(place, 4) | 0;
  }

  #isSameKey(one: number, other: number): boolean {
    const length = this.#keyBytes(one);
    return this.#keyBytes(other) === length && this.#countShared(one, other, 0) === length;
  }

  #listPlaces(): Uint32Array {
    const places = new Uint32Array(this.#length);
    let next = 0;
    for (const [index, { used }] of this.#blocks.entries()) {
      const start = index * blockLength;
      for (let place = start; place < start + used; place += lengthOfChange(this.#keyBytes(place))) {
        places[next] = place;
        next += 1;
      }
    }
    return places;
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
        places.subarray(from, to).sort((one, other) => this.#compareRevisions(one, other));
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
    let shared = this.#keyBytes(first);
    /** Digits before this index were read while more bytes seemed to be shared. */
    let rightFrom = from;
    for (let at = from; at < to; at += batchLength) {
      const batch = { from: at, to: Math.min(to, at + batchLength), depth };
      this.#preload(order, batch);
      const sharedHere = this.#countSharedByAll(order.places, batch, first, shared);
      rightFrom = sharedHere < shared ? at : rightFrom;
      shared = sharedHere;
      this.#readDigitsAt(order, at, batch.to, shared);
    }
    this.#readDigitsAt(order, from, rightFrom, shared);
    return shared;
  }

  /**
   * Brings changes into the processor's cache. In a loop as short as this one, it waits for many of them at once. The
   * sums mean nothing, but V8 would drop reads that are not used.
   */
  #preload({ places, digits }: DigitOrder, { from, to, depth }: Part): void {
    for (let i = from; i < to; i += 1) {
      const place = places[i] ?? 0;
      const { bytes } = this.#blockOf(place);
      const start = startOfKey(place & indexMask);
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
    const { bytes } = this.#blockOf(place);
    const at = startOfKey(place & indexMask) + depth;
    const count = Math.min(digitBytes, this.#keyBytes(place) - depth);
    let digit = 0;
    for (let i = 0; i < digitBytes; i += 1) {
      digit = (digit << 8) | (i < count ? (bytes[at + i] ?? 0) : 0);
    }
    return ((digit << 8) | count) >>> 0;
  }

  /** Counts the first bytes that all keys of a part have in common with `first`, up to `most`. */
  #countSharedByAll(places: Uint32Array, { from, to, depth }: Part, first: number, most: number): number {
    let shared = most;
    for (let i = from; i < to && shared > depth; i += 1) {
      shared = Math.min(shared, this.#countShared(first, places[i] ?? 0, depth));
    }
    return shared;
  }

  /** Counts the first bytes that two keys have in common. The first `known` are the same. */
  #countShared(one: number, other: number, known: number): number {
    const { view } = this.#blockOf(one);
    const { view: otherView } = this.#blockOf(other);
    const start = startOfKey(one & indexMask);
    const otherStart = startOfKey(other & indexMask);
    const most = Math.min(this.#keyBytes(one), this.#keyBytes(other));
    // Each key has room up to the end of its last word.
    for (let at = known & -wordBytes; at < most; at += wordBytes) {
      const differingBits = view.getInt32(start + at) ^ otherView.getInt32(otherStart + at);
      if (differingBits !== 0) {
        return Math.min(most, at + (Math.clz32(differingBits) >> 3));
      }
    }
    return most;
  }

  /** Sorts by insertion. */
  #sortFew(places: Uint32Array, { from, to, depth }: Part): void {
    for (let i = from + 1; i < to; i += 1) {
      const place = places[i] ?? 0;
      let at = i;
      for (; at > from && this.#compare(places[at - 1] ?? 0, place, depth) > 0; at -= 1) {
        places[at] = places[at - 1] ?? 0;
      }
      places[at] = place;
    }
  }

  #compare(one: number, other: number, known: number): number {
    const shared = this.#countShared(one, other, known);
    const left = this.#keyBytes(one) - shared;
    const otherLeft = this.#keyBytes(other) - shared;
    return left > 0 && otherLeft > 0
      ? (this.#blockOf(one).bytes[startOfKey(one & indexMask) + shared] ?? 0) -
          (this.#blockOf(other).bytes[startOfKey(other & indexMask) + shared] ?? 0)
      : left - otherLeft || this.#compareRevisions(one, other);
  }

  #compareRevisions(one: number, other: number): number {
    return (
      this.#numberAt(one, 0) - this.#numberAt(other, 0) || this.#numberAt(one, 1) - this.#numberAt(other, 1)
    );
  }
}

function createBlock(length: number): Block {
  const numbers = new Float64Array(length);
  return { numbers, bytes: new Uint8Array(numbers.buffer), view: new DataView(numbers.buffer), used: 0 };
}

const noBlock = createBlock(0);

/** Returns how many numbers a change with such a key takes. */
const lengthOfChange = (keyBytes: number): number => headLength + Math.ceil(keyBytes / numberBytes);

/** Returns the index of the first byte of a key in its block. */
const startOfKey = (indexInBlock: number): number => (indexInBlock + headLength) * numberBytes;

/** Returns whether the keys with this digit end in it, so that they are the same. */
const isEnd = (digit: number): boolean => (digit & 0xff) < digitBytes;

/** Does the same as `set` with `subarray`, but faster for short keys. */
function copyBytes(source: Uint8Array, from: number, to: number, target: Uint8Array, at: number): void {
  const shift = at - from;
  for (let i = from; i < to; i += 1) {
    target[i + shift] = source[i] ?? 0;
  }
}
