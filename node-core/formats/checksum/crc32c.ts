/** CRC-32C (Castagnoli), the checksum of etcd's WAL and of its hashes. zlib's `crc32` has another polynomial. */

const reversedPolynomial = 0x82f63b78;
const stepBytes = 16;

/** @param index always within the table; the fallback only satisfies the type checker */
function elementAt(table: Int32Array, index: number): number {
  return table[index] ?? 0;
}

/** The row `n` has the checksum of each byte when `n` zeros follow it. */
function makeTable(): Int32Array {
  const table = new Int32Array(stepBytes * 256);
  for (let byte = 0; byte < 256; byte += 1) {
    let rest = byte;
    for (let bit = 0; bit < 8; bit += 1) {
      rest = (rest & 1) === 1 ? (rest >>> 1) ^ reversedPolynomial : rest >>> 1;
    }
    table[byte] = rest;
  }
  for (let at = 256; at < table.length; at += 1) {
    const before = elementAt(table, at - 256);
    table[at] = elementAt(table, before & 0xff) ^ (before >>> 8);
  }
  return table;
}

/**
 * Slicing by 16. V8 takes a closure's table for a constant, but not a variable of the bundle: that is a third slower.
 * It does not inline a function for so many lookups, all of which are within the table.
 */
function createChecksum(table: Int32Array) {
  return (view: DataView, start: number, end: number, previous: number): number => {
    let crc = ~previous;
    let at = start;
    for (; at + stepBytes <= end; at += stepBytes) {
      const first = view.getInt32(at, true) ^ crc;
      const second = view.getInt32(at + 4, true);
      const third = view.getInt32(at + 8, true);
      const fourth = view.getInt32(at + 12, true);
      crc =
        (table[0x300 + (fourth & 0xff)] as number) ^
        (table[0x200 + ((fourth >>> 8) & 0xff)] as number) ^
        (table[0x100 + ((fourth >>> 16) & 0xff)] as number) ^
        (table[0x000 + (fourth >>> 24)] as number) ^
        (table[0x700 + (third & 0xff)] as number) ^
        (table[0x600 + ((third >>> 8) & 0xff)] as number) ^
        (table[0x500 + ((third >>> 16) & 0xff)] as number) ^
        (table[0x400 + (third >>> 24)] as number) ^
        (table[0xb00 + (second & 0xff)] as number) ^
        (table[0xa00 + ((second >>> 8) & 0xff)] as number) ^
        (table[0x900 + ((second >>> 16) & 0xff)] as number) ^
        (table[0x800 + (second >>> 24)] as number) ^
        (table[0xf00 + (first & 0xff)] as number) ^
        (table[0xe00 + ((first >>> 8) & 0xff)] as number) ^
        (table[0xd00 + ((first >>> 16) & 0xff)] as number) ^
        (table[0xc00 + (first >>> 24)] as number);
    }
    for (; at < end; at += 1) {
      crc = (table[(crc ^ view.getUint8(at)) & 0xff] ?? 0) ^ (crc >>> 8);
    }
    return ~crc >>> 0;
  };
}

const table = makeTable();

/** As `crc32c`, for the bytes of a view from `start` to before `end`. */
export const crc32cOfView = createChecksum(table);

/**
 * Continues a checksum over `bytes`.
 * @param previous the checksum of the bytes before, 0 at the start; unsigned 32 bits, like the result
 */
export function crc32c(bytes: Uint8Array, previous = 0): number {
  return crc32cOfView(new DataView(bytes.buffer, bytes.byteOffset, bytes.length), 0, bytes.length, previous);
}
