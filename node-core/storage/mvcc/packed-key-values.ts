/** Collects the key-values of a range as the bytes of its response. */

import type { Steps } from '../../ports/turns.js';
import { decodeKeyValue, findValue } from './key-value-decoding.js';
import type { PackedKeyValues, StoredKeyValue } from './types.js';
import { sizeOfVarint, writeVarint } from './varint.js';

/** Tag of the field `kvs` of a RangeResponse. */
const kvsTag = (2 << 3) | 2;

/** Size of a part. Large parts are sent without a copy, so a part fills a few HTTP/2 frames. */
const partBytes = 64 << 10;

const emptySlab = Buffer.alloc(0);

/** Result for a range without keys, or for a request that only counts them. */
export const noKeyValues: PackedKeyValues = { length: 0, byteLength: 0, parts: [], last: undefined };

/** Key-values to pack before other requests get their turn. */
const kvsPerStep = 128;

/**
 * Copies stored key-values into the form of the response, without an object for each. Ten thousand objects
 * would outlive a collection of young objects, and collecting old objects took a third of the time of such a
 * range.
 */
export class KeyValuePacker {
  readonly #expected: number;
  readonly #keysOnly: boolean;
  readonly #parts: Uint8Array[] = [];
  #slab = emptySlab;
  #end = 0;
  #length = 0;
  #byteLength = 0;
  /** Start of the last key-value in the slab. */
  #lastStart = 0;

  /** @param expected approximate number of key-values, which decides the size of the buffer */
  constructor(expected: number, keysOnly: boolean) {
    this.#expected = expected;
    this.#keysOnly = keysOnly;
  }

  /** @param source its first `length` bytes are an encoded KeyValue, which is copied */
  add(source: Uint8Array, length: number): void {
    if (this.#keysOnly) {
      const [valueStart, valueEnd] = findValue(source, length);
      this.#begin(length - (valueEnd - valueStart));
      this.#copy(source, 0, valueStart);
      this.#copy(source, valueEnd, length);
    } else {
      this.#begin(length);
      this.#copy(source, 0, length);
    }
  }

  finish(): PackedKeyValues {
    const last = this.#length === 0 ? undefined : this.#slab.subarray(this.#lastStart, this.#end);
    this.#seal();
    return {
      length: this.#length,
      byteLength: this.#byteLength,
      parts: this.#parts,
      last: last === undefined ? undefined : decodeKeyValue(last),
    };
  }

  #begin(bytes: number): void {
    this.#reserve(1 + sizeOfVarint(bytes) + bytes);
    this.#slab[this.#end] = kvsTag;
    this.#end = writeVarint(this.#slab, this.#end + 1, bytes);
    this.#lastStart = this.#end;
    this.#length += 1;
  }

  /**
   * Uses neither `source.length` nor a view of the source, because memory that the backend lends may report a
   * wrong length.
   */
  #copy(source: Uint8Array, from: number, to: number): void {
    Buffer.prototype.copy.call(source, this.#slab, this.#end, from, to);
    this.#end += to - from;
  }

  #reserve(bytes: number): void {
    if (this.#slab.length - this.#end >= bytes) {
      return;
    }
    this.#seal();
    const left = Math.max(1, this.#expected - this.#length);
    this.#slab = Buffer.allocUnsafe(Math.max(bytes, Math.min(bytes * left, partBytes)));
    this.#end = 0;
  }

  #seal(): void {
    if (this.#end > 0) {
      this.#parts.push(this.#slab.subarray(0, this.#end));
      this.#byteLength += this.#end;
    }
  }
}

/** Packs key-values that were read as objects before. */
export function* packKeyValues(kvs: readonly StoredKeyValue[], keysOnly: boolean): Steps<PackedKeyValues> {
  const packer = new KeyValuePacker(kvs.length, keysOnly);
  for (const [i, { bytes }] of kvs.entries()) {
    packer.add(bytes, bytes.length);
    if (i % kvsPerStep === kvsPerStep - 1) {
      yield;
    }
  }
  return packer.finish();
}
