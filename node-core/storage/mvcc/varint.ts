/* Protobuf varints of whole numbers from 0 to 2^53. Revisions exceed 2^31, the limit of JavaScript's shifts. */

export function sizeOfVarint(value: number): number {
  let size = 1;
  for (let limit = 0x80; value >= limit; limit *= 0x80) {
    size += 1;
  }
  return size;
}

/** @returns the offset after the varint */
export function writeVarint(target: Uint8Array, at: number, value: number): number {
  let position = at;
  let rest = value;
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) {
    target[position] = (rest & 0x7f) | 0x80;
    position += 1;
  }
  target[position] = rest;
  return position + 1;
}
