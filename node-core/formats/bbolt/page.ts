import { findFirst } from '../../shared/binary-search.js';
import { CorruptDatabaseError } from './errors.js';
import {
  bucketElementFlag,
  elementBytes,
  pageFlag,
  pageHeaderBytes,
  readPageHeader,
  readUint32,
  readUint64,
} from './format.js';

/** Receives an entry, whose bytes are valid until it returns. The value follows the key. */
export type VisitEntry = (bytes: Uint8Array, start: number, valueStart: number, end: number) => void;

/** A page of a tree. Each offset in it is checked before it is used. */
export class Page {
  readonly isLeaf: boolean;
  readonly count: number;
  readonly #id: number;
  readonly #bytes: Uint8Array;

  /**
   * @param bytes the page with its overflow, or an inline page
   * @param id page id for messages. An inline page has the id of the page that contains it.
   * @throws CorruptDatabaseError
   */
  constructor(bytes: Uint8Array, id: number) {
    this.#id = id;
    this.#bytes = bytes;
    if (bytes.length < pageHeaderBytes) {
      throw this.#damage(`${bytes.length} bytes are too few for a page`);
    }
    const { flags, count } = readPageHeader(bytes);
    if (flags !== pageFlag.leaf && flags !== pageFlag.branch) {
      throw this.#damage(`flags ${flags} are neither a leaf's nor a branch's`);
    }
    this.isLeaf = flags === pageFlag.leaf;
    this.count = count;
    if (this.#elementsEnd > bytes.length) {
      throw this.#damage(`it cannot hold ${count} elements`);
    }
    // bbolt puts the first key there. So a wrong count, which would hide elements, does not go unnoticed.
    if (count > 0 && this.#locateKey(0).start !== this.#elementsEnd) {
      throw this.#damage(`it does not have ${count} elements`);
    }
  }

  get id(): number {
    return this.#id;
  }

  get sizeBytes(): number {
    return this.#bytes.length;
  }

