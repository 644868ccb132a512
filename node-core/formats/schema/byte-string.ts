/**
 * Bytes as a string with one character for each byte (latin1). Such strings compare like the bytes, and can
 * be keys of maps and sorted lists. There they are faster and smaller than byte arrays.
 */
export type ByteString = string;

export function fromBytes(bytes: Uint8Array, start = 0, end = bytes.length): ByteString {
  return Buffer.prototype.latin1Slice.call(bytes, start, end);
}

export function toBytes(string: ByteString): Uint8Array {
  return Buffer.from(string, 'latin1');
}
