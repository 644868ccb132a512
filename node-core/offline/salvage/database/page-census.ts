/** Reads each page of a database once, in the order of the file, whether or not a tree leads to it. */

import { pageFlag, readPageHeader, readUint32 } from '../../../formats/bbolt/format.js';
import { findPageBytes, isTreePage, type PageFile } from '../../../formats/bbolt/tolerant-tree.js';
import { fromBytes } from '../../../formats/schema/byte-string.js';
import type { SourceFile } from '../files.js';
import type { Names } from '../names.js';
import { ChangeRows, column, leafState } from './change-rows.js';

/** The rows `[first, end)` of a leaf. */
export interface Leaf {
  readonly first: number;
  readonly end: number;
  readonly isSound: boolean;
}

const windowBytes = 1 << 20;
const leafBytesMax = 256 << 20;
/** Bytes to read for each byte of the file. Crafted overflow counts would make the census quadratic. */
const effortPerByte = 8;
const branchState = 4;
/** The root of all buckets begins with this bucket. */
const firstBucket = 'alarm';

export class PageCensus implements PageFile {
  readonly file: SourceFile;
  readonly read: PageFile['read'];
  readonly pageBytes: number;
  readonly pageCount: number;
  readonly rows: ChangeRows;
  /** Pages that look like the root of all buckets in some transaction. */
  readonly roots: number[] = [];
  readonly #states: Uint8Array;
  readonly #firstRows: Uint32Array;
  readonly #inlineLeaves = new Map<number, Leaf>();
  #spentBytes = 0;

  /** @param onProgress gets the share that was read, from 0 to 1 */
  constructor(file: SourceFile, names: Names, onProgress: (share: number) => void) {
    this.file = file;
    this.read = file.read;
    this.pageBytes = findPageBytes(file.read);
    this.pageCount = Math.floor(file.sizeBytes / this.pageBytes);
    this.rows = new ChangeRows(names, this.pageBytes);
    this.#states = new Uint8Array(this.pageCount);
    this.#firstRows = new Uint32Array(this.pageCount + 1);
    const room = new Uint8Array(windowBytes);
    for (let id = 0; id < this.pageCount;) {
      onProgress(id / this.pageCount);
      const window = file.read(id * this.pageBytes, windowBytes, room);
      for (let at = 0; at < windowBytes && id < this.pageCount; at += this.pageBytes, id += 1) {
        if (isTreePage(window, at, id)) {
          this.#addPage(id, window.subarray(at));
        }
        this.#firstRows[id + 1] = this.rows.length;
      }
    }
    this.#judgeZeros();
  }

  isBranch(id: number): boolean {
    return this.#states[id] === branchState;
  }

  /** A page that is not a leaf of the bucket `key` has no rows, and is not sound. */
  leafAt(id: number): Leaf {
    const first = this.#firstRows[id] ?? 0;
    return { first, end: this.#firstRows[id + 1] ?? first, isSound: this.#states[id] === leafState.sound };
  }

  /** Reads the leaf of a bucket that is stored inside its parent. */
  inlineLeafAt(bytes: Uint8Array, fileOffset: number): Leaf {
    let leaf = this.#inlineLeaves.get(fileOffset);
    if (leaf === undefined) {
      const first = this.rows.length;
      const state = this.rows.addLeaf(bytes, fileOffset);
      const isSound = state === leafState.sound || (state === leafState.zeroed && this.#judgeZeros());
      leaf = { first, end: this.rows.length, isSound };
      this.#inlineLeaves.set(fileOffset, leaf);
    }
    return leaf;
  }

  /** @param bytes begin with the page, and may end before its overflow does */
  #addPage(id: number, bytes: Uint8Array): void {
    const { flags, overflow } = readPageHeader(bytes);
    const isBranch = flags === pageFlag.branch;
    const keyStart = 16 + readUint32(bytes, isBranch ? 16 : 20);
    const keyBytes = readUint32(bytes, isBranch ? 20 : 24);
    const isRoot =
      keyBytes === firstBucket.length &&
      keyStart + keyBytes <= bytes.length &&
      fromBytes(bytes, keyStart, keyStart + keyBytes) === firstBucket;
    if (isRoot) {
      this.roots.push(id);
    }
    const offset = id * this.pageBytes;
    const length = Math.min((overflow + 1) * this.pageBytes, this.file.sizeBytes - offset);
    if (isBranch) {
      this.#states[id] = branchState;
    } else if (length <= leafBytesMax && this.#spentBytes < effortPerByte * this.file.sizeBytes) {
      const whole =
        length <= bytes.length
          ? bytes.subarray(0, length)
          : this.read(offset, length, new Uint8Array(length));
      this.#spentBytes += whole.length;
      this.#states[id] = this.rows.addLeaf(whole, offset);
    }
  }

  /**
   * Zeros that begin with a sector are a lost write, unless so many values have zeros that chance explains them.
   * @returns true if it does
   */
  #judgeZeros(): boolean {
    const { zeroFilledValues, zeroedRows } = this.rows;
    const isChance = zeroFilledValues > zeroedRows.size;
    for (const row of isChance ? [] : zeroedRows) {
      this.rows.set(row, column.length, -1);
    }
    for (let id = 0; zeroedRows.size > 0 && id < this.pageCount; id += 1) {
      if (this.#states[id] === leafState.zeroed) {
        this.#states[id] = isChance ? leafState.sound : leafState.damaged;
      }
    }
    return isChance;
  }
}
