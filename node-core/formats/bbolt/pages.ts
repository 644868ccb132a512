/** Reads pages from a bbolt file, and checks that they lie inside it. */

import { CorruptDatabaseError } from './errors.js';
import {
  type Meta,
  pageFlag,
  pageHeaderBytes,
  pageSizes,
  readMeta,
  readPageHeader,
  readUint64,
  requirePlausible,
} from './format.js';
import { Page } from './page.js';
import type { PageReading } from './reading.js';

/**
 * Limit for a page with its overflow, which is read at once. bbolt puts up to four values into one page,
 * whatever their size, so this allows values of 64 MiB. A larger page is damage, not data.
 */
const pageBytesMax = 256 << 20;

/**
 * Reads both meta pages, at the start of pages 0 and 1, and returns the valid page with the higher
 * transaction id.
 * @throws CorruptDatabaseError
 */
export function* readNewestMeta(fileBytes: number): PageReading<Meta> {
  const first = yield* readMetaAt(0);
  let newest = first;
  for (const pageBytes of first === undefined ? pageSizes : [first.pageBytes]) {
    const second = yield* readMetaAt(pageBytes);
    if (second !== undefined && second.txid > (first?.txid ?? -1n)) {
      newest = second;
      break;
    }
  }
  if (newest === undefined) {
    throw new CorruptDatabaseError(
      0,
      'neither of the first two pages is a valid meta page: this is not an etcd database',
    );
  }
  requirePlausible(newest, fileBytes);
  return newest;
}

function* readMetaAt(offset: number): PageReading<Meta | undefined> {
  return readMeta(yield { offset, length: pageHeaderBytes + 64, isPage: false });
}

/** Reads a leaf or branch page with its overflow. @throws CorruptDatabaseError */
export function* readTreePage(meta: Meta, id: number): PageReading<Page> {
  const { pageBytes } = meta;
  requireInFile(meta, id);
  const offset = id * pageBytes;
  const first = requireWhole(id, pageBytes, yield { offset, length: pageBytes, isPage: true });
  const length = readPageLength(meta, id, first);
  const whole =
    length === pageBytes ? first : requireWhole(id, length, yield { offset, length, isPage: false });
  return new Page(whole, id);
}

/** @throws CorruptDatabaseError if no page of a tree can have this id */
export function requireInFile({ highWater }: Meta, id: number): void {
  if (id < 2 || id >= highWater) {
    throw new CorruptDatabaseError(id, `another page refers to it, but the file has only ${highWater} pages`);
  }
}

/** Returns the length of a page with its overflow. @throws CorruptDatabaseError */
export function readPageLength(
  { pageBytes, highWater }: Pick<Meta, 'pageBytes' | 'highWater'>,
  id: number,
  page: Uint8Array,
): number {
  const header = readPageHeader(page);
  if (header.id !== id) {
    const isZeros = header.id === 0 && header.flags === 0;
    throw new CorruptDatabaseError(
      id,
      isZeros ? 'its header is zeros' : `its header has the id of page ${header.id}`,
    );
  }
  const length = (header.overflow + 1) * pageBytes;
  if (id + header.overflow >= highWater || length > pageBytesMax) {
    throw new CorruptDatabaseError(id, `its header claims ${length} bytes`);
  }
  return length;
}

/** In a page header, this count means that the real one follows the header. */
const countFollows = 0xffff;

/**
 * Counts the pages that hold no data. 0 when the file has no list of them. Some tools write files whose list is
 * another page. That harms no reader, so it counts as none, too.
 */
export function* countFreePages({ pageBytes, freelistPage }: Meta): PageReading<number> {
  if (freelistPage === undefined) {
    return 0;
  }
  const page = yield { offset: freelistPage * pageBytes, length: pageBytes, isPage: true };
  if (page.length < pageBytes) {
    return 0;
  }
  const { flags, count } = readPageHeader(page);
  if (flags !== pageFlag.freelist) {
    return 0;
  }
  return count === countFollows ? readUint64(page, pageHeaderBytes) : count;
}

export function requireWhole(id: number, length: number, bytes: Uint8Array): Uint8Array {
  if (bytes.length < length) {
    throw new CorruptDatabaseError(id, 'the file ends before the page does');
  }
  return bytes;
}
