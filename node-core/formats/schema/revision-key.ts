import { ExpectedError } from '../../shared/expected-error.js';

/**
 * The key of a change in the `key` bucket. `main` is the revision of the transaction, and `sub` the position
 * of the change in it.
 */
export interface RevisionKey {
  readonly main: number;
  readonly sub: number;
  readonly tombstone: boolean;
}

const separator = 0x5f;
const tombstoneMark = 0x74;
const plainLength = 17;
const markedLength = 18;

/** Encodes `main` as 8 bytes, `_`, `sub` as 8 bytes, and `t` for a deletion. Integers are big-endian. */
export function encodeRevisionKey(main: number, sub: number, tombstone: boolean): Uint8Array {
  const bytes = Buffer.allocUnsafe(tombstone ? markedLength : plainLength);
  writeRevision(bytes, main, sub);
  if (tombstone) {
    bytes[plainLength] = tombstoneMark;
  }
  return bytes;
}

const lookup = Buffer.alloc(plainLength);

/** Returns the key of a put for immediate use. The next call overwrites it. */
export function lookupKey(main: number, sub: number): Uint8Array {
  writeRevision(lookup, main, sub);
  return lookup;
}

function writeRevision(bytes: Uint8Array, main: number, sub: number): void {
  writeUint64(bytes, 0, main);
  bytes[8] = separator;
  writeUint64(bytes, 9, sub);
}

/** Decodes the key `[start, end)` of the bytes. @throws MalformedRevisionKeyError */
export function decodeRevisionKey(bytes: Uint8Array, start = 0, end = bytes.length): RevisionKey {
  if (!isRevisionKey(bytes, start, end)) {
    throw new MalformedRevisionKeyError(bytes.subarray(start, end));
  }
  const tombstone = end - start === markedLength;
  return { main: readUint64(bytes, start), sub: readUint64(bytes, start + 9), tombstone };
}

export function isRevisionKey(bytes: Uint8Array, start = 0, end = bytes.length): boolean {
  const length = end - start;
  const tombstone = length === markedLength && bytes[start + plainLength] === tombstoneMark;
  return (length === plainLength || tombstone) && bytes[start + 8] === separator;
}

/** The `key` bucket has a key that etcd never writes: the database is damaged. */
export class MalformedRevisionKeyError extends ExpectedError {
  override readonly name = 'MalformedRevisionKeyError';

  constructor(bytes: Uint8Array) {
    super(`the key bucket contains ${Buffer.from(bytes).toString('hex')}, which is not a revision`);
  }
}

function writeUint64(bytes: Uint8Array, offset: number, value: number): void {
  writeUint32(bytes, offset, Math.floor(value / 4_294_967_296));
  writeUint32(bytes, offset + 4, value >>> 0);
}

function writeUint32(bytes: Uint8Array, offset: number, value: number): void {
  bytes[offset] = value >>> 24;
  bytes[offset + 1] = value >>> 16;
  bytes[offset + 2] = value >>> 8;
  bytes[offset + 3] = value;
}

function readUint64(bytes: Uint8Array, offset: number): number {
  return readUint32(bytes, offset) * 4_294_967_296 + readUint32(bytes, offset + 4);
}

function readUint32(bytes: Uint8Array, offset: number): number {
  const upper = ((bytes[offset] ?? 0) << 24) | ((bytes[offset + 1] ?? 0) << 16);
  return (upper | ((bytes[offset + 2] ?? 0) << 8) | (bytes[offset + 3] ?? 0)) >>> 0;
}
