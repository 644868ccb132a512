import { type ByteString, fromBytes } from '../../formats/schema/byte-string.js';

/** The keys `[start, end)`; without `end`, up to the last key. `single` is true when the range is one key. */
export interface KeyRange {
  readonly start: ByteString;
  readonly end: ByteString | undefined;
  readonly single: boolean;
}

const zeroByte = fromBytes(new Uint8Array(1));

/**
 * Converts a range as etcd defines it: an empty `rangeEnd` means one key, and a single zero byte means all
 * keys from `key` on.
 */
export function keyRange(key: Uint8Array, rangeEnd: Uint8Array): KeyRange {
  const start = fromBytes(key);
  if (rangeEnd.length === 0) {
    return { start, end: start + zeroByte, single: true };
  }
  const end = fromBytes(rangeEnd);
  return { start, end: end === zeroByte ? undefined : end, single: false };
}

export function contains(range: KeyRange, key: ByteString): boolean {
  if (range.single) {
    return key === range.start;
  }
  return key >= range.start && (range.end === undefined || key < range.end);
}
