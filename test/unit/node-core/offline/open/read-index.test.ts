import assert from 'node:assert/strict';
import { open } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { CorruptDatabaseError } from '../../../../../node-core/formats/bbolt/errors.js';
import { countStripes } from '../../../../../node-core/formats/bbolt/file-order.js';
import {
  encodeMetaPage,
  pageFlag,
  readMeta,
  readPageHeader,
} from '../../../../../node-core/formats/bbolt/format.js';
import { openDatabase } from '../../../../../node-core/offline/open/database-file.js';
import { FileBackend } from '../../../../../node-core/offline/open/file-backend.js';
import { readIndex } from '../../../../../node-core/offline/open/read-index.js';
import type { TableContents } from '../../../../../node-core/storage/mvcc/change-table.js';
import { readChanges } from '../../../../../node-core/storage/mvcc/restore.js';
import { fileOf, sampleDatabase } from '../../../../support/etcd/snapshots.js';
import { listPackedKeys } from '../../storage/mvcc/packed-lines.js';

const pageBytes = 4096;
const largeBytes = 120e6;

/** Opens a database that ends with many unused pages, so that two threads read it. They take no space on the disk. */
async function openLarge(t: TestContext, bytes: Buffer) {
  const meta = readMeta(bytes);
  assert.ok(meta !== undefined);
  const highWater = Math.ceil(largeBytes / pageBytes);
  for (const txid of [2n, 3n]) {
    bytes.set(encodeMetaPage({ ...meta, txid, highWater }), Number(txid % 2n) * pageBytes);
  }
  const file = await open(await fileOf(t, bytes), 'r+');
  t.after(() => file.close());
  await file.truncate(highWater * pageBytes);
  return { descriptor: file.fd, database: openDatabase(file.fd) };
}

const findPages = (file: Buffer, flags: number) =>
  Array.from({ length: file.length / pageBytes }, (_, id) => id).filter((id) => {
    const header = readPageHeader(file.subarray(id * pageBytes));
    return header.id === id && header.flags === flags && header.count > 10;
  });

test('two threads make the index of a large file that one would make', async (t) => {
  const { descriptor, database } = await openLarge(t, await sampleDatabase());
  const expected = listPackedKeys(readChanges(new FileBackend({ database })).pack());
  assert.equal(expected.length, 500);
  let bytesHere = 0;
  const { read } = database;
  t.mock.method(database, 'read', (offset: number, length: number, into?: Uint8Array) => {
    bytesHere += length;
    return read(offset, length, into);
  });
  readChanges(new FileBackend({ database }));
  const bytesAlone = bytesHere;
  bytesHere = 0;
  const index = await readIndex(descriptor, database, () => undefined);
  assert.equal(index.newestRevision, 701);
  assert.deepEqual(listPackedKeys(index), expected);
  assert.ok(bytesHere <= bytesAlone, 'the second thread failed, and this one read the file again');
});

test('scans with one counter read each change once', async (t) => {
  const { database } = await openLarge(t, await sampleDatabase());
  const takeStripe = countStripes();
  let others: TableContents | undefined;
  const onProgress = (share: number) => {
    others ??= share > 0.3 ? readChanges(new FileBackend({ database, takeStripe })).contents : undefined;
  };
  const changes = readChanges(new FileBackend({ database, takeStripe, onProgress }));
  assert.ok(others !== undefined && others.length > 0 && changes.contents.length > 0);
  changes.absorb(others);
  assert.deepEqual(
    listPackedKeys(changes.pack()),
    listPackedKeys(readChanges(new FileBackend({ database })).pack()),
  );
});

test('one thread makes the index if the second one fails', async (t) => {
  const { database } = await openLarge(t, await sampleDatabase());
  assert.equal(listPackedKeys(await readIndex(-1, database, () => undefined)).length, 500);
});

test('a branch with a key out of order, or with a child twice, is damage', async (t) => {
  const sound = await sampleDatabase();
  const [branch = 0] = findPages(sound, pageFlag.branch);
  const elementAt = (index: number) => branch * pageBytes + 16 + 16 * index;
  const keyAt = (index: number) => elementAt(index) + sound.readUint32LE(elementAt(index));
  for (const [to, from] of [
    [keyAt(3), keyAt(5)],
    [keyAt(3), keyAt(1)],
    [elementAt(3) + 8, elementAt(4) + 8],
  ] as const) {
    const { database } = await openLarge(t, Buffer.from(sound).copyWithin(to, from, from + 8));
    assert.throws(() => readChanges(new FileBackend({ database })), CorruptDatabaseError);
  }
});

test('damage is found at both ends of a large file', async (t) => {
  const sound = await sampleDatabase();
  const leaves = findPages(sound, pageFlag.leaf);
  for (const leaf of [leaves[2], leaves.at(-4)]) {
    assert.ok(leaf !== undefined);
    const damaged = Buffer.from(sound);
    damaged.fill(0xff, leaf * pageBytes, (leaf + 1) * pageBytes);
    const { descriptor, database } = await openLarge(t, damaged);
    await assert.rejects(
      readIndex(descriptor, database, () => undefined),
      CorruptDatabaseError,
    );
  }
});

test('the progress of a scan starts once, although the tree has several levels', async (t) => {
  const { database } = await openLarge(t, await sampleDatabase());
  const shares: number[] = [];
  readChanges(new FileBackend({ database, onProgress: (share) => shares.push(share) }));
  assert.equal(shares.lastIndexOf(0), 0);
});
