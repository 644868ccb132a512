import { blockBytes, pageWithin, startOfBlock } from './block-cache.js';
import type { Meta } from './format.js';
import { Page, type VisitEntry } from './page.js';
import { readPageLength, requireInFile, requireWhole } from './pages.js';
import type { ReadAt } from './read-at.js';
import { OrderCheck, requireChildren } from './tree.js';

export interface KeyOrderScan {
  readonly source: ReadAt;
  readonly meta: Meta;
  readonly visit: VisitEntry;
  /** Gets the number of entries after each leaf, and may throw to stop the scan. */
  readonly onLeaf: (entries: number) => void;
}

/** The children of a branch whose blocks are read together. A branch of 4 kB has fewer. */
const batchPages = 128;

/**
 * Visits all entries of a tree in key order, with the checks of a `LeafCursor`. It reuses its buffers and waits only once
 * for the children of a branch, because new buffers and waiting would take longer than the checks.
 * @throws CorruptDatabaseError
 */
export async function scanInKeyOrder(
  { source, meta, visit, onLeaf }: KeyOrderScan,
  root: Page,
): Promise<void> {
  const order = new OrderCheck(meta.highWater);
  /** For each depth, because the pages of a level stay in use while the levels below are read. */
  const readers: ChildReader[] = [];

  function visitLeaf(leaf: Page): void {
    order.checkStart(leaf);
    leaf.visitEntries(visit);
    onLeaf(leaf.count);
  }

  async function visitBranch(branch: Page, depth: number): Promise<void> {
    requireChildren(branch, depth);
    const reader = readers[depth] ?? new ChildReader(source, meta);
    readers[depth] = reader;
    for (const ids of listChildren(meta, branch)) {
      await reader.loadBlocks(ids);
      for (const id of ids) {
        const page = reader.findSingle(id) ?? (await reader.readWithOverflow(id));
        if (page.isLeaf) {
          visitLeaf(page);
        } else {
          await visitBranch(page, depth + 1);
        }
      }
    }
  }

  return root.isLeaf ? visitLeaf(root) : visitBranch(root, 1);
}

/** Yields the ids of the children in batches. */
function* listChildren(meta: Meta, branch: Page): Generator<readonly number[], void> {
  for (let first = 0; first < branch.count; first += batchPages) {
    const ids: number[] = [];
    for (let index = first; index < Math.min(first + batchPages, branch.count); index += 1) {
      const id = branch.child(index);
      requireInFile(meta, id);
      ids.push(id);
    }
    yield ids;
  }
}

/** Unlike `new Uint8Array`, this touches no memory. A Buffer among the plain arrays would slow down the code for all pages. */
const createRoom = (bytes: number): Uint8Array => new Uint8Array(Buffer.allocUnsafeSlow(bytes).buffer);

class ChildReader {
  readonly #source: ReadAt;
  readonly #meta: Meta;
  readonly #blockRoom = createRoom(batchPages * blockBytes);
  #overflowRoom = createRoom(0);
  /** By offset. */
  readonly #blocks = new Map<number, Uint8Array>();

  constructor(source: ReadAt, meta: Meta) {
    this.#source = source;
    this.#meta = meta;
  }

  /** Loads the blocks with these pages. It reads all at the same time, and adjacent blocks in one read. */
  async loadBlocks(ids: readonly number[]): Promise<void> {
    const starts = new Set(ids.map((id) => startOfBlock(id * this.#meta.pageBytes)));
    const offsets = [...starts].toSorted((one, other) => one - other);
    this.#blocks.clear();
    const loadRun = async (first: number, end: number): Promise<void> => {
      const start = offsets[first] ?? 0;
      const room = this.#blockRoom.subarray(first * blockBytes, end * blockBytes);
      const run = await this.#source.read(start, room.length, room);
      for (const offset of offsets.slice(first, end)) {
        this.#blocks.set(offset, run.subarray(offset - start, offset - start + blockBytes));
      }
    };
    const firsts = [...offsets.keys()].filter((at) => offsets[at - 1] !== (offsets[at] ?? 0) - blockBytes);
    await Promise.all(firsts.map((first, at) => loadRun(first, firsts[at + 1] ?? offsets.length)));
  }

  /** Returns a loaded page, or undefined if it has overflow pages. */
  findSingle(id: number): Page | undefined {
    const first = this.#findFirst(id);
    return readPageLength(this.#meta, id, first) === first.length ? new Page(first, id) : undefined;
  }

  /** The page is valid until the next call. */
  async readWithOverflow(id: number): Promise<Page> {
    const length = readPageLength(this.#meta, id, this.#findFirst(id));
    if (length > this.#overflowRoom.length) {
      this.#overflowRoom = createRoom(length);
    }
    const bytes = await this.#source.read(id * this.#meta.pageBytes, length, this.#overflowRoom);
    return new Page(requireWhole(id, length, bytes), id);
  }

  #findFirst(id: number): Uint8Array {
    const length = this.#meta.pageBytes;
    const offset = id * length;
    const block = this.#blocks.get(startOfBlock(offset)) ?? createRoom(0);
    return requireWhole(id, length, pageWithin(block, { offset, length, isPage: true }));
  }
}
