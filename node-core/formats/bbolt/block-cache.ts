import type { FilePart } from './reading.js';

/**
 * A multiple of every page size. Pages that are read one after the other are often close together in the
 * file.
 */
export const blockBytes = 64 << 10;

/** A scan reads each page once. Blocks that it kept longer would reach the old generation, and cost full collections. */
export type Access = 'random' | 'scan';
const blocksMax: Readonly<Record<Access, number>> = { random: 256, scan: 16 };

/** Reads a file in blocks, and keeps the last used blocks, at most 16 MiB. */
export class BlockCache<Block> {
  readonly #read: (offset: number, length: number) => Block;
  readonly #blocksMax: number;
  /** By offset, in order of the last use, oldest first. */
  readonly #blocks = new Map<number, Block>();

  constructor(read: (offset: number, length: number) => Block, access: Access = 'random') {
    this.#read = read;
    this.#blocksMax = blocksMax[access];
  }

  /** Returns the block that has the byte at `offset`. */
  find(offset: number): Block {
    const start = startOfBlock(offset);
    const block = this.#blocks.get(start) ?? this.#read(start, blockBytes);
    this.#blocks.delete(start);
    this.#blocks.set(start, block);
    const [oldest] = this.#blocks.keys();
    if (this.#blocks.size > this.#blocksMax && oldest !== undefined) {
      this.#blocks.delete(oldest);
    }
    return block;
  }

  /** Reads the block again at its next use. */
  forget(offset: number): void {
    this.#blocks.delete(startOfBlock(offset));
  }
}

export const startOfBlock = (offset: number): number => offset - (offset % blockBytes);

/** Returns a page from its block. No page crosses the border of a block. */
export function pageWithin(block: Uint8Array, { offset, length }: FilePart): Uint8Array {
  const start = offset % blockBytes;
  return block.subarray(start, start + length);
}
