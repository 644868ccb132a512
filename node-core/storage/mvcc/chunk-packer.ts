/** Packs sorted keys into the arrays that the index keeps. */

import { wordBytes } from './change-blocks.js';
import { type ChunkContents, largestChunk, rowLength, writeRow } from './index-chunk.js';
import type { KeyRecord } from './key-record.js';

/** A chunk of the index, in a form that another thread can receive. */
export interface PackedChunk extends ChunkContents {
  /** The lease of each key, or 0. Undefined if no key has one. */
  readonly leases: BigInt64Array | undefined;
}

export class ChunkPacker {
  readonly #chunks: PackedChunk[] = [];
  #keys = new DataView(new ArrayBuffer(0));
  #keyBytes = 0;
  readonly #ends = new Uint32Array(largestChunk);
  readonly #rows = new Float64Array(largestChunk * rowLength);
  #older: ChunkContents['older'];
  #leases: PackedChunk['leases'];
  #length = 0;

  /**
   * Adds a key that is greater than all others.
   * @param view has the key at `start`, and room up to the end of its last word
   */
  add(view: DataView, start: number, keyBytes: number, record: KeyRecord, lease: bigint): void {
    const place = this.#length;
    this.#copyKey(view, start, keyBytes);
    this.#ends[place] = this.#keyBytes;
    writeRow(this.#rows, place, record);
    if (record.older !== undefined) {
      this.#older ??= new Array<undefined>(largestChunk).fill(undefined);
      this.#older[place] = record.older;
    }
    if (lease !== 0n) {
      this.#leases ??= new BigInt64Array(largestChunk);
      this.#leases[place] = lease;
    }
    this.#length += 1;
    if (this.#length === largestChunk) {
      this.#endChunk();
    }
  }

  finish(): PackedChunk[] {
    if (this.#length > 0) {
      this.#endChunk();
    }
    return this.#chunks;
  }

  #copyKey(view: DataView, start: number, keyBytes: number): void {
    const from = this.#keyBytes;
    const needed = from + keyBytes + wordBytes;
    if (needed > this.#keys.byteLength) {
      const grown = new Uint8Array(2 * needed);
      grown.set(new Uint8Array(this.#keys.buffer));
      this.#keys = new DataView(grown.buffer);
    }
    const keys = this.#keys;
    for (let at = 0; at < keyBytes; at += wordBytes) {
      keys.setInt32(from + at, view.getInt32(start + at, true), true);
    }
    this.#keyBytes += keyBytes;
  }

  #endChunk(): void {
    this.#chunks.push({
      keys: this.#keys.buffer.slice(0, this.#keyBytes),
      ends: this.#ends.slice(0, this.#length),
      rows: this.#rows.slice(0, this.#length * rowLength),
      older: this.#older?.slice(0, this.#length),
      leases: this.#leases,
    });
    this.#keyBytes = 0;
    this.#older = undefined;
    this.#leases = undefined;
    this.#length = 0;
  }
}
