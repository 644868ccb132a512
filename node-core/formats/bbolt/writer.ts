/** Creates a database file in bbolt's format, which etcd can open. */

import type { DatabaseEntry } from './entry.js';
import { DatabaseInputError } from './errors.js';
import {
  bucketHeaderBytes,
  defaultPageBytes,
  encodeMetaPage,
  isPageSize,
  keyBytesMax,
  type Meta,
  pageFlag,
  pageHeaderBytes,
  valueBytesMax,
  viewOf,
  writePageHeader,
} from './format.js';
import { type OutputFile, PageOutput } from './page-output.js';
import { TreeBuilder } from './tree-builder.js';

/** A bucket to write. Its entries must be in key order. */
export interface BucketContent {
  readonly name: Uint8Array | string;
  readonly entries: Iterable<DatabaseEntry> | AsyncIterable<DatabaseEntry>;
}

export interface WriteOptions {
  /**
   * A power of two from 1,024 to 65,536. It should be the page size of the machine that will write to the
   * database.
   */
  readonly pageBytes?: number;
}

/** Pages 0 and 1 are the meta pages. An empty list of free pages follows. */
const freelistPage = 2;

/**
 * Writes a whole bbolt database without free pages. Memory use does not depend on its size. The meta pages
 * are written last, after a sync, so that an incomplete file is not a valid database. The caller must sync
 * the directory.
 * @param file must be empty
 * @param buckets sorted by name
 * @returns the size of the file in bytes
 * @throws DatabaseInputError if bbolt cannot store an entry
 */
export async function writeDatabase(
  file: OutputFile,
  buckets: Iterable<BucketContent> | AsyncIterable<BucketContent>,
  options: WriteOptions = {},
): Promise<number> {
  const pageBytes = options.pageBytes ?? defaultPageBytes;
  if (!isPageSize(pageBytes)) {
    throw new DatabaseInputError(`a database cannot have pages of ${pageBytes} bytes`);
  }
  const output = new PageOutput(file, pageBytes, freelistPage);
  output.add(pageHeaderBytes, writeEmptyFreelist);
  const rootPage = await writeBuckets(output, buckets);
  await output.flush();
  await file.sync();
  await writeMetas(file, { pageBytes, rootPage, freelistPage, highWater: output.nextPage });
  return output.nextPage * pageBytes;
}

function writeEmptyFreelist(bytes: Uint8Array, id: number, overflow: number): void {
  writePageHeader(viewOf(bytes), { id, flags: pageFlag.freelist, count: 0, overflow });
}

async function writeMetas(file: OutputFile, meta: Omit<Meta, 'txid'>): Promise<void> {
  const metas = [0n, 1n].map((txid) => encodeMetaPage({ ...meta, txid }));
  await file.write(0, Buffer.concat(metas));
  await file.sync();
}

async function writeBuckets(
  output: PageOutput,
  buckets: Iterable<BucketContent> | AsyncIterable<BucketContent>,
): Promise<number> {
  const root = new TreeBuilder(output);
  const order = new OrderedKeys('bucket names');
  for await (const { name, entries } of buckets) {
    const key = typeof name === 'string' ? Buffer.from(name) : name;
    order.requireNextKey(key);
    root.add({ key, value: await writeBucket(output, entries), isBucket: true });
  }
  return root.finish();
}

/** @returns the bucket's value in its parent: the id of its root page, or the whole bucket if it is small */
export async function writeBucket(
  output: PageOutput,
  entries: BucketContent['entries'],
): Promise<Uint8Array> {
  const tree = new TreeBuilder(output);
  const order = new OrderedKeys('keys');
  const add = ({ key, value }: DatabaseEntry): void => {
    order.requireNextKey(key);
    if (value.length > valueBytesMax) {
      throw new DatabaseInputError(`a value of ${value.length} bytes is longer than ${valueBytesMax}`);
    }
    tree.add({ key, value, isBucket: false });
  };
  if (Symbol.iterator in entries) {
    // `for await` would wait for each entry, which takes as long as adding it.
    for (const entry of entries) {
      add(entry);
      if (output.isFull) {
        await output.flush();
      }
    }
  } else {
    for await (const entry of entries) {
      add(entry);
      if (output.isFull) {
        await output.flush();
      }
    }
  }
  const header = new Uint8Array(bucketHeaderBytes);
  const inline = tree.encodeInlinePage(output.pageBytes / 4);
  if (inline !== undefined) {
    return Buffer.concat([header, inline]);
  }
  viewOf(header).setBigUint64(0, BigInt(tree.finish()), true);
  return header;
}

class OrderedKeys {
  readonly #what: string;
  #last: Uint8Array | undefined;

  constructor(what: string) {
    this.#what = what;
  }

  /** @throws DatabaseInputError if the key is invalid, or not greater than the previous key */
  requireNextKey(key: Uint8Array): void {
    if (key.length === 0 || key.length > keyBytesMax) {
      throw new DatabaseInputError(`${this.#what} have 1 to ${keyBytesMax} bytes, not ${key.length}`);
    }
    if (this.#last !== undefined && Buffer.compare(this.#last, key) >= 0) {
      throw new DatabaseInputError(`${this.#what} must be in ascending order, without duplicates`);
    }
    this.#last = key;
  }
}
