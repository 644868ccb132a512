import { bufferOf } from './buffer-of.js';

/**
 * A key as a string with one character per byte (U+0000 to U+00FF). Such strings sort in etcd's byte order,
 * can be sliced and used as keys of a map, and take one byte of memory per character.
 */
export type ByteString = string;

/** A string greater than every key: the exclusive end of a range without an end. */
export const endOfKeys: ByteString = '\uffff';

export function fromBytes(bytes: Uint8Array): ByteString {
  return bufferOf(bytes).toString('latin1');
}

export function toBytes(key: ByteString): Uint8Array {
  return Buffer.from(key, 'latin1');
}

/** The smallest key that is greater than `key`. */
export function keyAfter(key: ByteString): ByteString {
  return `${key}\0`;
}

/** The exclusive end of the keys that begin with `prefix`. `endOfKeys` when no key can come after them. */
export function prefixEnd(prefix: ByteString): ByteString {
  for (let at = prefix.length - 1; at >= 0; at -= 1) {
    const byte = prefix.charCodeAt(at);
    if (byte < 0xff) {
      return prefix.slice(0, at) + String.fromCharCode(byte + 1);
    }
  }
  return endOfKeys;
}

export function commonPrefixLength(a: ByteString, b: ByteString): number {
  const length = Math.min(a.length, b.length);
  let at = 0;
  while (at < length && a.charCodeAt(at) === b.charCodeAt(at)) {
    at += 1;
  }
  return at;
}

/** Number of first bytes that all keys of [from, to) have in common. */
export function sharedLength(from: ByteString, to: ByteString): number {
  const length = commonPrefixLength(from, to);
  const endsAfterOneByte =
    to.length === length + 1 && from.length > length && to.charCodeAt(length) === from.charCodeAt(length) + 1;
  return endsAfterOneByte ? length + 1 : length;
}

/** The start of a range for etcd, whose smallest key is one zero byte. */
export function rangeStart(from: ByteString): Uint8Array {
  return toBytes(from === '' ? '\0' : from);
}

/** The end of a range for etcd, where one zero byte means "no end". */
export function rangeEnd(to: ByteString): Uint8Array {
  return toBytes(to === endOfKeys ? '\0' : to);
}

export const allKeys = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) } as const;

/** Follows etcd's rules: a range without an end is a single key, and the end `\0` means all keys from the start on. */
export function isInRange(
  key: Uint8Array,
  { key: start = key, rangeEnd: end }: { readonly key?: Uint8Array; readonly rangeEnd?: Uint8Array },
): boolean {
  const order = Buffer.compare(key, start);
  const isOpen = end?.length === 1 && end[0] === 0;
  return end?.length ? order >= 0 && (isOpen || Buffer.compare(key, end) < 0) : order === 0;
}
