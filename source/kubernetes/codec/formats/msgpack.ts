/**
 * Reads MessagePack. Unlike a library, this reader allocates nothing for a length that the bytes only claim, and it
 * refuses what encoders do not write: that tells the format from other bytes.
 */

import { plainText } from '../../../base/text/plain-text.js';
import type { KubeTree } from '../tree.js';

const depthMax = 64;
const timestampType = -1;

/** Returns undefined unless all bytes are one map or array with members. */
export function readMsgpack(bytes: Buffer): KubeTree | undefined {
  const first = bytes[0] ?? 0;
  const isContainer = (first > 0x80 && first <= 0x9f && first !== 0x90) || (first >= 0xdc && first <= 0xdf);
  if (!isContainer || bytes.length < 4) {
    return undefined;
  }
  try {
    const reader = new Reader(bytes);
    const tree = reader.readValue(0);
    return reader.at === bytes.length ? tree : undefined;
  } catch (error) {
    if (error instanceof RangeError) {
      return undefined;
    }
    throw error;
  }
}

const toBase64 = (bytes: Buffer): string => `base64:${bytes.toString('base64')}`;

/** Every method throws a RangeError if the bytes are not MessagePack. */
class Reader {
  at = 0;
  /** Other bytes are easily taken for binary strings, so binary strings count only after the name of a member. */
  #hasName = false;
  readonly #bytes: Buffer;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  readValue(depth: number): KubeTree {
    const type = this.#readLength(1);
    if (depth > depthMax || type === 0xc1) {
      throw new RangeError('too deep, or an unused type');
    }
    if (type < 0x80 || type >= 0xe0) {
      return type < 0x80 ? type : type - 0x100;
    }
    if (type < 0x90 || type >= 0xde) {
      return this.#readMap(type < 0x90 ? type - 0x80 : this.#readLength(2 << (type - 0xde)), depth);
    }
    if (type < 0xa0 || type >= 0xdc) {
      return this.#readArray(type < 0xa0 ? type - 0x90 : this.#readLength(2 << (type - 0xdc)), depth);
    }
    if (type < 0xc0 || type >= 0xd9) {
      return this.#readString(type < 0xc0 ? type - 0xa0 : this.#readLength(1 << (type - 0xd9)));
    }
    return this.#readScalar(type);
  }

  /** The first specification had no type for bytes, and some encoders still write them as strings. */
  #readString(length: number): string {
    const bytes = this.#take(length);
    const text = plainText(bytes);
    if (text === undefined && !this.#hasName) {
      throw new RangeError('a string that is not text');
    }
    return text ?? toBase64(bytes);
  }

  #readScalar(type: number): KubeTree {
    if (type <= 0xc3) {
      return type === 0xc0 ? null : type === 0xc3;
    }
    if (type <= 0xc6) {
      return toBase64(this.#take(this.#readLength(1 << (type - 0xc4))));
    }
    if (type <= 0xc9 || type >= 0xd4) {
      return this.#readExtension(type <= 0xc9 ? this.#readLength(1 << (type - 0xc7)) : 1 << (type - 0xd4));
    }
    if (type <= 0xcb) {
      const number = type === 0xca ? this.#take(4).readFloatBE() : this.#take(8).readDoubleBE();
      return Number.isFinite(number) ? number : String(number);
    }
    const bytes = this.#take(1 << (type & 3));
    const unsigned = BigInt(`0x${bytes.toString('hex')}`);
    return type <= 0xcf ? unsigned : BigInt.asIntN(8 * bytes.length, unsigned);
  }

  #readExtension(length: number): KubeTree {
    const type = this.#take(1).readInt8();
    const data = this.#take(length);
    if (type !== timestampType || ![4, 8, 12].includes(length)) {
      return `extension ${type}, ${toBase64(data)}`;
    }
    const last = length === 4 ? BigInt(data.readUInt32BE()) : data.readBigInt64BE(length - 8);
    const seconds = length === 8 ? BigInt.asUintN(34, last) : last;
    const nanoseconds = length === 4 ? 0 : data.readUInt32BE() >>> (length === 8 ? 2 : 0);
    const fraction = nanoseconds === 0 ? '' : `.${String(nanoseconds).padStart(9, '0')}`;
    return new Date(Number(seconds) * 1000).toISOString().replace('.000', fraction);
  }

  #readArray(length: number, depth: number): KubeTree {
    const items: KubeTree[] = [];
    while (items.length < length) {
      items.push(this.readValue(depth + 1));
    }
    return items;
  }

  #readMap(size: number, depth: number): KubeTree {
    const map = new Map<string, KubeTree>();
    while (map.size < size) {
      const name = this.readValue(depth + 1);
      if (typeof name === 'object' || map.has(String(name))) {
        throw new RangeError('a name that is repeated, or no scalar');
      }
      this.#hasName ||= typeof name === 'string';
      map.set(String(name), this.readValue(depth + 1));
    }
    return map;
  }

  #readLength(width: number): number {
    return this.#take(width).readUIntBE(0, width);
  }

  #take(length: number): Buffer {
    this.at += length;
    if (this.at > this.#bytes.length) {
      throw new RangeError('truncated');
    }
    return this.#bytes.subarray(this.at - length, this.at);
  }
}
