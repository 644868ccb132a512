/** Keeps changes in blocks of memory, and compares them there. */

import { ExpectedError } from '../../shared/expected-error.js';
import type { Revision } from './key-record.js';
import type { KeyValueHead } from './key-value-decoding.js';

/**
 * The numbers before the key of a change. The room of a fifth has two words: the length of the key, and 1 if a lease
 * follows the key.
 */
export const headIndex = { main: 0, sub: 1, createRevision: 2, version: 3 } as const;
const headLength = 5;
export const numberBytes = 8;

/** Places in a block, which has 1 MiB. A single array would be copied each time that it grows. */
const blockLength = 2 ** 17;
const blockBits = Math.log2(blockLength);
const indexMask = blockLength - 1;
const blocksMax = 2 ** 32 / blockLength;
/** Numbers after the last change of a block. The sort reads a few bytes past the end of a key. */
const spareLength = 2;
const samplesInBlock = 16;

/** Bytes of keys that are compared or copied at once. Each key has room up to the end of its last word. */
export const wordBytes = 4;

/** Memory for changes. */
export interface Block {
  readonly numbers: Float64Array;
  /** `bytes` and `view` share their memory with `numbers`. */
  readonly bytes: Uint8Array;
  readonly view: DataView;
  /** Count of used numbers. */
  used: number;
}

/**
 * A sort spends most of its time on waiting for memory, so each change has its numbers and its key next to each other.
 * The place of a change is the index of its first number, plus `blockLength` for each earlier block.
 */
export class ChangeBlocks {
  readonly #blocks: Block[] = [];
  readonly #isShared: boolean;

  /** @param isShared true for memory that other threads can read */
  constructor(isShared: boolean) {
    this.#isShared = isShared;
  }

  get all(): readonly Block[] {
    return this.#blocks;
  }

  /** Adds a change whose key is in the bytes. A deletion has the version 0. */
  add(
    { main, sub }: Revision,
    version: number,
    { keyStart, keyEnd, createRevision, lease }: KeyValueHead,
    bytes: Uint8Array,
  ): void {
    const keyBytes = keyEnd - keyStart;
    const leases = lease !== 0n && version > 0 ? 1 : 0;
    const length = lengthWithKey(keyBytes) + leases;
    const block = this.#findRoom(length);
    const { numbers, view, used } = block;
    const start = startOfKey(used);
    numbers[used + headIndex.main] = main;
    numbers[used + headIndex.sub] = sub;
    numbers[used + headIndex.createRevision] = createRevision;
    numbers[used + headIndex.version] = version;
    view.setInt32(start - numberBytes, keyBytes, true);
    view.setInt32(start - wordBytes, leases, true);
    block.bytes.set(bytes.subarray(keyStart, keyEnd), start);
    if (leases > 0) {
      view.setBigInt64((used + length - 1) * numberBytes, lease, true);
    }
    block.used += length;
  }

  /** Adds the blocks of other changes. */
  absorb(blocks: readonly Block[]): void {
    for (const { bytes, used } of blocks) {
      // V8 gives objects from another thread a shape of their own, which slows down each access.
      this.#addBlock(createBlock(bytes.buffer, used));
    }
  }

  numberAt(place: number, index: number): number {
    return this.blockOf(place).numbers[(place & indexMask) + index] ?? 0;
  }

  blockOf(place: number): Block {
    return this.#blocks[place >>> blockBits] ?? noBlock;
  }

  /** Returns the length of a key. */
  keyBytes(place: number): number {
    return keyBytesAt(this.blockOf(place).view, startOfKey(place));
  }

  /** Returns 0 for a change without a lease. */
  leaseAt(place: number): bigint {
    if (this.#countLeases(place) === 0) {
      return 0n;
    }
    const index = (place & indexMask) + lengthWithKey(this.keyBytes(place));
    return this.blockOf(place).view.getBigInt64(index * numberBytes, true);
  }

  isSameKey(one: number, other: number): boolean {
    const length = this.keyBytes(one);
    return this.keyBytes(other) === length && this.countShared(one, other, 0) === length;
  }

