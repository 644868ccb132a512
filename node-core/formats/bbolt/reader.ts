import type { Access } from './block-cache.js';
import type { DatabaseEntry } from './entry.js';
import { scanInKeyOrder } from './key-order.js';
import type { Page, VisitEntry } from './page.js';
import { PageSource } from './page-source.js';
import type { ReadAt } from './read-at.js';
import {
  type BucketRoot,
  findNested,
  findValue,
  LeafCursor,
  type LeafPosition,
  readLastLeaves,
  readRoot,
} from './tree.js';

/**
 * Opens a bbolt database for reading. Nothing may write to the file meanwhile.
 * @throws CorruptDatabaseError. The methods of the result throw it too, when they find damage.
 */
export async function openDatabase(source: ReadAt, access?: Access): Promise<Database> {
  return new Database(await PageSource.open(source, access));
}

export class Database {
  readonly pages: PageSource;
  readonly pageBytes: number;
  /** Size up to the end of the last used page. A snapshot file has its hash after that. */
  readonly sizeBytes: number;
  /** The bucket that contains all others. */
  readonly #root: Bucket;

  /** Use `openDatabase` instead. */
  constructor(pages: PageSource) {
    this.pages = pages;
    this.pageBytes = pages.meta.pageBytes;
    this.sizeBytes = pages.meta.highWater * pages.meta.pageBytes;
    this.#root = new Bucket(pages, pages.meta.rootPage);
  }

  /** Lists the buckets by name, as stored: each has its header, and its page if that is inline. */
  storedBuckets(): Promise<DatabaseEntry[]> {
    return this.#root.storedBuckets();
  }

  /** Sorted names. */
  bucketNames(): Promise<Uint8Array[]> {
    return this.#root.bucketNames();
  }

  findBucket(name: Uint8Array | string): Promise<Bucket | undefined> {
    return this.#root.findBucket(typeof name === 'string' ? Buffer.from(name) : name);
  }
}

/** Sorted keys with their values, and nested buckets. */
export class Bucket {
  readonly #pages: PageSource;
  readonly #root: BucketRoot;

  constructor(pages: PageSource, root: BucketRoot) {
    this.#pages = pages;
    this.#root = root;
  }

  /** @returns undefined if there is no such key */
  get(key: Uint8Array): Promise<Uint8Array | undefined> {
    return this.#pages.run(findValue(this.#pages.meta, this.#root, key));
  }

  /** Finds a nested bucket. */
  async findBucket(name: Uint8Array): Promise<Bucket | undefined> {
    const root = await this.#pages.run(findNested(this.#pages.meta, this.#root, name));
    return root === undefined ? undefined : new Bucket(this.#pages, root);
  }

  /** Sorted names of the nested buckets. */
  async bucketNames(): Promise<Uint8Array[]> {
    return (await this.storedBuckets()).map(({ key }) => key);
  }

  /** Names and stored values of the nested buckets. */
  async storedBuckets(): Promise<DatabaseEntry[]> {
    const buckets: DatabaseEntry[] = [];
    for await (const { page, from } of this.#leaves(undefined)) {
      page.requireAll('buckets');
      for (let index = from; index < page.count; index += 1) {
        buckets.push({ key: page.key(index), value: page.value(index) });
      }
    }
    return buckets;
  }

  /**
   * Reads keys and values in order, in batches of one page. The arrays are views of that page.
   * @param start smallest key to read. If absent, reading begins with the bucket's first key.
   */
  async *entries(start?: Uint8Array): AsyncGenerator<readonly DatabaseEntry[], void, undefined> {
    for await (const { page, from } of this.#leaves(start)) {
      yield listEntries(page, from);
    }
  }

  /**
   * Visits all entries in order. For a whole bucket, this is several times faster than `entries`.
   * @param onLeaf gets the number of entries after each page, and may throw to stop the scan
   */
  async visitEntries(visit: VisitEntry, onLeaf: (entries: number) => void): Promise<void> {
    const { source, meta } = this.#pages;
    await scanInKeyOrder({ source, meta, visit, onLeaf }, await this.#pages.run(readRoot(meta, this.#root)));
  }

  /**
   * Reads the entry with the largest key, without reading the entries before it.
   * @returns undefined for an empty bucket
   */
  async lastEntry(): Promise<DatabaseEntry | undefined> {
    return (await this.lastEntries(1))[0];
  }

  /** Reads whole pages from the end until they have at least this many bytes. The largest key comes first. */
  async lastEntries(bytes: number): Promise<readonly DatabaseEntry[]> {
    const leaves = await this.#pages.run(readLastLeaves(this.#pages.meta, this.#root, bytes));
    return leaves.flatMap((page) => listEntries(page, 0).toReversed());
  }

  async *#leaves(start: Uint8Array | undefined): AsyncGenerator<LeafPosition, void, undefined> {
    const cursor = new LeafCursor(this.#pages.meta, this.#root);
    let leaf: LeafPosition | undefined = await this.#pages.run(cursor.begin(start));
    while (leaf !== undefined) {
      yield leaf;
      leaf = await this.#pages.run(cursor.next());
    }
  }
}

function listEntries(leaf: Page, from: number): readonly DatabaseEntry[] {
  leaf.requireAll('keys');
  const entries: DatabaseEntry[] = [];
  for (let index = from; index < leaf.count; index += 1) {
    entries.push({ key: leaf.key(index), value: leaf.value(index) });
  }
  return entries;
}
