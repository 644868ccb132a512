/** The checks that bbolt and etcd make when they open a database. All throw CorruptDatabaseError. */

import { KeyValue } from '../../../proto/generated/mvccpb.js';
import { decodeMemberJson } from '../membership/member-json.js';
import { decodeLease } from '../schema/lease-record.js';
import { decodeRevisionKey } from '../schema/revision-key.js';
import { unlessMalformed } from '../unless-malformed.js';
import { CorruptDatabaseError } from './errors.js';
import { type Meta, pageFlag, pageHeaderBytes, readPageHeader } from './format.js';
import { Level, orderPages } from './level.js';
import type { Page } from './page.js';
import { readTreePage, requireInFile } from './pages.js';
import { type ReadAt, readAhead } from './read-at.js';
import type { Database } from './reader.js';
import { depthMax, findNested } from './tree.js';

export async function checkFreelist(source: ReadAt, { pages: { meta } }: Database): Promise<void> {
  if (meta.freelistPage === undefined) {
    return;
  }
  const header = readPageHeader(await source.read(meta.freelistPage * meta.pageBytes, pageHeaderBytes));
  if (header.flags !== pageFlag.freelist) {
    throw new CorruptDatabaseError(meta.freelistPage, 'it should be the list of free pages');
  }
}

/** Checks that each page is sound, has one place in one tree, and has the keys that its parent promises. */
export async function checkPages(source: ReadAt, database: Database): Promise<void> {
  const { pages } = database;
  const { meta } = pages;
  const isUsed = new Uint8Array(meta.highWater);
  const claim = (id: number): void => {
    requireInFile(meta, id);
    if (isUsed[id] === 1) {
      throw new CorruptDatabaseError(id, 'it is used twice');
    }
    isUsed[id] = 1;
  };
  claim(meta.rootPage);
  for (const name of await database.bucketNames()) {
    const bucket = Buffer.from(name).toString();
    const root = await pages.run(findNested(meta, meta.rootPage, name));
    if (root === undefined) {
      throw new CorruptDatabaseError(meta.rootPage, 'its buckets are out of order');
    }
    if (typeof root === 'number') {
      await checkTree({ source, meta, bucket, claim }, root);
    } else {
      checkRecords(bucket, root);
    }
  }
}

interface Tree {
  readonly source: ReadAt;
  readonly meta: Meta;
  readonly bucket: string;
  /** Marks a page as used, and throws if it was used before. */
  readonly claim: (id: number) => void;
}

/** Reads the tree level by level, each level in file order. Like bbolt, it accepts leaves on different levels. */
async function checkTree(tree: Tree, root: number): Promise<void> {
  let branches = await checkLevel(tree, Level.ofRoot(root));
  for (let depth = 1; branches.length > 0; depth += 1) {
    if (depth >= depthMax) {
      throw new CorruptDatabaseError(root, `the tree below it has more than ${depthMax} levels`);
    }
    branches = await checkLevel(tree, Level.below(branches, tree.meta));
  }
}

/** A level with at least this share of the file's pages is read in large blocks. */
const denseShare = 1 / 32;

/** Returns the level's branch pages, in key order. */
async function checkLevel({ source, meta, bucket, claim }: Tree, level: Level): Promise<Page[]> {
  const file = level.ids.length >= meta.highWater * denseShare ? readAhead(source) : source;
  const branches: (Page | undefined)[] = [];
  level.ids.forEach(claim);
  for (const place of orderPages(level.ids, meta)) {
    const reading = readTreePage(meta, level.ids[place] ?? 0);
    let step = reading.next();
    while (step.done !== true) {
      step = reading.next(await file.read(step.value.offset, step.value.length));
    }
    const page = step.value;
    for (let overflow = 1; overflow < page.sizeBytes / meta.pageBytes; overflow += 1) {
      claim(page.id + overflow);
    }
    level.requireOrder(page, place);
    if (page.isLeaf) {
      checkRecords(bucket, page);
    } else if (page.count === 0) {
      throw new CorruptDatabaseError(page.id, 'it is a branch without children');
    } else {
      branches[place] = page.copy();
    }
  }
  return branches.filter((page) => page !== undefined);
}

/** Decoders of the records that etcd reads at its start. Each returns false or throws for a damaged record. */
const recordChecks = new Map<string, (key: Uint8Array, value: Uint8Array) => boolean>([
  [
    'key',
    (key, value) => {
      const { main, tombstone } = decodeRevisionKey(key);
      // A restore with --bump-revision writes a record without bytes.
      return KeyValue.decode(value).modRevision === main || tombstone || value.length === 0;
    },
  ],
  ['lease', (_, value) => decodeLease(value).id !== 0n],
  ['members', (_, value) => decodeMemberJson(Buffer.from(value).toString()).id !== 0n],
]);

function checkRecords(bucket: string, leaf: Page): void {
  const check = recordChecks.get(bucket) ?? (() => true);
  leaf.visitEntries((bytes, start, valueStart, end) => {
    const [key, value] = [bytes.subarray(start, valueStart), bytes.subarray(valueStart, end)];
    if (unlessMalformed(() => check(key, value)) !== true) {
      throw new CorruptDatabaseError(leaf.id, `a record of the bucket "${bucket}" is damaged`);
    }
  });
}
