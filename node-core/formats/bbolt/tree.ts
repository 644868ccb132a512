import { CorruptDatabaseError } from './errors.js';
import { bucketHeaderBytes, type Meta, pageHeaderBytes, readUint64 } from './format.js';
import { Page } from './page.js';
import { readTreePage } from './pages.js';
import type { PageReading } from './reading.js';

/** bbolt's trees have 4 levels at 100 million keys. A tree deeper than this limit has a cycle. */
export const depthMax = 32;

/** The root of a bucket: the id of its page, or the page itself if it is inline in the parent. */
export type BucketRoot = number | Page;

/** An element of a leaf. */
export interface Found {
  readonly page: Page;
  readonly index: number;
}

/** Finds the element with this key. */
export function* findElement(meta: Meta, root: BucketRoot, key: Uint8Array): PageReading<Found | undefined> {
  let page = yield* readRoot(meta, root);
  for (let depth = 1; !page.isLeaf; depth += 1) {
    page = yield* descend(meta, page, page.childIndexFor(key), depth);
  }
  const index = page.lowerBound(key);
  return index < page.count && Buffer.compare(page.key(index), key) === 0 ? { page, index } : undefined;
}

/** Finds the value of a key. @returns undefined if there is no such key */
export function* findValue(
  meta: Meta,
  root: BucketRoot,
  key: Uint8Array,
): PageReading<Uint8Array | undefined> {
  const found = yield* findElement(meta, root, key);
  found?.page.requireAll('keys');
  return found?.page.value(found.index);
}

/** Finds a nested bucket. */
export function* findNested(
  meta: Meta,
  root: BucketRoot,
  name: Uint8Array,
): PageReading<BucketRoot | undefined> {
  const found = yield* findElement(meta, root, name);
  found?.page.requireAll('buckets');
  return found && rootOfNested(found);
}

/** Follows nested buckets. Unlike etcd, other programs keep keys and buckets side by side, so no page is checked for that. */
export function* findBucketAt(meta: Meta, path: readonly string[]): PageReading<BucketRoot | undefined> {
  let root: BucketRoot = meta.rootPage;
  for (const name of path) {
    const found: Found | undefined = yield* findElement(meta, root, Buffer.from(name));
    if (found === undefined) {
      return undefined;
    }
    root = rootOfNested(found);
  }
  return root;
}

/** Finds a value in the bucket of `findBucketAt`. */
export function* findValueAt(
  meta: Meta,
  path: readonly string[],
  key: string,
): PageReading<Uint8Array | undefined> {
  const root = yield* findBucketAt(meta, path);
  const found = root === undefined ? undefined : yield* findElement(meta, root, Buffer.from(key));
  return found?.page.value(found.index);
}

function rootOfNested({ page, index }: Found): BucketRoot {
  const value = page.value(index);
  if (value.length < bucketHeaderBytes) {
    throw new CorruptDatabaseError(page.id, `the bucket in element ${index} has no header`);
  }
  const root = readUint64(value, 0);
  if (root !== 0) {
    return root;
  }
  const inline = new Page(value.subarray(bucketHeaderBytes), page.id);
  if (inline.count === 0 && value.length > bucketHeaderBytes + pageHeaderBytes) {
    throw new CorruptDatabaseError(
      page.id,
      `the inline bucket in element ${index} has data, but no elements`,
    );
  }
  if (!inline.isLeaf) {
    throw new CorruptDatabaseError(page.id, `the inline bucket in element ${index} is not a leaf`);
  }
  return inline;
}

/** A leaf, and the index of its first element to read. That may be the number of its elements. */
export interface LeafPosition {
  readonly page: Page;
  readonly from: number;
}

/**
 * Walks over the leaves of a bucket in order. A page has only one place in a tree. So more leaves than the file
 * has pages, or keys out of order, mean that the file is damaged.
 */
export class LeafCursor {
  readonly #meta: Meta;
  readonly #root: BucketRoot;
  readonly #order: OrderCheck;
  /** The branches above the current leaf, and the place of the child in each. */
  readonly #stack: { readonly page: Page; index: number }[] = [];

