const fieldsMax = 4;
const varintBytesMax = 10;

/**
 * Reads a record, an entry or a hard state in place. Each is a message of a few numbers, and at most one field of bytes.
 * The generated codecs make objects and views, which takes twice as long as the checksums.
 */
export class Fields {
  /** The place of the field of bytes. Both are 0 without one. */
  start = 0;
  end = 0;
  readonly #numbers = new Float64Array(fieldsMax + 1);
  #at = 0;

  /** Returns 0 for a field that is missing. A number beyond 2^53 is rounded. */
  get(field: number): number {
    return this.#numbers[field] ?? 0;
  }

  /**
   * @param bytesField the number of the field of bytes. Those before it are numbers, and there is none after it.
   * @returns false if the bytes are no such message
   */
  read(bytes: Uint8Array, start: number, end: number, bytesField: number): boolean {
    const numbers = this.#numbers;
    for (let field = 1; field <= fieldsMax; field += 1) {
      numbers[field] = 0;
    }
    this.start = 0;
    this.end = 0;
    this.#at = start;
    while (this.#at < end) {
      const tag = bytes[this.#at] ?? 0;
      const value = this.#readVarint(bytes, this.#at + 1);
      if (tag === bytesField * 8 + 2 && value <= end - this.#at) {
        this.start = this.#at;
        this.end = this.start + value;
        this.#at = this.end;
      } else if (tag % 8 === 0 && tag > 0 && tag < bytesField * 8 && !Number.isNaN(value)) {
        numbers[tag >>> 3] = value;
      } else {
        return false;
      }
    }
    return this.#at === end;
  }

  /** Returns NaN for one that is too long. */
  #readVarint(bytes: Uint8Array, start: number): number {
    let value = 0;
    for (let at = start, unit = 1; at < start + varintBytesMax; at += 1, unit *= 128) {
      const byte = bytes[at] ?? 0;
      value += (byte & 0x7f) * unit;
      if (byte < 0x80) {
        this.#at = at + 1;
        return value;
      }
    }
    return Number.NaN;
  }
}
