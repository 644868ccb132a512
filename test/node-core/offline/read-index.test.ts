import assert from 'node:assert/strict';
import { open } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { CorruptDatabaseError } from '../../../node-core/bbolt/errors.js';
import { encodeMetaPage, pageFlag, readMeta, readPageHeader } from '../../../node-core/bbolt/format.js';
import { readChanges } from '../../../node-core/mvcc/restore.js';
import { openDatabase } from '../../../node-core/offline/database-file.js';
import { FileBackend } from '../../../node-core/offline/file-backend.js';
import { readIndex } from '../../../node-core/offline/read-index.js';
import { fileOf, sampleDatabase } from '../../archive/snapshots.js';
import { listPackedKeys } from '../mvcc/packed-lines.js';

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
  assert.ok(bytesHere < 0.8 * bytesAlone, `this thread read ${bytesHere} of ${bytesAlone} bytes`);
});

test('damage is found in the half of either thread', async (t) => {
  const sound = await sampleDatabase();
  const leaves = Array.from({ length: sound.length / pageBytes }, (_, id) => id).filter((id) => {
    const header = readPageHeader(sound.subarray(id * pageBytes));
    return header.id === id && header.flags === pageFlag.leaf && header.count > 10;
  });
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
