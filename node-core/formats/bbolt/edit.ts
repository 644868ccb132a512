/** Changes entries of an existing bbolt file. */

import type { DiskFile } from '../../ports/disk.js';
import type { DatabaseEntry } from './entry.js';
import { CorruptDatabaseError, DatabaseInputError } from './errors.js';
import { bucketHeaderBytes, encodeMetaPage, pageHeaderBytes, readUint64, viewOf } from './format.js';
import { Page } from './page.js';
import { branchElementBytes, encodeBranch, encodeLeaf, leafElementBytes } from './page-encoder.js';
import { PageOutput } from './page-output.js';
import type { PageSource } from './page-source.js';
import { readFromFile } from './read-at.js';
import { openDatabase } from './reader.js';
import { depthMax } from './tree.js';
import { TreeBuilder } from './tree-builder.js';
import { writeBucket } from './writer.js';

export interface DatabaseEdits {
  /** New content for whole buckets, by name. Entries must be in key order. Missing buckets are created. */
  readonly replaced: ReadonlyMap<string, readonly DatabaseEntry[]>;
  /** An entry to add at the end of an existing bucket. */
  readonly appended?: { readonly bucket: string; readonly entry: DatabaseEntry } | undefined;
}

/**
 * Changes a database file as bbolt does: it appends new pages and syncs them, and then writes a new meta page
 * that refers to them. Until then, the old content is valid. The cost depends on the edits, not on the size
 * of the file. Pages that are no longer used are found by the next program that writes to the database.
 * @throws CorruptDatabaseError, DatabaseInputError, and errors of the disk
 */
export async function editDatabase(file: DiskFile, edits: DatabaseEdits): Promise<void> {
  const database = await openDatabase(await readFromFile(file));
  const { meta } = database.pages;
  const output = new PageOutput(file, meta.pageBytes, meta.highWater);
  const buckets = new Map<string, Uint8Array>();
  for (const { key, value } of await database.storedBuckets()) {
    buckets.set(Buffer.from(key).toString('latin1'), value);
  }
  for (const [name, entries] of edits.replaced) {
    buckets.set(name, await writeBucket(output, entries));
  }
  if (edits.appended !== undefined) {
    const { bucket, entry } = edits.appended;
    buckets.set(bucket, await appendEntry(database.pages, output, buckets.get(bucket), entry));
  }
  const rootPage = writeRoot(output, buckets);
  await output.flush();
  await file.sync();
  const txid = meta.txid + 1n;
  const page = encodeMetaPage({
    ...meta,
    txid,
    rootPage,
    freelistPage: undefined,
    highWater: output.nextPage,
  });
  await file.write(Number(txid % 2n) * meta.pageBytes, page);
  await file.sync();
}

function writeRoot(output: PageOutput, buckets: ReadonlyMap<string, Uint8Array>): number {
  const root = new TreeBuilder(output);
  const elements = [...buckets].map(([name, value]) => ({ key: Buffer.from(name, 'latin1'), value }));
  elements.sort((a, b) => Buffer.compare(a.key, b.key));
  for (const { key, value } of elements) {
    root.add({ key, value, isBucket: true });
  }
  return root.finish();
}

/** @returns the new value of the bucket in its parent */
async function appendEntry(
  pages: PageSource,
  output: PageOutput,
  stored: Uint8Array | undefined,
  entry: DatabaseEntry,
): Promise<Uint8Array> {
  if (stored === undefined) {
    throw new DatabaseInputError('an entry can only be added to an existing bucket');
  }
  const rootPage = readUint64(stored, 0);
  if (rootPage === 0) {
    const inline = new Page(stored.subarray(bucketHeaderBytes), 0);
    return writeBucket(output, [...entriesOf(inline), entry]);
  }
  const header = Uint8Array.from(stored.subarray(0, bucketHeaderBytes));
  viewOf(header).setBigUint64(0, BigInt(await appendBelow(pages, output, rootPage, entry)), true);
  return header;
}

/**
 * Copies the last page of each level, and adds the entry to the leaf. If the leaf becomes too long for a
 * page, it gets an overflow page. This way no branch needs a new element.
 * @returns the new root page
 */
async function appendBelow(
  pages: PageSource,
  output: PageOutput,
  rootPage: number,
  entry: DatabaseEntry,
): Promise<number> {
  const branches: Page[] = [];
  let page = await pages.readTreePage(rootPage);
  while (!page.isLeaf) {
    if (page.count === 0 || branches.length >= depthMax) {
      throw new CorruptDatabaseError(page.id, 'the path to the last entry does not end in a leaf');
    }
    branches.push(page);
    page = await pages.readTreePage(page.child(page.count - 1));
  }
  const entries = entriesOf(page);
  const last = entries.at(-1);
  if (last !== undefined && Buffer.compare(last.key, entry.key) >= 0) {
    throw new DatabaseInputError('an entry can only be added after the last one');
  }
  let id = writeLeaf(output, [...entries, entry]);
  for (const branch of branches.toReversed()) {
    id = writeLastChild(output, branch, id);
  }
  return id;
}

function entriesOf(leaf: Page): DatabaseEntry[] {
  return Array.from({ length: leaf.count }, (_, index) => ({
    key: leaf.key(index),
    value: leaf.value(index),
  }));
}

function writeLeaf(output: PageOutput, entries: readonly DatabaseEntry[]): number {
  const elements = entries.map((entry) => ({ ...entry, isBucket: false }));
  const bytes = elements.reduce((sum, element) => sum + leafElementBytes(element), pageHeaderBytes);
  return output.add(bytes, (...page) => encodeLeaf(...page, elements));
}

function writeLastChild(output: PageOutput, branch: Page, child: number): number {
  const elements = Array.from({ length: branch.count }, (_, index) => ({
    key: branch.key(index),
    page: index === branch.count - 1 ? child : branch.child(index),
  }));
  const bytes = elements.reduce((sum, element) => sum + branchElementBytes(element), pageHeaderBytes);
  return output.add(bytes, (...page) => encodeBranch(...page, elements));
}
