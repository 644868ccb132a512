import { DamagedStoreError } from './errors.js';
import { fieldTag } from './key-value-encoding.js';
import type { StoredKeyValue } from './types.js';

/** The value of 1 in the tenth byte of a varint, which is its last. */
const lastVarintUnit = 2 ** 63;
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
    let value = 0;
    for (let unit = 1; unit <= lastVarintUnit; unit *= 0x80) {
      const byte = this.#bytes[this.#position] ?? 0;
      this.#advance(1);
      value += (byte & 0x7f) * unit;
      if (byte < 0x80) {
        return value;
      }
    }
    throw new DamagedStoreError('A stored key-value has a number of more than ten bytes.');
  }

  int64(): bigint {
    const start = this.#position;
    this.number();
    let value = 0n;
    for (let at = this.#position - 1; at >= start; at -= 1) {
      value = (value << 7n) | BigInt((this.#bytes[at] ?? 0) & 0x7f);
    }
    return BigInt.asIntN(64, value);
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
        this.number();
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
}

/** All calls share one instance. V8 drops the optimized code of a class whenever a collection finds no object of it. */
const reader = new FieldReader();
