import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openDatabase } from '../../../../../node-core/formats/bbolt/reader.js';
import { readWithoutRevisions } from '../../../../../node-core/formats/bbolt/without-revisions.js';
import { bytesOf, entriesOf, entry, numbered } from '../../../../support/node-core/databases.js';

const revisions = Array.from({ length: 200 }, (_, index) => {
  const key = Buffer.alloc(17).fill('_', 8, 9);
  key.writeUInt32BE(index, 4);
  return { key, value: Buffer.alloc(index * 100, 0xfe) };
});

// The names have the length and the separator of a revision, and the last record has overflow pages.
const users = [
  ...numbered(500).map(({ key }) => entry(`${key}x_12345678`, 'hash')),
  entry('root', 'r'.repeat(100_000)),
];

for (const pageBytes of [4_096, 16_384]) {
  test(`a stream with pages of ${pageBytes} B keeps every bucket but the revisions`, async () => {
    const buckets = [
      { name: 'authUsers', entries: users },
      { name: 'key', entries: revisions },
    ];
    const bytes = await bytesOf(buckets, { pageBytes });
    async function* stream() {
      for (let from = 0; from < bytes.length; from += 5_000) {
        yield { blob: bytes.subarray(from, from + 5_000) };
      }
    }
    const source = await readWithoutRevisions(stream());
    const stored = await entriesOf(await (await openDatabase(source)).findBucket('authUsers'));
    const toText = (all: typeof stored) =>
      all.map(({ key, value }) => Buffer.concat([key, value]).toString());
    assert.deepEqual(toText(stored), toText(users));
    assert.ok(!Buffer.from(await source.read(0, source.size)).includes(Buffer.alloc(100, 0xfe)));
  });
}
