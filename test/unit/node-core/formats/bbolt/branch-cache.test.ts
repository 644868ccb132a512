import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SyncDatabase } from '../../../../../node-core/formats/bbolt/sync-reader.js';
import { sampleDatabase } from '../../../../support/etcd/snapshots.js';

const pageBytes = 4_096;

test('an entry costs the read of its leaf, and its neighbour none', async () => {
  const file = await sampleDatabase();
  let bytes = 0;
  const read = (offset: number, length: number) => {
    bytes += length;
    return file.subarray(offset, offset + length);
  };
  const openKeys = () => new SyncDatabase(read, file.length).findBucket('key');
  const entries = [...(openKeys()?.entries() ?? [])];
  const keys = openKeys();
  const costs = [300, 600, 100, 101].map((index) => {
    const entry = entries[index];
    assert.ok(entry !== undefined);
    bytes = 0;
    assert.deepEqual(keys?.get(entry.key), entry.value);
    return bytes;
  });
  // The first one needs the branch, too.
  assert.deepEqual(costs, [2 * pageBytes, pageBytes, pageBytes, 0]);
});
