import { BlockCache, pageWithin } from './block-cache.js';
import type { DatabaseEntry } from './entry.js';
import { countStripes, type ReadNow, scanInFileOrder } from './file-order.js';
import type { Meta } from './format.js';
import { pageFlag, readPageHeader } from './format.js';
import type { VisitEntry } from './page.js';
import { countFreePages, readNewestMeta } from './pages.js';
import type { FilePart, PageReading } from './reading.js';
import {
  type BucketRoot,
  findNested,
  findValue,
  LeafCursor,
  type LeafPosition,
  readLastLeaves,
} from './tree.js';

/**
 * Reads a bbolt database synchronously, for a server that has its own process. Nothing may write to
 * the file meanwhile. All methods throw CorruptDatabaseError when they find damage.
 */
export class SyncDatabase {
  readonly sizeBytes: number;
  /** The part of `sizeBytes` that holds data. */
  readonly sizeInUseBytes: number;
  readonly #meta: Meta;
  readonly read: ReadNow;
  readonly #blocks: BlockCache<Uint8Array>;
  readonly #branches: BranchCache;

  constructor(read: ReadNow, fileBytes: number) {
    this.read = read;
    this.#blocks = new BlockCache((offset, length) => read(offset, length));
    this.#branches = new BranchCache(read);
    this.#meta = this.run(readNewestMeta(fileBytes));
    const { pageBytes, highWater } = this.#meta;
    this.sizeBytes = highWater * pageBytes;
    this.sizeInUseBytes = this.sizeBytes - this.run(countFreePages(this.#meta)) * pageBytes;
  }

  findBucket(name: string): SyncBucket | undefined {
    const root = this.run(findNested(this.#meta, this.#meta.rootPage, Buffer.from(name)));
    return root === undefined ? undefined : new SyncBucket(this, this.#meta, root);
  }

  /** Runs a read of consecutive pages. */
  run<T>(reading: PageReading<T>): T {
    return this.#runWith(reading, (part) => pageWithin(this.#blocks.find(part.offset), part));
  }

  /** Runs a read of a single entry. */
  lookUp<T>(reading: PageReading<T>): T {
    return this.#runWith(reading, (part) => this.#branches.readPage(part));
  }

  #runWith<T>(reading: PageReading<T>, readPage: (part: FilePart) => Uint8Array): T {
    let step = reading.next();
    while (step.done !== true) {
      const part = step.value;
      const bytes = part.isPage ? readPage(part) : this.read(part.offset, part.length);
      step = reading.next(bytes);
    }
    return step.value;
  }
}

export class SyncBucket {
  readonly #database: SyncDatabase;
  readonly #meta: Meta;
  readonly #root: BucketRoot;

  constructor(database: SyncDatabase, meta: Meta, root: BucketRoot) {
    this.#database = database;
    this.#meta = meta;
    this.#root = root;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.#database.lookUp(findValue(this.#meta, this.#root, key));
  }

  /** Undefined for an empty bucket. */
  lastKey(): Uint8Array | undefined {
    const [page] = this.#database.run(readLastLeaves(this.#meta, this.#root, 1));
    return page === undefined || page.count === 0 ? undefined : page.key(page.count - 1);
  }

  /**
   * Visits all entries as fast as possible, in no particular order.
   * @param onProgress gets the share of the bucket that was read, from 0 to 1
   * @param takeStripe shared with scans that visit the other entries
   */
  scan(visit: VisitEntry, onProgress: (share: number) => void, takeStripe = countStripes()): void {
    const root = this.#root;
    if (typeof root === 'number') {
      scanInFileOrder({ read: this.#database.read, meta: this.#meta, root, visit, onProgress, takeStripe });
    } else if (takeStripe() === 0) {
      root.visitEntries(visit);
    }
  }

  /**
   * Reads keys and values in order. The arrays are views of their page, which never changes.
   * @param start smallest key to read; without it, reading begins with the bucket's first key
   */
  *entries(start?: Uint8Array): Generator<DatabaseEntry, void> {
    const cursor = new LeafCursor(this.#meta, this.#root);
    let leaf: LeafPosition | undefined = this.#database.run(cursor.begin(start));
    while (leaf !== undefined) {
      const { page, from } = leaf;
      page.requireAll('keys');
      for (let index = from; index < page.count; index += 1) {
        yield { key: page.key(index), value: page.value(index) };
      }
      leaf = this.#database.run(cursor.next());
    }
  }
}

/** Enough for the branch pages of an 8 GB file. */
const keptBytesMax = 64 << 20;

/**
 * Reads the pages that lead to single entries. Neighbouring keys of etcd have revisions that are far apart, so each needs
 * another leaf, and all need the same branches.
 */
class BranchCache {
  readonly #read: ReadNow;
  /** By offset. */
  readonly #branches = new Map<number, Uint8Array>();
  #lastLeaf: { readonly offset: number; readonly bytes: Uint8Array } | undefined;

  constructor(read: ReadNow) {
    this.#read = read;
  }

  readPage({ offset, length }: FilePart): Uint8Array {
    const kept = offset === this.#lastLeaf?.offset ? this.#lastLeaf.bytes : this.#branches.get(offset);
    if (kept !== undefined) {
      return kept;
    }
    const bytes = this.#read(offset, length);
    if (readPageHeader(bytes).flags !== pageFlag.branch) {
      this.#lastLeaf = { offset, bytes };
    } else if (this.#branches.size * length < keptBytesMax) {
      this.#branches.set(offset, bytes);
    }
    return bytes;
  }
}
