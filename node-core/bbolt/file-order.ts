import { CorruptDatabaseError } from './errors.js';
import { type Meta, pageFlag, pageHeaderBytes, readPageHeader } from './format.js';
import { Page, type VisitEntry } from './page.js';
import { readPageLength, requireInFile, requireWhole } from './pages.js';
import { depthMax } from './tree.js';

/**
 * Reads bytes at once. @returns fewer bytes only at the end of the file
 * @param into a buffer that may be used for the result
 */
export type ReadNow = (offset: number, length: number, into?: Uint8Array) => Uint8Array;

export interface FileOrderScan {
  readonly read: ReadNow;
  readonly meta: Meta;
  /** Id of the page. */
  readonly root: number;
  readonly visit: VisitEntry;
  /** Gets the share of the pages that was read, from 0 to 1. */
  readonly onProgress: (share: number) => void;
  /** Visits only the entries in this half of the pages. Another thread reads the other one. */
  readonly half?: Half | undefined;
}

export type Half = 'first' | 'second';

/**
 * Visits all entries of a bucket, in the order of their pages in the file. In the file of an etcd that has worked for a
 * while, neighbouring entries are far apart, so a scan in key order would read most parts of it several times.
 * @throws CorruptDatabaseError
 */
export function scanInFileOrder(scan: FileOrderScan): void {
  let level: Level | undefined = Level.ofRoot(scan.root);
  for (let depth = 0; level !== undefined; depth += 1) {
    if (depth > depthMax) {
      throw new CorruptDatabaseError(scan.root, `the tree below it has more than ${depthMax} levels`);
    }
    level = readLevel(scan, level);
  }
}

/** Visits the entries of a level of leaves. @returns the next level, if this one has branches */
function readLevel(scan: FileOrderScan, level: Level): Level | undefined {
  const branches: Page[] = [];
  let leaves = 0;
  const hasLeaves = isLeaf(scan, level.ids[0] ?? 0);
  const order = orderPages(level.ids, hasLeaves ? scan.half : undefined);
  // Branches are a hundredth of the pages, so they are no part of the progress.
  readPages(
    hasLeaves ? scan : { ...scan, onProgress: () => undefined },
    level.ids.length,
    order,
    (page, place) => {
      level.requireOrder(page, place);
      if (page.isLeaf) {
        page.visitEntries(scan.visit);
        leaves += 1;
      } else {
        branches[place] = page.copy();
      }
    },
  );
  if (leaves > 0 && leaves < order.length) {
    throw new CorruptDatabaseError(scan.root, 'the tree below it has leaves on different levels');
  }
  return leaves > 0 || order.length === 0 ? undefined : Level.below(branches, scan.meta);
}

const isLeaf = ({ read, meta }: FileOrderScan, id: number): boolean =>
  readPageHeader(read(id * meta.pageBytes, pageHeaderBytes)).flags === pageFlag.leaf;

/** The pages of a tree that are equally far from its root, in key order. */
class Level {
  readonly ids: Float64Array;
  readonly #parents: readonly Page[];
  /** The place of each page's parent, and the element there that leads to the page. */
  readonly #parentOf: Uint32Array;
  readonly #elementOf: Uint16Array;

  private constructor(parents: readonly Page[], count: number) {
    this.#parents = parents;
    this.ids = new Float64Array(count);
    this.#parentOf = new Uint32Array(count);
    this.#elementOf = new Uint16Array(count);
  }

  static ofRoot(id: number): Level {
    const level = new Level([], 1);
    level.ids[0] = id;
    return level;
  }

  /** @param parents all pages of the level above, in key order */
  static below(parents: readonly Page[], { highWater }: Meta): Level {
    const count = parents.reduce((sum, parent) => sum + parent.count, 0);
    if (count < parents.length || count > highWater) {
      throw new CorruptDatabaseError(parents[0]?.id ?? 0, `there are ${count} pages on the level below it`);
    }
    const level = new Level(parents, count);
    let place = 0;
    for (const [at, parent] of parents.entries()) {
      for (let element = 0; element < parent.count; element += 1) {
        level.ids[place] = parent.child(element);
        level.#parentOf[place] = at;
        level.#elementOf[place] = element;
        place += 1;
      }
    }
    return level;
  }

