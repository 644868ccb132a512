/** Walks a tree of a damaged file, past the pages that cannot be used. */

import { CorruptDatabaseError } from './errors.js';
import type { ReadNow } from './file-order.js';
import { type Meta, pageFlag, pageHeaderBytes, pageSizes, readMeta, readPageHeader } from './format.js';
import { Page } from './page.js';
import { readPageLength } from './pages.js';
import { depthMax } from './tree.js';

/** A file of pages, whatever its meta pages say. */
export interface PageFile {
  readonly read: ReadNow;
  readonly pageBytes: number;
  readonly pageCount: number;
}

/** The keys that a page must have according to its parents. Both are undefined for a root. */
export interface KeyBounds {
  /**
   * bbolt files a page under exactly its first key, so a page with a different first key is from another
   * transaction.
   */
  readonly first: Uint8Array | undefined;
  readonly end: Uint8Array | undefined;
}

/** Reads the meta pages at the start of pages 0 and 1. A damaged page is undefined. */
export function readMetas(read: ReadNow, pageBytes: number): readonly (Meta | undefined)[] {
  return [0, pageBytes].map((offset) => {
    const meta = readMeta(read(offset, pageBytes));
    return meta?.pageBytes === pageBytes ? meta : undefined;
  });
}

/** Pages to look at for their size. */
const samplePages = 256;

/** Finds the page size in a meta page, or else as the size at which most pages have their own id. */
export function findPageBytes(read: ReadNow): number {
  const stated = pageSizes.find((size) => readMetas(read, size).some((meta) => meta !== undefined));
  const countOwnIds = (size: number) =>
    Array.from({ length: samplePages }, (_, id) => id).filter((id) =>
      isTreePage(read(id * size, pageHeaderBytes), 0, id),
    ).length;
  return stated ?? pageSizes.reduce((best, size) => (countOwnIds(size) > countOwnIds(best) ? size : best));
}

/** Returns whether the header of a leaf or branch with this id is at the offset. */
export function isTreePage(bytes: Uint8Array, offset: number, id: number): boolean {
  if (bytes[offset] !== id % 256) {
    return false;
  }
  const header = readPageHeader(bytes.subarray(offset, offset + pageHeaderBytes));
  return header.id === id && (header.flags === pageFlag.leaf || header.flags === pageFlag.branch);
}

/** Reads a leaf or branch with its overflow. @returns undefined if it is damaged, or outside the bounds */
export function readPageWithin(file: PageFile, id: number, bounds: KeyBounds): Page | undefined {
  const { read, pageBytes, pageCount } = file;
  if (id < 2 || id >= pageCount) {
    return undefined;
  }
  return unlessCorrupt(() => {
    const first = read(id * pageBytes, pageBytes);
    const length = readPageLength({ pageBytes, highWater: pageCount }, id, first);
    const page = new Page(length === pageBytes ? first : read(id * pageBytes, length), id);
    return isWithin(page, bounds) ? page : undefined;
  });
}

export function unlessCorrupt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof CorruptDatabaseError) {
      return undefined;
    }
    throw error;
  }
}

function isWithin(page: Page, { first, end }: KeyBounds): boolean {
  if (page.count === 0) {
    return page.isLeaf && first === undefined;
  }
  for (let index = 1; index < page.count; index += 1) {
    page.requireGreater(index);
  }
  return (
    (first === undefined || Buffer.compare(page.key(0), first) === 0) &&
    (end === undefined || Buffer.compare(page.key(page.count - 1), end) < 0)
  );
}

export interface TreeWalk {
  readonly file: PageFile;
  /** Saves reading the pages that are known not to be branches. */
  readonly isBranch: (id: number) => boolean;
  /** Gets each page that is not a usable branch, in key order. It is a leaf, or damaged. */
  readonly visit: (id: number, bounds: KeyBounds) => void;
}

/** Follows each branch once, so cycles end. */
export function walkTree({ file, isBranch, visit }: TreeWalk, root: number): void {
  const followed = new Set<number>();
  const descend = (id: number, bounds: KeyBounds, depth: number): void => {
    const isNew = isBranch(id) && depth < depthMax && !followed.has(id);
    const page = isNew ? readPageWithin(file, id, bounds) : undefined;
    if (isNew) {
      followed.add(id);
    }
    if (page === undefined || page.isLeaf) {
      visit(id, bounds);
      return;
    }
    for (let index = 0; index < page.count; index += 1) {
      const end = index + 1 < page.count ? page.key(index + 1) : bounds.end;
      descend(page.child(index), { first: page.key(index), end }, depth + 1);
    }
  };
  descend(root, { first: undefined, end: undefined }, 0);
}
