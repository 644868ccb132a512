/** CRC-32C (Castagnoli), the checksum of etcd's log and of its hashes. zlib's `crc32` has another polynomial. */

const reversedPolynomial = 0x82f63b78;
const stepBytes = 16;
/** A view of fewer bytes costs more than it gains. */
const viewBytesMin = 64;

/** @param index always within the table; the fallback only satisfies the type checker */
function elementAt(table: Int32Array | Uint8Array, index: number): number {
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

/** Slicing by 16. V8 takes a closure's table for a constant, but not a variable of the bundle: that is a third slower. */
function createChecksum(table: Int32Array) {
  const addWord = (word: number, row: number): number =>
    elementAt(table, (row + 3) * 256 + (word & 0xff)) ^
    elementAt(table, (row + 2) * 256 + ((word >>> 8) & 0xff)) ^
    elementAt(table, (row + 1) * 256 + ((word >>> 16) & 0xff)) ^
    elementAt(table, row * 256 + (word >>> 24));
  return (view: DataView, start: number, end: number, previous: number): number => {
    let crc = ~previous;
    let at = start;
    for (; at + stepBytes <= end; at += stepBytes) {
      crc =
        addWord(view.getInt32(at + 12, true), 0) ^
        addWord(view.getInt32(at + 8, true), 4) ^
        addWord(view.getInt32(at + 4, true), 8) ^
        addWord(view.getInt32(at, true) ^ crc, 12);
    }
    for (; at < end; at += 1) {
      crc = elementAt(table, (crc ^ view.getUint8(at)) & 0xff) ^ (crc >>> 8);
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
  if (bytes.length >= viewBytesMin) {
    return crc32cOfView(
      new DataView(bytes.buffer, bytes.byteOffset, bytes.length),
      0,
      bytes.length,
      previous,
    );
  }
  let crc = ~previous;
  for (let at = 0; at < bytes.length; at += 1) {
    crc = elementAt(table, (crc ^ elementAt(bytes, at)) & 0xff) ^ (crc >>> 8);
  }
  return ~crc >>> 0;
}