  /**
   * Checks that a leaf has only buckets, or only keys with their values. In etcd's databases, buckets are in the root,
   * and keys are in these buckets.
   * @throws CorruptDatabaseError
   */
  requireAll(kind: 'buckets' | 'keys'): void {
    const expected = kind === 'buckets' ? bucketElementFlag : 0;
    for (let index = 0; index < this.count; index += 1) {
      const flags = readUint32(this.#bytes, this.#elementAt(index));
      if (flags !== expected) {
        throw this.#damage(`element ${index} has the flags ${flags}, and not those of ${kind}`);
      }
    }
  }

  key(index: number): Uint8Array {
    const { start, end } = this.#locateKey(index);
    return this.#bytes.subarray(start, end);
  }

  /** Only for a leaf page. */
  value(index: number): Uint8Array {
    const start = this.#locateKey(index).end;
    const end = start + readUint32(this.#bytes, this.#elementAt(index) + 12);
    if (end > this.#bytes.length) {
      throw this.#damage(`element ${index} is outside the page`);
    }
    return this.#bytes.subarray(start, end);
  }

  /** Only for a leaf page: where a value begins in it. */
  offsetOfValue(index: number): number {
    return this.#locateKey(index).end;
  }

  /** Only for a branch page: the id of the child page. */
  child(index: number): number {
    return readUint64(this.#bytes, this.#elementAt(index) + 8);
  }

  /**
   * Visits the entries of a leaf. A scan calls this for each page of a file, so the loop has only numbers.
   * @throws CorruptDatabaseError if the page has anything but keys in ascending order with their values
   */
  visitEntries(visit: VisitEntry): void {
    const bytes = this.#bytes;
    const pageEnd = bytes.length;
    const elementsEnd = this.#elementsEnd;
    let previousStart = 0;
    let previousEnd = 0;
    for (let index = 0; index < this.count; index += 1) {
      const element = pageHeaderBytes + index * elementBytes;
      const flags = readUint32(bytes, element);
      const start = element + readUint32(bytes, element + 4);
      const valueStart = start + readUint32(bytes, element + 8);
      const end = valueStart + readUint32(bytes, element + 12);
      if (flags !== 0 || start < elementsEnd || start === valueStart || end > pageEnd) {
        throw this.#findDamage(index);
      }
      if (index > 0 && compareBytes(bytes, previousStart, previousEnd, bytes, start, valueStart) >= 0) {
        throw this.#disorder(index);
      }
      visit(bytes, start, valueStart, end);
      previousStart = start;
      previousEnd = valueStart;
    }
  }

  /** Returns the index of the first element whose key is `key` or greater, or `count` if there is none. */
  lowerBound(key: Uint8Array): number {
    return findFirst(this.count, (index) => this.compareWith(index, key) < 0);
  }

  /**
   * Returns the index of the branch element under which `key` belongs: the last one whose first key is not
   * greater.
   */
  childIndexFor(key: Uint8Array): number {
    const index = this.lowerBound(key);
    const isExact = index < this.count && this.compareWith(index, key) === 0;
    return isExact ? index : Math.max(0, index - 1);
  }

  /** Compares a key with a key of another page. @returns a negative number if it is smaller, 0 if they are the same */
  compareKey(index: number, other: Page, otherIndex: number): number {
    const key = this.#locateKey(index);
    const otherKey = other.#locateKey(otherIndex);
    return compareBytes(this.#bytes, key.start, key.end, other.#bytes, otherKey.start, otherKey.end);
  }

  /** Like `compareKey`, for a key that is in no page. */
  compareWith(index: number, key: Uint8Array): number {
    const { start, end } = this.#locateKey(index);
    return compareBytes(this.#bytes, start, end, key, 0, key.length);
  }

  /** @throws CorruptDatabaseError if a key is not greater than the previous one */
  requireGreater(index: number): void {
    if (this.compareKey(index - 1, this, index) >= 0) {
      throw this.#disorder(index);
    }
  }

  /** Returns a page that owns a copy of the bytes. */
  copy(): Page {
    return new Page(new Uint8Array(this.#bytes), this.#id);
  }

  get #elementsEnd(): number {
    return pageHeaderBytes + this.count * elementBytes;
  }

  #elementAt(index: number): number {
    return pageHeaderBytes + index * elementBytes;
  }

  /** Finds a key, as `[start, end)` of the bytes. */
  #locateKey(index: number): { readonly start: number; readonly end: number } {
    const element = this.#elementAt(index);
    const position = element + (this.isLeaf ? 4 : 0);
    const start = element + readUint32(this.#bytes, position);
    const end = start + readUint32(this.#bytes, position + 4);
    if (start < this.#elementsEnd || end > this.#bytes.length) {
      throw this.#damage(`element ${index} is outside the page`);
    }
    if (start === end) {
      throw this.#damage(`element ${index} has an empty key`);
    }
    return { start, end };
  }

  #findDamage(index: number): CorruptDatabaseError {
    this.requireAll('keys');
    this.key(index);
    this.value(index);
    return this.#damage(`element ${index} is damaged`);
  }

  #disorder(index: number): CorruptDatabaseError {
    return this.#damage(`key ${index} is not greater than the previous one`);
  }

  #damage(what: string): CorruptDatabaseError {
    return new CorruptDatabaseError(this.#id, what);
  }
}

function compareBytes(
  one: Uint8Array,
  start: number,
  end: number,
  other: Uint8Array,
  otherStart: number,
  otherEnd: number,
): number {
  const shift = otherStart - start;
  const most = Math.min(end, otherEnd - shift);
  for (let at = start; at < most; at += 1) {
    const difference = (one[at] ?? 0) - (other[at + shift] ?? 0);
    if (difference !== 0) {
      return difference;
    }
  }
  return end + shift - otherEnd;
}
