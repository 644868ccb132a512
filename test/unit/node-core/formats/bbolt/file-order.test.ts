import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CorruptDatabaseError } from '../../../../../node-core/formats/bbolt/errors.js';
import { SyncDatabase } from '../../../../../node-core/formats/bbolt/sync-reader.js';
import { bytesOf, numbered, toText } from '../../../../support/node-core/databases.js';
import { seededRandom, testSeed } from '../../../../support/seeded-random.js';
import { scatterPages } from './scattered-pages.js';

const seed = testSeed();
const pageBytes = 4096;

class MeasuredFile {
  readonly #bytes: Uint8Array;
  reads = 0;
  readBytes = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  readonly read = (offset: number, length: number, into: Uint8Array = new Uint8Array(length)): Uint8Array => {
    const part = this.#bytes.subarray(offset, offset + length);
    this.reads += 1;
    this.readBytes += part.length;
    into.set(part);
    return into.subarray(0, part.length);
  };

  open(): SyncDatabase {
    return new SyncDatabase(this.read, this.#bytes.length);
  }
}

/** Returns the entries of the bucket `b` as a scan visits them. */
function scan(database: SyncDatabase): string[] {
  const found: string[] = [];
  const onProgress = (share: number) => assert.ok(share >= 0 && share <= 1);
  database.findBucket('b')?.scan((bytes, start, valueStart, end) => {
    const entry = { key: bytes.subarray(start, valueStart), value: bytes.subarray(valueStart, end) };
    found.push(...toText([entry]));
  }, onProgress);
  return found;
}

const readInOrder = (database: SyncDatabase): string[] =>
  toText([...(database.findBucket('b')?.entries() ?? [])]);

test(`a scan visits each entry once, and reads a scattered file nearly once (TEST_SEED=${seed})`, async () => {
  const random = seededRandom(seed);
  for (const [count, valueBytes] of [
    [200, 300],
    [30_000, 20],
    [4_000, 2_000],
    [300, 20_000],
  ] as const) {
    const entries = numbered(count, valueBytes);
    const bytes = scatterPages(await bytesOf([{ name: 'b', entries }]), random);
    const file = new MeasuredFile(bytes);
    const database = file.open();
    const before = file.readBytes;
    assert.deepEqual(scan(database).toSorted(), toText(entries));
    assert.ok(
      file.readBytes - before < 1.5 * bytes.length + 1e6,
      `${file.readBytes} of ${bytes.length} bytes`,
    );
  }
});

test('a bucket without entries, and one that is inline', async () => {
  for (const entries of [[], numbered(3)]) {
    const database = new MeasuredFile(await bytesOf([{ name: 'b', entries }])).open();
    assert.deepEqual(scan(database), toText(entries));
  }
});

test(`a scan that finds no damage has the entries that a read in order has (TEST_SEED=${seed})`, async () => {
  const random = seededRandom(seed);
  const sound = scatterPages(await bytesOf([{ name: 'b', entries: numbered(6_000, 60) }]), random);
  const pages = sound.length / pageBytes;
  let refused = 0;
  for (let round = 0; round < 150; round += 1) {
    const damaged = Buffer.from(sound);
    const page = 2 + random.below(pages - 2);
    const other = 2 + random.below(pages - 2);
    random.pick([
      // A header, or the place of a key or a child.
      () =>
        damaged.writeUInt32LE(
          random.pick([0, 1, other, 0xffff_ffff]),
          page * pageBytes + 4 * random.below(40),
        ),
      // An old page in place of the present one.
      () => {
        sound.copy(damaged, page * pageBytes, other * pageBytes, (other + 1) * pageBytes);
        damaged.writeBigUInt64LE(BigInt(page), page * pageBytes);
      },
      () => damaged.fill(0, page * pageBytes, other * pageBytes),
    ])();
    let found: readonly string[];
    try {
      found = scan(new MeasuredFile(damaged).open());
    } catch (error) {
      assert.ok(error instanceof CorruptDatabaseError, `round ${round}: ${String(error)}`);
      refused += 1;
      continue;
    }
    assert.deepEqual(
      found.toSorted(),
      readInOrder(new MeasuredFile(damaged).open()).toSorted(),
      `round ${round}`,
    );
  }
  assert.ok(refused > 40, `${refused} were refused`);
});
