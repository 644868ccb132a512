import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CorruptDatabaseError } from '../../../../../node-core/formats/bbolt/errors.js';
import type { ReadAt } from '../../../../../node-core/formats/bbolt/read-at.js';
import { type Bucket, openDatabase } from '../../../../../node-core/formats/bbolt/reader.js';
import { bytesOf, numbered, toText } from '../../../../support/node-core/databases.js';
import { scaleRounds } from '../../../../support/rounds.js';
import { seededRandom, testSeed } from '../../../../support/seeded-random.js';
import { scatterPages } from './scattered-pages.js';

const seed = testSeed();
const pageBytes = 4096;

/** Uses the caller's buffer as a real file does, so that bytes which are kept too long change. */
const asFile = (bytes: Uint8Array): ReadAt => ({
  size: bytes.length,
  async read(offset, length, into = new Uint8Array(length)) {
    const part = bytes.subarray(offset, offset + length);
    into.set(part);
    return into.subarray(0, part.length);
  },
});

const openBucket = async (bytes: Uint8Array) => (await openDatabase(asFile(bytes), 'scan')).findBucket('b');

async function scan(bucket: Bucket | undefined): Promise<string[]> {
  const found: string[] = [];
  let counted = 0;
  await bucket?.visitEntries(
    (bytes, start, valueStart, end) =>
      found.push(
        ...toText([{ key: bytes.subarray(start, valueStart), value: bytes.subarray(valueStart, end) }]),
      ),
    (entries) => {
      counted += entries;
    },
  );
  assert.equal(counted, found.length);
  return found;
}

async function readWithCursor(bucket: Bucket | undefined): Promise<string[]> {
  const found: string[] = [];
  for await (const batch of bucket?.entries() ?? []) {
    found.push(...toText(batch));
  }
  return found;
}

test(`a scan visits the entries in order, wherever their pages are (TEST_SEED=${seed})`, async () => {
  const random = seededRandom(seed);
  for (const [count, valueBytes] of [
    [200, 300],
    [20_000, 20],
    [2_000, 2_000],
    [40, 100_000],
  ] as const) {
    const entries = numbered(count, valueBytes);
    const bytes = await bytesOf([{ name: 'b', entries }]);
    assert.deepEqual(await scan(await openBucket(bytes)), toText(entries));
    assert.deepEqual(await scan(await openBucket(scatterPages(bytes, random))), toText(entries));
  }
});

test('a scan visits a bucket without entries, and an inline bucket', async () => {
  for (const entries of [[], numbered(3)]) {
    assert.deepEqual(await scan(await openBucket(await bytesOf([{ name: 'b', entries }]))), toText(entries));
  }
});

test(`a scan refuses the same damage as a cursor (TEST_SEED=${seed})`, async () => {
  const random = seededRandom(seed);
  const sound = await bytesOf([{ name: 'b', entries: numbered(30, 3_000) }]);
  const pickPage = () => 2 + random.below(sound.length / pageBytes - 2);
  const damages: readonly ((bytes: Buffer, start: number) => unknown)[] = [
    (bytes, start) => bytes.writeUInt8(random.below(256), start + random.below(100)),
    (bytes, start) => bytes.writeUInt16LE(random.below(3), start + random.pick([8, 10, 12])),
    (bytes, start) => bytes.writeUInt32LE(pickPage(), start + 24 + 16 * random.below(4)),
    // Another page under this page's id, which also makes cycles.
    (bytes, start) => bytes.set(sound.subarray(pickPage() * pageBytes).subarray(8, pageBytes), start + 8),
  ];
  const judge = (bytes: Uint8Array, read: typeof scan) =>
    openBucket(bytes)
      .then(read)
      .catch((error: unknown) => (error instanceof CorruptDatabaseError ? 'refused' : Promise.reject(error)));
  const rounds = scaleRounds(2_000);
  let refused = 0;
  for (let round = 0; round < rounds; round += 1) {
    const damaged = Buffer.from(sound);
    random.pick(damages)(damaged, pickPage() * pageBytes);
    const expected = await judge(damaged, readWithCursor);
    assert.deepEqual(await judge(damaged, scan), expected, `round ${round}`);
    refused += Number(expected === 'refused');
  }
  assert.ok(refused > rounds / 10 && refused < rounds, `${refused} of ${rounds} were refused`);
});
