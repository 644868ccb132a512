/** Keeps changes in blocks of memory, and compares them there. */

import type { Revision } from './key-record.js';
import type { KeyValueHead } from './key-value-decoding.js';

/** The numbers before the key of a change. */
export const headIndex = { main: 0, sub: 1, createRevision: 2, version: 3, keyBytes: 4 } as const;
const headLength = 5;
export const numberBytes = 8;

/** Places in a block, which has 1 MiB. A single array would be copied each time that it grows. */
const blockLength = 2 ** 17;
const blockBits = Math.log2(blockLength);
const indexMask = blockLength - 1;
const blocksMax = 2 ** 32 / blockLength;

/** Bytes of two keys that are compared at once. */
const wordBytes = 4;

/** Memory for changes. */
export interface Block {
  readonly numbers: Float64Array<ArrayBuffer>;
  /** The same memory, as is `view`. */
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly view: DataView<ArrayBuffer>;
  /** Count of used numbers. */
  used: number;
}

/**
 * A sort spends most of its time on waiting for memory, so each change has its numbers and its key next to each other.
 * The place of a change is the index of its first number, plus `blockLength` for each earlier block.
 */
export class ChangeBlocks {
  readonly #blocks: Block[] = [];

  get all(): readonly Block[] {
    return this.#blocks;
  }

  /** Adds a change whose key is in the bytes. A deletion has the version 0. @returns its place */
  add(
    { main, sub }: Revision,
    version: number,
    { keyStart, keyEnd, createRevision }: KeyValueHead,
    bytes: Uint8Array,
  ): number {
    const keyBytes = keyEnd - keyStart;
    const length = lengthOfChange(keyBytes);
    const block = this.#findRoom(length);
    const { numbers, used } = block;
    numbers[used + headIndex.main] = main;
    numbers[used + headIndex.sub] = sub;
    numbers[used + headIndex.createRevision] = createRevision;
    numbers[used + headIndex.version] = version;
    numbers[used + headIndex.keyBytes] = keyBytes;
    copyBytes(bytes, keyStart, keyEnd, block.bytes, startOfKey(used));
    block.used += length;
    return (this.#blocks.length - 1) * blockLength + used;
  }

  /** Adds the blocks of other changes. @returns the number by which their places grow */
  absorb(blocks: readonly Block[]): number {
    const shift = this.#blocks.length * blockLength;
    for (const block of blocks) {
      this.#addBlock(block);
    }
    return shift;
  }

  numberAt(place: number, index: number): number {
    return this.blockOf(place).numbers[(place & indexMask) + index] ?? 0;
  }

  blockOf(place: number): Block {
    return this.#blocks[place >>> blockBits] ?? noBlock;
  }

  /** Returns the length of a key. */
  keyBytes(place: number): number {
    // The loops over keys are faster if V8 knows that this is an integer.
    return this.numberAt(place, headIndex.keyBytes) | 0;
  }

  isSameKey(one: number, other: number): boolean {
    const length = this.keyBytes(one);
    return this.keyBytes(other) === length && this.countShared(one, other, 0) === length;
  }

  listPlaces(count: number): Uint32Array {
    const places = new Uint32Array(count);
    let next = 0;
    for (const [index, { used }] of this.#blocks.entries()) {
      const start = index * blockLength;
      for (let place = start; place < start + used; place += lengthOfChange(this.keyBytes(place))) {
        places[next] = place;
        next += 1;
      }
    }
    return places;
  }

  /** Counts the first bytes that two keys have in common. The first `known` are the same. */
  countShared(one: number, other: number, known: number): number {
    const { view } = this.blockOf(one);
    const { view: otherView } = this.blockOf(other);
    const start = startOfKey(one);
    const otherStart = startOfKey(other);
    const most = Math.min(this.keyBytes(one), this.keyBytes(other));
    // Each key has room up to the end of its last word.
    for (let at = known & -wordBytes; at < most; at += wordBytes) {
      const differingBits = view.getInt32(start + at) ^ otherView.getInt32(otherStart + at);
      if (differingBits !== 0) {
        return Math.min(most, at + (Math.clz32(differingBits) >> 3));
      }
    }
    return most;
  }

  compare(one: number, other: number, known: number): number {
    const shared = this.countShared(one, other, known);
    const left = this.keyBytes(one) - shared;
    const otherLeft = this.keyBytes(other) - shared;
    return left > 0 && otherLeft > 0
      ? (this.blockOf(one).bytes[startOfKey(one) + shared] ?? 0) -
          (this.blockOf(other).bytes[startOfKey(other) + shared] ?? 0)
      : left - otherLeft || this.compareRevisions(one, other);
  }

  compareRevisions(one: number, other: number): number {
    return (
      this.numberAt(one, headIndex.main) - this.numberAt(other, headIndex.main) ||
      this.numberAt(one, headIndex.sub) - this.numberAt(other, headIndex.sub)
    );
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
}

function createBlock(length: number): Block {
  const numbers = new Float64Array(length);
  return { numbers, bytes: new Uint8Array(numbers.buffer), view: new DataView(numbers.buffer), used: 0 };
}

const noBlock = createBlock(0);

/** Returns how many numbers a change with such a key takes. */
const lengthOfChange = (keyBytes: number): number => headLength + Math.ceil(keyBytes / numberBytes);

/** Returns the index of the first byte of a key in its block. */
export const startOfKey = (place: number): number => ((place & indexMask) + headLength) * numberBytes;

/** Does the same as `set` with `subarray`, but faster for short keys. */
function copyBytes(source: Uint8Array, from: number, to: number, target: Uint8Array, at: number): void {
  const shift = at - from;
  for (let i = from; i < to; i += 1) {
    target[i + shift] = source[i] ?? 0;
  }
}
