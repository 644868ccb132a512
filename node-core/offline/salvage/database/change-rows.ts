/** The changes in the leaves of the bucket `key`. bbolt has no checksums, so each must look exactly as etcd writes it. */

import { KeyValue } from '../../../../proto/generated/mvccpb.js';
import type { ReadNow } from '../../../formats/bbolt/file-order.js';
import {
  elementBytes,
  pageFlag,
  pageHeaderBytes,
  readPageHeader,
  readUint32,
} from '../../../formats/bbolt/format.js';
import { isTreePage } from '../../../formats/bbolt/tolerant-tree.js';
import { NumberTable } from '../../../formats/number-table.js';
import { decodeRevisionKey, isRevisionKey } from '../../../formats/schema/revision-key.js';
import { sectorBytes } from '../../../formats/wal/record.js';
import { decodeHead } from '../../../storage/mvcc/key-value-decoding.js';
import { fieldTag } from '../../../storage/mvcc/key-value-encoding.js';
import { checksumOf, type Names } from '../names.js';

/**
 * `offset` and `length` locate the encoded KeyValue in the file. `length` is −1 if its value is damaged.
 * `version` is 0 for a deletion. `key` and `lease` are ids of `Names`, and `checksum` is 0 until
 * `addChecksums` sets it.
 */
export const column = {
  main: 0,
  sub: 1,
  offset: 2,
  length: 3,
  key: 4,
  checksum: 5,
  createRevision: 6,
  version: 7,
  lease: 8,
} as const;

/** `zeroed`: sound, but a value has zeros as a lost sector leaves them. */
export const leafState = { other: 0, sound: 1, zeroed: 2, damaged: 3 } as const;

/** No transaction changes this many keys. */
const subsMax = 2 ** 26;
const kubernetesPrefix = 0x0073_386b;

export class ChangeRows extends NumberTable {
  /** Values with many zeros where no lost sector would leave them. They show that the application stores such values. */
  zeroFilledValues = 0;
  /** The rows that make a leaf `zeroed`. */
  readonly zeroedRows = new Set<number>();
  readonly #names: Names;
  readonly #pageBytes: number;
  #bytes: Uint8Array = new Uint8Array(0);
  #fileOffset = 0;
  #at = 0;

  constructor(names: Names, pageBytes: number) {
    super(9);
    this.#names = names;
    this.#pageBytes = pageBytes;
  }

  /** Adds a row for each change that a leaf has. @returns its `leafState` */
  addLeaf(bytes: Uint8Array, fileOffset: number): number {
    this.#bytes = bytes;
    this.#fileOffset = fileOffset;
    const { count, flags } = readPageHeader(bytes);
    const first = this.length;
    const zeroed = this.zeroedRows.size;
    let expected = pageHeaderBytes + count * elementBytes;
    let isSound = flags === pageFlag.leaf && expected <= bytes.length;
    for (let index = 0; isSound && index < count; index += 1) {
      const element = pageHeaderBytes + index * elementBytes;
      const start = element + readUint32(bytes, element + 4);
      const valueStart = start + readUint32(bytes, element + 8);
      const end = valueStart + readUint32(bytes, element + 12);
      isSound =
        readUint32(bytes, element) === 0 &&
        start === expected &&
        end <= bytes.length &&
        this.#addChange(start, valueStart, end, first);
      expected = end;
    }
    // bbolt fills a page with zeros, so anything after its entries is from an earlier use.
    if (isSound && isZero(bytes, expected, bytes.length)) {
      return this.zeroedRows.size > zeroed ? leafState.zeroed : leafState.sound;
    }
    if (this.length === first) {
      return leafState.other;
    }
    // The damage may begin in the value before the first change that shows it.
    this.set(this.length - 1, column.length, -1);
    return leafState.damaged;
  }

  /** Stores the CRC-32 of the values of some keys. For all keys, that would take longer than reading the file. */
  addChecksums(read: ReadNow, keys: ReadonlySet<number>): void {
    const room = new Uint8Array(65_536);
    for (let row = 0; keys.size > 0 && row < this.length; row += 1) {
      const length = this.get(row, column.length);
      if (length > 0 && keys.has(this.get(row, column.key))) {
        const bytes = read(this.get(row, column.offset), length, length <= room.length ? room : undefined);
        this.set(row, column.checksum, checksumOf(KeyValue.decode(bytes).value));
      }
    }
  }

  /** Compares the revision of a row with another. */
  compare(row: number, main: number, sub: number): number {
    return this.get(row, column.main) - main || this.get(row, column.sub) - sub;
  }

