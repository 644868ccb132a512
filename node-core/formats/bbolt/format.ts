import { CorruptDatabaseError } from './errors.js';

/** bbolt's page layout. All integers are little-endian. */

export const pageHeaderBytes = 16;
/** Size of an element in a leaf or branch page. */
export const elementBytes = 16;
/** An inline bucket has its page after this header. The value of any other bucket is only the header. */
export const bucketHeaderBytes = 16;

export const pageFlag = { branch: 0x01, leaf: 0x02, meta: 0x04, freelist: 0x10 } as const;
/** Marks a leaf element whose value is a bucket. */
export const bucketElementFlag = 0x01;

/** bbolt's limits. */
export const keyBytesMax = 32_768;
export const valueBytesMax = 2 ** 31 - 2;

export const defaultPageBytes = 4096;
const magic = 0xed0cdaed;
const version = 2;
/** This page id means that the file has no list of free pages. */
const noFreelist = 0xffff_ffff_ffff_ffffn;
const metaBytes = 64;
const metaChecksumOffset = 56;

export interface PageHeader {
  readonly id: number;
  readonly flags: number;
  readonly count: number;
  /** Number of overflow pages, which follow this page and belong to it. */
  readonly overflow: number;
}

export interface Meta {
  readonly pageBytes: number;
  readonly rootPage: number;
  /**
   * Undefined if the file has no list of free pages. A program that writes to it must then search for unused
   * pages.
   */
  readonly freelistPage: number | undefined;
  /** The first page id that was never used. This is also the file's length in pages. */
  readonly highWater: number;
  readonly txid: bigint;
}

export function readPageHeader(page: Uint8Array): PageHeader {
  return {
    id: readUint64(page, 0),
    flags: readUint16(page, 8),
    count: readUint16(page, 10),
    overflow: readUint32(page, 12),
  };
}

export function writePageHeader(view: DataView, header: PageHeader): void {
  view.setBigUint64(0, BigInt(header.id), true);
  view.setUint16(8, header.flags, true);
  view.setUint16(10, header.count, true);
  view.setUint32(12, header.overflow, true);
}

/** True if the page has bbolt's magic number, as each of the two first pages has. */
export const hasMagic = (page: Uint8Array): boolean => readUint32(page, pageHeaderBytes) === magic;

/** @returns undefined if the page has no meta, or a meta with a wrong checksum */
export function readMeta(page: Uint8Array): Meta | undefined {
  if (page.length < pageHeaderBytes + metaBytes) {
    return undefined;
  }
  const bytes = page.subarray(pageHeaderBytes, pageHeaderBytes + metaBytes);
  const view = viewOf(bytes);
  const isValid =
    view.getUint32(0, true) === magic &&
    view.getUint32(4, true) === version &&
    view.getBigUint64(metaChecksumOffset, true) === fnv1a64(bytes.subarray(0, metaChecksumOffset));
  return isValid
    ? {
        pageBytes: view.getUint32(8, true),
        rootPage: readUint64(bytes, 16),
        freelistPage: view.getBigUint64(32, true) === noFreelist ? undefined : readUint64(bytes, 32),
        highWater: readUint64(bytes, 40),
        txid: view.getBigUint64(48, true),
      }
    : undefined;
}

/** Encodes a whole meta page. `txid` decides which of the two pages it is. */
export function encodeMetaPage(meta: Meta): Uint8Array {
  const page = new Uint8Array(meta.pageBytes);
  writePageHeader(viewOf(page), { id: Number(meta.txid % 2n), flags: pageFlag.meta, count: 0, overflow: 0 });
  const bytes = page.subarray(pageHeaderBytes, pageHeaderBytes + metaBytes);
  const view = viewOf(bytes);
  view.setUint32(0, magic, true);
  view.setUint32(4, version, true);
  view.setUint32(8, meta.pageBytes, true);
  view.setBigUint64(16, BigInt(meta.rootPage), true);
  view.setBigUint64(32, meta.freelistPage === undefined ? noFreelist : BigInt(meta.freelistPage), true);
  view.setBigUint64(40, BigInt(meta.highWater), true);
  view.setBigUint64(48, meta.txid, true);
  view.setBigUint64(metaChecksumOffset, fnv1a64(bytes.subarray(0, metaChecksumOffset)), true);
  return page;
}

/** Reads a page id or a count. Above 2^53 it returns the nearest double. No file is that large. */
export function readUint64(bytes: Uint8Array, offset: number): number {
  return readUint32(bytes, offset + 4) * 2 ** 32 + readUint32(bytes, offset);
}

/** Without a DataView, because a scan would need one for each of many small pages. Bytes after the end are 0. */
export function readUint32(bytes: Uint8Array, offset: number): number {
  return (readUint16(bytes, offset) | (readUint16(bytes, offset + 2) << 16)) >>> 0;
}

function readUint16(bytes: Uint8Array, offset: number): number {
  return (bytes[offset] ?? 0) | ((bytes[offset + 1] ?? 0) << 8);
}

export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** @throws CorruptDatabaseError if the meta does not fit a file of `fileBytes` */
export function requirePlausible(meta: Meta, fileBytes: number): void {
  const { pageBytes, highWater, rootPage } = meta;
  const metaPage = Number(meta.txid % 2n);
  if (!isPageSize(pageBytes)) {
    throw new CorruptDatabaseError(metaPage, `${pageBytes} bytes is not a valid page size`);
  }
  if (highWater * pageBytes > fileBytes) {
    const pages = `${highWater} pages of ${pageBytes} bytes`;
    throw new CorruptDatabaseError(
      metaPage,
      `the file is incomplete: it has ${fileBytes} bytes and should have ${pages}`,
    );
  }
  if (rootPage < 2 || rootPage >= highWater) {
    throw new CorruptDatabaseError(metaPage, `the root page ${rootPage} is not in the file`);
  }
}

const smallestPageBytes = 1024;
const largestPageBytes = 65_536;

/**
 * All page sizes that operating systems use: nearly always 4 KiB, but 16 or 64 KiB on some ARM and POWER
 * machines.
 */
export const pageSizes: readonly number[] = Array.from(
  { length: Math.log2(largestPageBytes / smallestPageBytes) + 1 },
  (_, i) => smallestPageBytes * 2 ** i,
);

export function isPageSize(bytes: number): boolean {
  return pageSizes.includes(bytes);
}

/** The checksum of meta pages. */
function fnv1a64(bytes: Uint8Array): bigint {
  let hash = 0xcbf29ce484222325n;
  for (const byte of bytes) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  }
  return hash;
}
