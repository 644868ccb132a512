import { blockBytes, pageWithin, startOfBlock } from './block-cache.js';
import type { Meta } from './format.js';
import type { Page, VisitEntry } from './page.js';
import type { ReadAt } from './read-at.js';
import type { FilePart } from './reading.js';
import { descend, OrderCheck } from './tree.js';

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
    const reader = readers[depth] ?? new ChildReader(source);
    readers[depth] = reader;
    // `descend` refuses a branch without children.
    for (let index = 0; index < Math.max(1, branch.count); index += 1) {
      if (index % batchPages === 0) {
        await reader.loadBlocks(listBlocks(meta, branch, index));
      }
      const reading = descend(meta, branch, index, depth);
      let step = reading.next();
      while (step.done !== true) {
        step = reading.next(reader.findLoaded(step.value) ?? (await reader.read(step.value)));
      }
      if (step.value.isLeaf) {
        visitLeaf(step.value);
      } else {
        await visitBranch(step.value, depth + 1);
      }
    }
  }

  return root.isLeaf ? visitLeaf(root) : visitBranch(root, 1);
}

/** Returns the sorted offsets of the blocks with a batch of children. A child outside the file has no block. */
function listBlocks({ pageBytes, highWater }: Meta, branch: Page, first: number): readonly number[] {
  const length = Math.min(batchPages, branch.count - first);
  const ids = Array.from({ length }, (_, at) => branch.child(first + at)).filter((id) => id < highWater);
  return [...new Set(ids.map((id) => startOfBlock(id * pageBytes)))].toSorted((one, other) => one - other);
}

/** Unlike `new Uint8Array`, this touches no memory. A Buffer among the plain arrays would slow down the code for all pages. */
const createRoom = (bytes: number): Uint8Array => new Uint8Array(Buffer.allocUnsafeSlow(bytes).buffer);

class ChildReader {
  readonly #source: ReadAt;
  readonly #blockRoom = createRoom(batchPages * blockBytes);
  #partRoom = createRoom(0);
  /** By offset. */
  readonly #blocks = new Map<number, Uint8Array>();

  constructor(source: ReadAt) {
    this.#source = source;
  }

  /** Replaces the loaded blocks. It reads all at the same time, and adjacent blocks in one read. */
  async loadBlocks(offsets: readonly number[]): Promise<void> {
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

  findLoaded(part: FilePart): Uint8Array | undefined {
    const block = part.isPage ? this.#blocks.get(startOfBlock(part.offset)) : undefined;
    return block && pageWithin(block, part);
  }

  /** Reads a page with its overflow. The bytes are valid until the next call. */
  read({ offset, length }: FilePart): Promise<Uint8Array> {
    if (length > this.#partRoom.length) {
      this.#partRoom = createRoom(length);
    }
    return this.#source.read(offset, length, this.#partRoom);
  }
}