  /** Lists the places of the changes that are wanted. @param count of all changes */
  listPlaces(count: number, isWanted: (place: number) => boolean): Uint32Array {
    const places = new Uint32Array(count);
    let next = 0;
    for (const [index, { used }] of this.#blocks.entries()) {
      const start = index * blockLength;
      for (let place = start; place < start + used; place = this.#after(place)) {
        places[next] = place;
        next += Number(isWanted(place));
      }
    }
    return places.subarray(0, next);
  }

  /** Returns the places of the first changes of each block. */
  samplePlaces(): number[] {
    return this.#blocks.flatMap(({ used }, index) => {
      const start = index * blockLength;
      const places: number[] = [];
      for (
        let place = start;
        place < start + used && places.length < samplesInBlock;
        place = this.#after(place)
      ) {
        places.push(place);
      }
      return places;
    });
  }

  /** Counts the first bytes that two keys have in common. The first `known` are the same. */
  countShared(one: number, other: number, known: number): number {
    const { view } = this.blockOf(one);
    const { view: otherView } = this.blockOf(other);
    const start = startOfKey(one);
    const otherStart = startOfKey(other);
    const most = Math.min(keyBytesAt(view, start), keyBytesAt(otherView, otherStart));
    for (let at = known & -wordBytes; at < most; at += wordBytes) {
      const differingBits = view.getInt32(start + at) ^ otherView.getInt32(otherStart + at);
      if (differingBits !== 0) {
        return Math.min(most, at + (Math.clz32(differingBits) >> 3));
      }
    }
    return most;
  }

  compareKeys(one: number, other: number): number {
    const shared = this.countShared(one, other, 0);
    const left = this.keyBytes(one) - shared;
    const otherLeft = this.keyBytes(other) - shared;
    return left > 0 && otherLeft > 0
      ? (this.blockOf(one).bytes[startOfKey(one) + shared] ?? 0) -
          (this.blockOf(other).bytes[startOfKey(other) + shared] ?? 0)
      : left - otherLeft;
  }

  compareRevisions(one: number, other: number): number {
    return (
      this.numberAt(one, headIndex.main) - this.numberAt(other, headIndex.main) ||
      this.numberAt(one, headIndex.sub) - this.numberAt(other, headIndex.sub)
    );
  }

  #after(place: number): number {
    return place + lengthWithKey(this.keyBytes(place)) + this.#countLeases(place);
  }

  #countLeases(place: number): number {
    return this.blockOf(place).view.getInt32(startOfKey(place) - wordBytes, true);
  }

  /** Returns a block with room for a change. A change that is longer than a block gets a longer block for itself. */
  #findRoom(length: number): Block {
    const last = this.#blocks.at(-1);
    if (last !== undefined && last.used + length <= blockLength) {
      return last;
    }
    const bytes = (Math.max(blockLength, length) + spareLength) * numberBytes;
    const block = createBlock(this.#isShared ? new SharedArrayBuffer(bytes) : new ArrayBuffer(bytes));
    this.#addBlock(block);
    return block;
  }

  #addBlock(block: Block): void {
    if (this.#blocks.length === blocksMax) {
      throw new ExpectedError(`the keys of all changes take more than ${blocksMax} MiB`);
    }
    this.#blocks.push(block);
  }
}

function createBlock(memory: ArrayBufferLike, used = 0): Block {
  return {
    numbers: new Float64Array(memory),
    bytes: new Uint8Array(memory),
    view: new DataView(memory),
    used,
  };
}

const noBlock = createBlock(new ArrayBuffer(0));

/** Returns how many numbers the head of a change and such a key take. */
const lengthWithKey = (keyBytes: number): number => headLength + ((keyBytes + numberBytes - 1) >>> 3);

/** Returns the index of the first byte of a key in its block. */
export const startOfKey = (place: number): number => ((place & indexMask) + headLength) * numberBytes;

/** Returns the length of the key that begins at `start`. */
export const keyBytesAt = (view: DataView, start: number): number => view.getInt32(start - numberBytes, true);
