const fieldsMax = 4;
const varintBytesMax = 10;
/** The bit of a varint's byte that says that another follows. */
const continues = 0x80;

/**
 * Reads a record, an entry or a hard state in place. Each is a message of a few numbers, and at most one field of bytes.
 * The generated codecs make objects and views, which takes twice as long as the checksums.
 */
export class Fields {
  /** The position of the bytes field. Both numbers are 0 if there is no such field. */
  start = 0;
  end = 0;
  readonly #numbers = new Float64Array(fieldsMax + 1);

  /** Returns 0 for a field that is missing. A number beyond 2^53 is rounded. */
  get(field: number): number {
    return this.#numbers[field] ?? 0;
  }

  /**
   * @param bytesField the number of the field of bytes. The fields before it are numbers, and there is none
   * after it.
   * @returns false if the bytes are no such message
   */
  read(bytes: Uint8Array, start: number, end: number, bytesField: number): boolean {
    const numbers = this.#numbers;
    for (let field = 1; field <= fieldsMax; field += 1) {
      numbers[field] = 0;
    }
    this.start = 0;
    this.end = 0;
    for (let at = start; at < end;) {
      const tag = bytes[at] ?? 0;
      const last = Math.min(end - 1, at + varintBytesMax);
      let value = 0;
      let byte = continues;
      for (let unit = 1; byte >= continues && at < last; unit *= continues) {
        at += 1;
        byte = bytes[at] ?? 0;
        value += (byte & (continues - 1)) * unit;
      }
      at += 1;
      if (byte < continues && tag === bytesField * 8 + 2 && value <= end - at) {
        this.start = at;
        // V8 keeps an offset an integer only if it is told so.
        at += value | 0;
        this.end = at;
      } else if (byte < continues && (tag & 7) === 0 && tag > 0 && tag < bytesField * 8) {
        numbers[tag >>> 3] = value;
      } else {
        return false;
      }
    }
    return true;
  }
}