  /** @throws CorruptDatabaseError if the keys of a page are not in order, or belong on other pages */
  requireOrder(page: Page, place: number): void {
    if (page.count === 0) {
      return;
    }
    const parent = this.#parents[this.#parentOf[place] ?? 0];
    if (parent !== undefined && parent.compareKey(this.#elementOf[place] ?? 0, page, 0) > 0) {
      throw new CorruptDatabaseError(page.id, 'its first key belongs on the previous page');
    }
    // A leaf checks the order of its keys when they are visited.
    for (let index = 1; !page.isLeaf && index < page.count; index += 1) {
      page.requireGreater(index);
    }
    const next = place + 1 < this.ids.length ? this.#parents[this.#parentOf[place + 1] ?? 0] : undefined;
    if (next !== undefined && page.compareKey(page.count - 1, next, this.#elementOf[place + 1] ?? 0) >= 0) {
      throw new CorruptDatabaseError(page.id, 'its last key belongs on the next page');
    }
  }
}

/** Bytes to read at once. They fit into the processor's cache. */
const runBytesMax = 256 << 10;
/** Reading this many bytes in vain takes less time than another read. */
const gapBytesMax = 64 << 10;

/**
 * Returns the pages in the order of the file, each as its id times the number of all pages, plus its place. Single
 * numbers sort faster than pairs. They are exact up to 2^26 pages, which are 256 GiB.
 */
function orderPages(ids: Float64Array, half: Half | undefined): Float64Array {
  const order = ids.map((id, place) => id * ids.length + place).sort();
  const middle = order.length >>> 1;
  return order.subarray(half === 'second' ? middle : 0, half === 'first' ? middle : order.length);
}

/**
 * Reads the pages of a level. A page is valid until `use` returns.
 * @param count of all pages of the level, by which `order` was made
 */
function readPages(
  { read, meta, onProgress }: FileOrderScan,
  count: number,
  order: Float64Array,
  use: (page: Page, place: number) => void,
): void {
  const { pageBytes } = meta;
  const idAt = (at: number): number => Math.floor((order[at] ?? 0) / count);
  const room = new Uint8Array(runBytesMax);
  let run: Uint8Array = room.subarray(0, 0);
  let runStart = 0;
  for (let at = 0; at < order.length; at += 1) {
    const id = idAt(at);
    requireInFile(meta, id);
    const offset = id * pageBytes;
    if (offset + pageBytes > runStart + run.length) {
      onProgress(at / order.length);
      runStart = offset;
      run = read(offset, findRunLength(idAt, at, order.length, pageBytes), room);
    }
    const start = offset - runStart;
    const first = requireWhole(id, pageBytes, run.subarray(start, start + pageBytes));
    const length = readPageLength(meta, id, first);
    let whole = first;
    if (length > pageBytes) {
      const isInRun = start + length <= run.length;
      whole = isInRun ? run.subarray(start, start + length) : requireWhole(id, length, read(offset, length));
    }
    use(new Page(whole, id), (order[at] ?? 0) - id * count);
  }
}

/** Returns how many bytes to read at once, from the page at the place `first` of the order. */
function findRunLength(
  idAt: (at: number) => number,
  first: number,
  count: number,
  pageBytes: number,
): number {
  const start = idAt(first) * pageBytes;
  let end = start + pageBytes;
  for (let at = first + 1; at < count; at += 1) {
    const next = idAt(at) * pageBytes;
    if (next - end > gapBytesMax || next + pageBytes - start > runBytesMax) {
      break;
    }
    end = next + pageBytes;
  }
  return end - start;
}
