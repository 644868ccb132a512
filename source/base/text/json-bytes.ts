import { safeJson } from './json-escape.js';
import { decodeUtf8 } from './json-output.js';

const digits = Buffer.from('ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/');
/** The two digits of base64 for each twelve bits, little endian. */
const digitPairs = Uint16Array.from(
  { length: 4_096 },
  (_, bits) => (digits[bits >> 6] ?? 0) | ((digits[bits & 63] ?? 0) << 8),
);

function encodeTriple(first = 0, second = 0, third = 0): number {
  const bits = (first << 16) | (second << 8) | third;
  return (digitPairs[bits >> 12] ?? 0) | ((digitPairs[bits & 4_095] ?? 0) << 16);
}

/**
 * Tests four bytes at once. Each term sets the high bit of a byte of one kind: not ASCII, a control character, DEL, a
 * quote, a backslash. A carry can set that bit in a later byte too, but only after such a byte.
 */
function hasSpecialByte(word: number): boolean {
  const quotes = (word ^ 0x2222_2222) - 0x0101_0101;
  const backslashes = (word ^ 0x5c5c_5c5c) - 0x0101_0101;
  return ((word | (word - 0x2020_2020) | (word + 0x0101_0101) | quotes | backslashes) & 0x8080_8080) !== 0;
}

/** From this length on, Node's encoder is worth its call and its string. */
const nativeBytesMin = 512;

const [quote, backslash, padding] = [0x22, 0x5c, 0x3d];

/**
 * Writes the JSON of many small keys into one buffer, which serves each page again. With a string for each field and a
 * buffer for each page, an export takes a fifth longer.
 */
export class JsonBytes {
  #bytes = Buffer.alloc(0);
  #view = new DataView(this.#bytes.buffer);
  #length = 0;

  /** The text since the last `clear`. Use it before the next text overwrites it. */
  get bytes(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }

  clear(): void {
    this.#length = 0;
  }

  /** Appends syntax, names or numbers. */
  writeAscii(text: string): void {
    const [bytes, start] = [this.#reserve(text.length), this.#length];
    for (let index = 0; index < text.length; index += 1) {
      bytes[start + index] = text.charCodeAt(index);
    }
    this.#length += text.length;
  }

  /** Faster than `writeAscii` for a long text. */
  writeBytes(json: Uint8Array): void {
    this.#reserve(json.length).set(json, this.#length);
    this.#length += json.length;
  }

  /** Appends a name with its syntax, such as `,"version":`, and an integer. */
  writeInteger(name: string, value: number): void {
    this.writeAscii(name);
    this.writeAscii(String(value));
  }

  /** Appends the digits without quotes. */
  writeBase64(source: Uint8Array): void {
    const { length } = source;
    const bytes = this.#reserve(4 * Math.ceil(length / 3));
    if (length >= nativeBytesMin) {
      this.#length += bytes.write(Buffer.prototype.toString.call(source, 'base64'), this.#length, 'latin1');
      return;
    }
    const view = this.#view;
    let [from, at] = [0, this.#length];
    for (; from + 2 < length; from += 3, at += 4) {
      view.setInt32(at, encodeTriple(source[from], source[from + 1], source[from + 2]), true);
    }
    if (from < length) {
      const hasSecond = from + 1 < length;
      view.setInt32(at, encodeTriple(source[from], hasSecond ? source[from + 1] : 0), true);
      bytes[at + 2] = hasSecond ? (bytes[at + 2] ?? 0) : padding;
      bytes[at + 3] = padding;
      at += 4;
    }
    this.#length = at;
  }

  /**
   * Appends a string that is safe on a terminal. Appends nothing, and returns false, if the bytes are not UTF-8.
   * @param whole a view of all of `source.buffer`
   */
  writeString(source: Uint8Array, whole: DataView): boolean {
    const { length, byteOffset } = source;
    const bytes = this.#reserve(2 * length + 2);
    const view = this.#view;
    let at = this.#length;
    bytes[at++] = quote;
    for (let from = 0; from < length; from += 1) {
      for (; from + 4 < length; from += 4, at += 4) {
        const word = whole.getInt32(byteOffset + from, true);
        if (hasSpecialByte(word)) {
          break;
        }
        view.setInt32(at, word, true);
      }
      const byte = source[from] ?? 0;
      if (byte < 0x20 || byte > 0x7e) {
        return this.#writeUnusualString(source);
      }
      if (byte === quote || byte === backslash) {
        bytes[at++] = backslash;
      }
      bytes[at++] = byte;
    }
    bytes[at++] = quote;
    this.#length = at;
    return true;
  }

  #writeUnusualString(source: Uint8Array): boolean {
    const text = decodeUtf8(source);
    if (text !== undefined) {
      const json = safeJson(JSON.stringify(text));
      this.#length += this.#reserve(Buffer.byteLength(json)).write(json, this.#length);
    }
    return text !== undefined;
  }

  #reserve(length: number): Buffer {
    if (this.#length + length > this.#bytes.length) {
      const larger = Buffer.allocUnsafeSlow(2 * (this.#length + length));
      larger.set(this.bytes);
      [this.#bytes, this.#view] = [larger, new DataView(larger.buffer)];
    }
    return this.#bytes;
  }
}
