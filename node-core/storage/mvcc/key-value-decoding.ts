import { DamagedStoreError } from './errors.js';
import { fieldTag } from './key-value-encoding.js';
import type { StoredKeyValue } from './types.js';

/** The lowest first byte of a varint that has more than one byte. */
const longVarint = 0x80;
/** The bits of this many bytes fit into a small integer. */
const shortBytesMax = 4;
const wireVarint = 0;
const wireBytes = 2;

/**
 * Wraps an encoded mvccpb.KeyValue. Its fields are decoded on first use, and never for a range that is
 * served from the stored bytes.
 */
export function decodeKeyValue(bytes: Uint8Array): StoredKeyValue {
  return new EncodedKeyValue(bytes);
}

/** The fields of a KeyValue except the value, which neither the index nor ranges need. */
export interface KeyValueHead {
  /** Offsets of the key in the encoded bytes: `[keyStart, keyEnd)`. */
  readonly keyStart: number;
  readonly keyEnd: number;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly lease: bigint;
}

/** Every field throws DamagedStoreError when the bytes are not a KeyValue. */
class EncodedKeyValue implements StoredKeyValue {
  readonly bytes: Uint8Array;
  #head: KeyValueHead | undefined;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  /** A view into `bytes`. */
  get key(): Uint8Array {
    const { keyStart, keyEnd } = this.#decoded;
    return this.bytes.subarray(keyStart, keyEnd);
  }

  get createRevision(): number {
    return this.#decoded.createRevision;
  }

  get modRevision(): number {
    return this.#decoded.modRevision;
  }

  get version(): number {
    return this.#decoded.version;
  }

  get lease(): bigint {
    return this.#decoded.lease;
  }

  get #decoded(): KeyValueHead {
    this.#head ??= decodeHead(this.bytes);
    return this.#head;
  }
}

/** Decodes the bytes `[start, end)`. @throws DamagedStoreError when they are not an encoded KeyValue */
export function decodeHead(bytes: Uint8Array, start = 0, end = bytes.length): KeyValueHead {
  reader.begin(bytes, start, end);
  let keyStart = 0;
  let keyEnd = 0;
  let createRevision = 0;
  let modRevision = 0;
  let version = 0;
  let lease = 0n;
  while (!reader.atEnd) {
    const tag = reader.number();
    switch (tag) {
      case fieldTag.key:
        keyStart = reader.skipBytes();
        keyEnd = reader.position;
        break;
      case fieldTag.createRevision:
        createRevision = reader.number();
        break;
      case fieldTag.modRevision:
        modRevision = reader.number();
        break;
      case fieldTag.version:
        version = reader.number();
        break;
      case fieldTag.lease:
        lease = reader.int64();
        break;
      default:
        reader.skip(tag & 7);
    }
  }
  return { keyStart, keyEnd, createRevision, modRevision, version, lease };
}

/**
 * Finds the field `value`, including its tag, in the KeyValue that the first `length` bytes hold. Without a
 * value it returns an empty range at the end.
 * @throws DamagedStoreError when the bytes are not an encoded KeyValue
 */
export function findValue(bytes: Uint8Array, length: number): readonly [start: number, end: number] {
  reader.begin(bytes, 0, length);
  while (!reader.atEnd) {
    const start = reader.position;
    const tag = reader.number();
    reader.skip(tag & 7);
    if (tag === fieldTag.value) {
      return [start, reader.position];
    }
  }
  return [length, length];
}

class FieldReader {
  #bytes: Uint8Array = new Uint8Array(0);
  #start = 0;
  #end = 0;
  #position = 0;
  /** The two halves of the last varint. */
  #low = 0;
  #high = 0;

  begin(bytes: Uint8Array, start: number, end: number): void {
    this.#bytes = bytes;
    this.#start = start;
    this.#end = end;
    this.#position = start;
  }

  get position(): number {
    return this.#position;
  }

  get atEnd(): boolean {
    return this.#position >= this.#end;
  }

  /** Reads a number that is not negative. It is exact up to 2^53. */
  number(): number {
    // Nearly all numbers have few bytes, and a start reads ten of them for each change.
    const bytes = this.#bytes;
    const stop = Math.min(this.#end, this.#position + shortBytesMax);
    let value = 0;
    for (let at = this.#position, shift = 0; at < stop; at += 1, shift += 7) {
      const byte = bytes[at] ?? longVarint;
      value |= (byte & 0x7f) << shift;
      if (byte < longVarint) {
        this.#position = at + 1;
        return value;
      }
    }
    this.#readVarint();
    return (this.#high >>> 0) * 4_294_967_296 + (this.#low >>> 0);
  }

  int64(): bigint {
    this.#readVarint();
    return (BigInt(this.#high | 0) << 32n) | BigInt(this.#low >>> 0);
  }

  /** @returns the start of the bytes; they end at `position` */
  skipBytes(): number {
    const length = this.number();
    const start = this.#position;
    this.#advance(length);
    return start;
  }

  skip(wireType: number): void {
    switch (wireType) {
      case wireVarint:
        this.#readVarint();
        break;
      case wireBytes:
        this.skipBytes();
        break;
      default:
        throw new DamagedStoreError(`A stored key-value has a field of the unknown wire type ${wireType}.`);
    }
  }

  #advance(length: number): void {
    this.#position += length;
    if (this.#position > this.#end) {
      throw new DamagedStoreError(`A stored key-value of ${this.#end - this.#start} bytes is truncated.`);
    }
  }

  #readVarint(): void {
    const first = this.#byte();
    this.#low = first & 0x7f;
    this.#high = 0;
    let more = first > 0x7f;
    for (let shift = 7; more; shift += 7) {
      if (shift > 63) {
        throw new DamagedStoreError('A stored key-value has a number of more than ten bytes.');
      }
      const byte = this.#byte();
      this.#addBits(byte & 0x7f, shift);
      more = byte > 0x7f;
    }
  }

  #addBits(bits: number, shift: number): void {
    if (shift < 32) {
      this.#low |= bits << shift;
    }
    if (shift > 24) {
      this.#high |= shift < 32 ? bits >>> (32 - shift) : bits << (shift - 32);
    }
  }

  #byte(): number {
    const byte = this.#bytes[this.#position];
    this.#advance(1);
    return byte ?? 0;
  }
}

/** All calls share one instance. V8 drops the optimized code of a class whenever a collection finds no object of it. */
const reader = new FieldReader();
