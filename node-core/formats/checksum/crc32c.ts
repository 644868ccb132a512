/** CRC-32C, the checksum of etcd's log and of its hashes. */

/**
 * CRC-32C (Castagnoli), which etcd's log and HashKV use. zlib's `crc32` has another polynomial.
 * It takes eight bytes a step, with one table each ("slicing by 8"): 1.3–1.6 GB/s in V8, three times the
 * plain loop. Sixteen tables are a tenth faster, but only while nothing else uses the first-level cache.
 */
const reversedPolynomial = 0x82f63b78;

const table0 = Int32Array.from({ length: 256 }, (_, byte) => {
  let rest = byte;
  for (let bit = 0; bit < 8; bit += 1) {
    rest = (rest & 1) === 1 ? (rest >>> 1) ^ reversedPolynomial : rest >>> 1;
  }
  return rest;
});
const table1 = appendZeroByte(table0);
const table2 = appendZeroByte(table1);
const table3 = appendZeroByte(table2);
const table4 = appendZeroByte(table3);
const table5 = appendZeroByte(table4);
const table6 = appendZeroByte(table5);
const table7 = appendZeroByte(table6);

function appendZeroByte(table: Int32Array): Int32Array {
  return table.map((value) => elementAt(table0, value & 0xff) ^ (value >>> 8));
}

/** @param index always within the table; the fallback only satisfies the type checker */
function elementAt(table: Int32Array | Uint8Array, index: number): number {
  return table[index] ?? 0;
}

/**
 * Continues a checksum over `bytes`.
 * @param previous the checksum of the bytes before, 0 at the start; unsigned 32 bits, like the result
 */
export function crc32c(bytes: Uint8Array, previous = 0): number {
  const steps = bytes.length - (bytes.length % 8);
  let crc = ~previous;
  for (let i = 0; i < steps; i += 8) {
    crc =
      elementAt(table7, (crc ^ elementAt(bytes, i)) & 0xff) ^
      elementAt(table6, ((crc >>> 8) ^ elementAt(bytes, i + 1)) & 0xff) ^
      elementAt(table5, ((crc >>> 16) ^ elementAt(bytes, i + 2)) & 0xff) ^
      elementAt(table4, (crc >>> 24) ^ elementAt(bytes, i + 3)) ^
      elementAt(table3, elementAt(bytes, i + 4)) ^
      elementAt(table2, elementAt(bytes, i + 5)) ^
      elementAt(table1, elementAt(bytes, i + 6)) ^
      elementAt(table0, elementAt(bytes, i + 7));
  }
  for (let i = steps; i < bytes.length; i += 1) {
    crc = elementAt(table0, (crc ^ elementAt(bytes, i)) & 0xff) ^ (crc >>> 8);
  }
  return ~crc >>> 0;
}
