/** etcd 3.5.26 and later remove left-over members from the database. Earlier releases of 3.5 leave them. */

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { editDatabase } from '../../../node-core/formats/bbolt/edit.js';
import { openDatabase } from '../../../node-core/formats/bbolt/reader.js';
import { realDisk } from '../../../node-core/ports/real-disk.js';
import { collect } from '../collect.js';

/** Reads the member buckets of a stopped member's database, and returns a function that writes them back. */
export async function saveMemberBuckets(path: string): Promise<() => Promise<void>> {
  const bytes = await readFile(path);
  const read = async (offset: number, length: number) => bytes.subarray(offset, offset + length);
  const database = await openDatabase({ size: bytes.length, read });
  const buckets = ['members', 'members_removed'].map(async (name) => {
    const pages = await collect((await database.findBucket(name))?.entries() ?? assert.fail(name));
    return [name, pages.flat()] as const;
  });
  const replaced = new Map(await Promise.all(buckets));
  return async () => {
    const file = await realDisk.open(path, 'read-write');
    await editDatabase(file, { replaced }).finally(() => file.close());
  };
}