  /** @returns false if it is damaged. Its row is still added if only the value is. */
  #addChange(keyStart: number, start: number, end: number, firstRow: number): boolean {
    const bytes = this.#bytes;
    if (!isRevisionKey(bytes, keyStart, start)) {
      return false;
    }
    const { main, sub, tombstone } = decodeRevisionKey(bytes, keyStart, start);
    const isInOrder = this.length === firstRow || this.compare(this.length - 1, main, sub) < 0;
    this.#at = start;
    const nameBytes = this.#readField(fieldTag.key, end);
    const nameEnd = this.#at + nameBytes;
    this.#at = nameEnd;
    const createRevision = this.#readField(fieldTag.createRevision, end);
    const modRevision = this.#readField(fieldTag.modRevision, end);
    const version = this.#readField(fieldTag.version, end);
    // A restore with `--bump-revision` stores an empty change.
    const isPlausible =
      tombstone || start === end
        ? nameEnd === end
        : nameBytes > 0 && modRevision === main && version > 0 && createRevision <= main;
    if (!isInOrder || !isPlausible || !Number.isSafeInteger(main) || sub >= subsMax) {
      return false;
    }
    const valueBytes = this.#readField(fieldTag.value, end);
    const valueStart = this.#at;
    const valueEnd = valueStart + valueBytes;
    const lease = valueEnd === end ? 0 : this.#readLease(valueEnd, end);
    const key = this.#names.keys.idOf(bytes, nameEnd - nameBytes, nameEnd);
    const offset = this.#fileOffset + start;
    this.push([main, sub, offset, end - start, key, 0, createRevision, version, Math.max(0, lease)]);
    return lease >= 0 && this.#isValueWhole(valueStart, valueEnd);
  }

  /** Reads a number or a length. etcd writes the fields in order, and leaves out fields that are 0. */
  #readField(tag: number, end: number): number {
    const bytes = this.#bytes;
    if (this.#at >= end || bytes[this.#at] !== tag) {
      return 0;
    }
    let value = 0;
    for (let scale = 1, byte = 0x80; byte >= 0x80 && scale < 2 ** 64; scale *= 0x80) {
      this.#at += 1;
      byte = bytes[this.#at] ?? 0;
      value += (byte & 0x7f) * scale;
    }
    this.#at += 1;
    return value;
  }

  /** @returns −1 if `[start, end)` is not the field of a lease */
  #readLease(start: number, end: number): number {
    this.#at = start;
    const isLease = this.#readField(fieldTag.lease, end) > 0 && this.#at === end;
    const isEnded = (this.#bytes[end - 1] ?? 0) < 0x80;
    return isLease && isEnded ? this.#names.leases.idOf(decodeHead(this.#bytes, start, end).lease) : -1;
  }

  #isValueWhole(start: number, end: number): boolean {
    const bytes = this.#bytes;
    const firstSector = start + ((sectorBytes - ((this.#fileOffset + start) % sectorBytes)) % sectorBytes);
    let hasZeros = false;
    for (let at = firstSector; at < end; at += sectorBytes) {
      // An overflow page with a header of its own was never written, or was used again.
      const page = (this.#fileOffset + at) / this.#pageBytes;
      if (Number.isInteger(page) && isTreePage(bytes, at, page)) {
        return false;
      }
      if (!hasZeros && bytes[at] === 0 && isZero(bytes, at, Math.min(end, at + sectorBytes))) {
        hasZeros = true;
        this.#noteZeros(at > start && bytes[at - 1] === 0, end - at);
      }
    }
    // The end of a torn page can be what followed the entries of an older page.
    if (!hasZeros && end - start > 4 && readUint32(bytes, end - 4) === 0 && isText(bytes, start)) {
      this.#noteZeros(firstSector >= end || !isZero(bytes, end, bytes.length), sectorBytes);
    }
    return readUint32(bytes, start) !== kubernetesPrefix || this.#isEnvelopeWhole(start + 4, end);
  }

  #noteZeros(isExplained: boolean, restBytes: number): void {
    if (isExplained) {
      this.zeroFilledValues += Number(restBytes >= sectorBytes);
    } else if (restBytes >= zerosMin) {
      this.zeroedRows.add(this.length - 1);
    }
  }

  /** Kubernetes writes two empty fields after an object, so the end of a torn one shows. */
  #isEnvelopeWhole(start: number, end: number): boolean {
    this.#at = start;
    const [typeBytes, objectBytes] = envelopeTags.map((tag) => {
      const length = this.#readField(tag, end);
      this.#at += length;
      return length;
    });
    const hasRoomForBoth = typeBytes !== 0 && objectBytes !== 0 && this.#at + 4 === end;
    return !hasRoomForBoth || readUint32(this.#bytes, this.#at) === envelopeEnd;
  }
}

/** The fields `typeMeta` and `raw` of Kubernetes' runtime.Unknown. */
const envelopeTags = [0x0a, 0x12];
/** Its fields `contentEncoding` and `contentType`. */
const envelopeEnd = 0x0022_001a;
/** Fewer zeros at the end of a value are usual in binary numbers. */
const zerosMin = 16;

const isText = (bytes: Uint8Array, start: number): boolean =>
  bytes.subarray(start, start + 4).every((byte) => byte >= 0x20 && byte < 0x7f);

const zeros = Buffer.alloc(65_536);

const isZero = (bytes: Uint8Array, start: number, end: number): boolean =>
  end - start <= zeros.length && zeros.compare(bytes, start, end, 0, end - start) === 0;