  constructor(meta: Meta, root: BucketRoot) {
    this.#meta = meta;
    this.#root = root;
    this.#order = new OrderCheck(meta.highWater);
  }

  /** Goes to the leaf where keys from `start` on begin; without it, to the first leaf. Call this once. */
  *begin(start: Uint8Array | undefined): PageReading<LeafPosition> {
    return yield* this.#enter(yield* readRoot(this.#meta, this.#root), start);
  }

  /** @returns undefined at the end */
  *next(): PageReading<LeafPosition | undefined> {
    for (let top = this.#stack.at(-1); top !== undefined; top = this.#stack.at(-1)) {
      top.index += 1;
      if (top.index < top.page.count) {
        const page = yield* descend(this.#meta, top.page, top.index, this.#stack.length);
        return yield* this.#enter(page, undefined);
      }
      this.#stack.pop();
    }
    return undefined;
  }

  /** Goes down to a leaf below `top`. */
  *#enter(top: Page, start: Uint8Array | undefined): PageReading<LeafPosition> {
    let page = top;
    while (!page.isLeaf) {
      const index = start === undefined ? 0 : page.childIndexFor(start);
      this.#stack.push({ page, index });
      page = yield* descend(this.#meta, page, index, this.#stack.length);
    }
    const from = start === undefined ? 0 : page.lowerBound(start);
    this.#order.checkLeaf(page);
    return { page, from };
  }
}

/** Reads the leaves at the end of a bucket, the last one first, until they have at least this many bytes. */
export function* readLastLeaves(meta: Meta, root: BucketRoot, bytes: number): PageReading<readonly Page[]> {
  const leaves: Page[] = [];
  let left = bytes;
  function* collect(page: Page, depth: number): PageReading<void> {
    if (page.isLeaf) {
      leaves.push(page);
      left -= page.sizeBytes;
      return;
    }
    let index = page.count;
    do {
      index -= 1;
      yield* collect(yield* descend(meta, page, index, depth), depth + 1);
    } while (index > 0 && left > 0);
  }
  yield* collect(yield* readRoot(meta, root), 1);
  const order = new OrderCheck(meta.highWater);
  for (const leaf of leaves.toReversed()) {
    order.checkLeaf(leaf);
  }
  return leaves;
}

export function* readRoot(meta: Meta, root: BucketRoot): PageReading<Page> {
  return typeof root === 'number' ? yield* readTreePage(meta, root) : root;
}

function* descend(meta: Meta, branch: Page, index: number, depth: number): PageReading<Page> {
  requireChildren(branch, depth);
  return yield* readTreePage(meta, branch.child(index));
}

/** @throws CorruptDatabaseError if a walk must not go below this branch */
export function requireChildren(branch: Page, depth: number): void {
  if (branch.count === 0) {
    throw new CorruptDatabaseError(branch.id, 'it is a branch without children');
  }
  if (depth > depthMax) {
    throw new CorruptDatabaseError(branch.id, `it is more than ${depthMax} levels deep`);
  }
}

export class OrderCheck {
  #pagesLeft: number;
  /** A copy of the last key so far, because the buffer of its page may be used again. */
  #lastKey: Uint8Array = new Uint8Array(0);

  constructor(pages: number) {
    this.#pagesLeft = pages;
  }

  checkLeaf(page: Page): void {
    this.checkStart(page);
    for (let index = 1; index < page.count; index += 1) {
      page.requireGreater(index);
    }
  }

  /** Checks that a leaf follows the previous leaf, but not the order within it. */
  checkStart(page: Page): void {
    this.#pagesLeft -= 1;
    if (this.#pagesLeft < 0) {
      throw new CorruptDatabaseError(page.id, 'the tree has more leaves than the file has pages');
    }
    if (page.count === 0) {
      return;
    }
    if (page.compareWith(0, this.#lastKey) <= 0) {
      throw new CorruptDatabaseError(page.id, 'key 0 is not greater than the previous one');
    }
    this.#lastKey = new Uint8Array(page.key(page.count - 1));
  }
}
