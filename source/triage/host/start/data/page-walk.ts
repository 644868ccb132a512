import { CorruptDatabaseError } from '../../../../../node-core/formats/bbolt/errors.js';
import type { Meta } from '../../../../../node-core/formats/bbolt/format.js';
import type { Page, VisitEntry } from '../../../../../node-core/formats/bbolt/page.js';
import { readTreePage, requireInFile } from '../../../../../node-core/formats/bbolt/pages.js';
import { type ReadAt, readAhead } from '../../../../../node-core/formats/bbolt/read-at.js';
import { type BucketRoot, depthMax } from '../../../../../node-core/formats/bbolt/tree.js';

export interface WalkedBucket {
  readonly root: BucketRoot;
  /** Gets each leaf's id, and returns the check of its entries. */
  readonly checkEntries: (id: number) => VisitEntry;
}

/** A key in a branch. */
interface Bound {
  readonly page: Page;
  readonly index: number;
}

interface Parent {
  readonly bucket: WalkedBucket;
  /** Undefined above the root of a bucket. */
  readonly page: Page | undefined;
  /** All keys below the page are smaller. */
  readonly end: Bound | undefined;
}

/** A level with at least this share of the file's pages is read in large blocks. */
const denseShare = 1 / 32;
const overflowLevel = 0xff;

/**
 * Checks what bbolt checks when it opens a file without a list of free pages: each page is sound, has one place in one
 * tree, and has the keys that its parent promises. It reads level by level, each in the order of the file.
 */
export class PageWalk {
  readonly #source: ReadAt;
  readonly #meta: Meta;
  readonly #parents: Parent[] = [];
  /** By page id: its level, counted from 1 (0: not reached), its parent, and the parent's element that leads to it. */
  readonly #levelOf: Uint8Array;
  readonly #parentOf: Uint32Array;
  readonly #elementOf: Uint16Array;
  #nextLevelCount = 0;

  constructor(source: ReadAt, meta: Meta) {
    this.#source = source;
    this.#meta = meta;
    this.#levelOf = new Uint8Array(meta.highWater);
    this.#parentOf = new Uint32Array(meta.highWater);
    this.#elementOf = new Uint16Array(meta.highWater);
  }

  /** @throws CorruptDatabaseError */
  async check(buckets: readonly WalkedBucket[]): Promise<void> {
    this.#claim(this.#meta.rootPage, overflowLevel);
    for (const bucket of buckets) {
      if (typeof bucket.root === 'number') {
        this.#claim(bucket.root, 1);
        this.#parentOf[bucket.root] = this.#parents.push({ bucket, page: undefined, end: undefined }) - 1;
        this.#nextLevelCount += 1;
      } else {
        bucket.root.visitEntries(bucket.checkEntries(bucket.root.id));
      }
    }
    for (let level = 1; this.#nextLevelCount > 0; level += 1) {
      await this.#checkLevel(level);
    }
  }

  async #checkLevel(level: number): Promise<void> {
    const isDense = this.#nextLevelCount >= this.#meta.highWater * denseShare;
    const source = isDense ? readAhead(this.#source) : this.#source;
    this.#nextLevelCount = 0;
    for (let id = this.#levelOf.indexOf(level); id >= 0; id = this.#levelOf.indexOf(level, id + 1)) {
      const reading = readTreePage(this.#meta, id);
      let step = reading.next();
      while (step.done !== true) {
        step = reading.next(await source.read(step.value.offset, step.value.length));
      }
      this.#checkPage(step.value, level);
    }
  }

  #checkPage(page: Page, level: number): void {
    const { id } = page;
    for (let more = 1; more < page.sizeBytes / this.#meta.pageBytes; more += 1) {
      this.#claim(id + more, overflowLevel);
    }
    const parent = this.#parents[this.#parentOf[id] ?? 0];
    if (parent === undefined || level > depthMax) {
      throw new CorruptDatabaseError(id, `it is more than ${depthMax} levels deep`);
    }
    const end = requireBounds(page, parent, this.#elementOf[id] ?? 0);
    if (page.isLeaf) {
      page.visitEntries(parent.bucket.checkEntries(id));
      return;
    }
    if (page.count === 0) {
      throw new CorruptDatabaseError(id, 'it is a branch without children');
    }
    const place = this.#parents.push({ bucket: parent.bucket, page: page.copy(), end }) - 1;
    for (let index = 0; index < page.count; index += 1) {
      const child = page.child(index);
      this.#claim(child, level + 1);
      this.#parentOf[child] = place;
      this.#elementOf[child] = index;
    }
    this.#nextLevelCount += page.count;
  }

  #claim(id: number, level: number): void {
    requireInFile(this.#meta, id);
    if (this.#levelOf[id] !== 0) {
      throw new CorruptDatabaseError(id, 'it is used twice');
    }
    this.#levelOf[id] = level;
  }
}

/** @returns the key before which the page must end */
function requireBounds(page: Page, parent: Parent, element: number): Bound | undefined {
  if (parent.page === undefined) {
    return undefined;
  }
  const end = element + 1 < parent.page.count ? { page: parent.page, index: element + 1 } : parent.end;
  const isOutside =
    page.count > 0 &&
    (parent.page.compareKey(element, page, 0) > 0 ||
      (end !== undefined && page.compareKey(page.count - 1, end.page, end.index) >= 0));
  if (isOutside) {
    throw new CorruptDatabaseError(page.id, `its keys are not those that page ${parent.page.id} expects`);
  }
  return end;
}
