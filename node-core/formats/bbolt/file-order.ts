import { CorruptDatabaseError } from './errors.js';
import { type Meta, pageFlag, pageHeaderBytes, readPageHeader } from './format.js';
import { Level, orderPages } from './level.js';
import { Page, type VisitEntry } from './page.js';
import { readPageLength, requireWhole } from './pages.js';
import { depthMax } from './tree.js';

/**
 * Reads bytes synchronously. @returns fewer bytes only at the end of the file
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
  readonly takeStripe: TakeStripe;
}

/**
 * Returns the number of the next stripe of leaves to read, counted from 0. Scans that share one counter visit each entry
 * once, and end at about the same time.
 */
export type TakeStripe = () => number;

const stripes = 100;

/** Counts the stripes in the first four bytes of the memory, which threads may share. */
export function countStripes(memory: ArrayBufferLike = new ArrayBuffer(4)): TakeStripe {
  const counter = new Int32Array(memory);
  return () => Atomics.add(counter, 0, 1);
}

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
  const hasLeaves = isLeaf(scan, level.ids[0] ?? 0);
  const order = orderPages(level.ids, scan.meta);
  const room = new Uint8Array(runBytesMax);
  const use = (page: Page, place: number): void => {
    if (page.isLeaf !== hasLeaves) {
      throw new CorruptDatabaseError(scan.root, 'the tree below it has leaves on different levels');
    }
    level.requireOrder(page, place);
    if (hasLeaves) {
      page.visitEntries(scan.visit);
    } else {
      branches[place] = page.copy();
    }
  };
  if (!hasLeaves) {
    // Branches are a hundredth of the pages, so each thread reads them all, and they are no part of the progress.
    readPages(scan, level.ids, order, room, use);
    return Level.below(branches, scan.meta);
  }
  const length = Math.ceil(order.length / stripes);
  for (let from = scan.takeStripe() * length; from < order.length; from = scan.takeStripe() * length) {
    scan.onProgress(from / order.length);
    readPages(scan, level.ids, order.subarray(from, from + length), room, use);
  }
  return undefined;
}

const isLeaf = ({ read, meta }: FileOrderScan, id: number): boolean =>
  readPageHeader(read(id * meta.pageBytes, pageHeaderBytes)).flags === pageFlag.leaf;

/** Bytes to read at once. They fit into the CPU cache. */
const runBytesMax = 256 << 10;
/** Reading this many unneeded bytes takes less time than a second read. */
const gapBytesMax = 64 << 10;

/** Reads pages of a level into `room`. A page is valid until `use` returns. */
function readPages(
  { read, meta }: FileOrderScan,
  ids: Float64Array,
  order: Int32Array,
  room: Uint8Array,
  use: (page: Page, place: number) => void,
): void {
  const { pageBytes } = meta;
  const idAt = (at: number): number => ids[order[at] ?? 0] ?? 0;
  let run: Uint8Array = room.subarray(0, 0);
  let runStart = 0;
  for (let at = 0; at < order.length; at += 1) {
    const id = idAt(at);
    const offset = id * pageBytes;
    if (offset + pageBytes > runStart + run.length) {
      runStart = offset;
      run = read(offset, findRunLength(idAt, at, order.length, pageBytes), room);
    }
    const start = offset - runStart;
    const first = requireWhole(id, pageBytes, run.subarray(start, start + pageBytes));
    const length = readPageLength(meta, id, first);
    let whole = first;
    if (length > pageBytes) {
      const isInRun = start + length <= run.length;
      // A Buffer among the plain arrays would slow down the code for all pages.
      whole = isInRun
        ? run.subarray(start, start + length)
        : requireWhole(id, length, read(offset, length, new Uint8Array(length)));
    }
    use(new Page(whole, id), order[at] ?? 0);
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
