import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CorruptDatabaseError } from '../../../../../node-core/formats/bbolt/errors.js';
import { encodeMetaPage, readMeta } from '../../../../../node-core/formats/bbolt/format.js';
import { readFromFile } from '../../../../../node-core/formats/bbolt/read-at.js';
import { openDatabase } from '../../../../../node-core/formats/bbolt/reader.js';
import { realDisk } from '../../../../../node-core/ports/real-disk.js';
import {
  bytesOf,
  entriesOf,
  entry,
  inTemporaryDirectory,
  numbered,
  openBytes,
  toText,
  writeFileAt,
} from '../../../../support/node-core/databases.js';
import { SimulatedEntropy } from '../../../../support/ports/simulated-entropy.js';
import { scaleRounds } from '../../../../support/rounds.js';

const pageBytes = 4096;

test('a key is found in a bucket of any size, an absent one is not', async () => {
  for (const count of [1, 10, 5000]) {
    const db = await openBytes(await bytesOf([{ name: 'b', entries: numbered(count) }]));
    const bucket = await db.findBucket('b');
    for (const { key, value } of numbered(count)) {
      assert.deepEqual(Buffer.from((await bucket?.get(key)) ?? []), Buffer.from(value));
    }
    for (const absent of ['a', 'k', 'k000000x', 'k9999999', 'z']) {
      assert.equal(await bucket?.get(Buffer.from(absent)), undefined);
    }
  }
});

test('entries can start anywhere, at a key or between two', async () => {
  const entries = numbered(3000);
  const db = await openBytes(await bytesOf([{ name: 'b', entries }]));
  const from = async (start: string) => toText(await entriesOf(await db.findBucket('b'), Buffer.from(start)));
  const all = toText(entries);
  assert.deepEqual(await from('a'), all);
  assert.deepEqual(await from('k001500'), all.slice(1500));
  assert.deepEqual(await from('k001500x'), all.slice(1501));
  assert.deepEqual(await from('k002999'), all.slice(2999));
  assert.deepEqual(await from('z'), []);
});

test('the newer valid meta counts, and one damaged meta does no harm', async () => {
  const bytes = await bytesOf([{ name: 'b', entries: numbered(100) }]);
  const older = readMeta(bytes);
  assert.ok(older);
  const stale = Buffer.from(bytes);
  stale.set(encodeMetaPage({ ...older, rootPage: 2, txid: 0n }), 0);
  assert.equal((await entriesOf(await (await openBytes(stale)).findBucket('b'))).length, 100);
  for (const page of [0, 1]) {
    const damaged = Buffer.from(bytes);
    damaged.fill(0xff, page * pageBytes, page * pageBytes + 200);
    assert.equal((await entriesOf(await (await openBytes(damaged)).findBucket('b'))).length, 100);
  }
  const both = Buffer.from(bytes);
  both.fill(0, 0, 2 * pageBytes);
  await assert.rejects(
    openBytes(both),
    /damaged at page 0: neither of the first two pages is a valid meta page/,
  );
});

test('a file on disk is read as one in memory is', async () => {
  await inTemporaryDirectory(async (directory) => {
    const entries = [...numbered(2000), entry('large', 'v'.repeat(300_000))];
    await writeFileAt(`${directory}/db`, [{ name: 'b', entries }]);
    const file = await realDisk.open(`${directory}/db`, 'read');
    const db = await openDatabase(await readFromFile(file));
    assert.deepEqual(toText(await entriesOf(await db.findBucket('b'))), toText(entries));
    await file.close();
  });
});

test('files that are not databases, or end early, are errors with the page', async () => {
  for (const bytes of [
    Buffer.alloc(0),
    Buffer.alloc(10),
    Buffer.alloc(20_000),
    Buffer.from('not a database'.repeat(999)),
  ]) {
    await assert.rejects(openBytes(bytes), CorruptDatabaseError);
  }
  const whole = await bytesOf([{ name: 'b', entries: numbered(500) }]);
  for (const length of [whole.length - 1, whole.length / 2, 2 * pageBytes]) {
    await assert.rejects(
      openBytes(whole.subarray(0, length)),
      /the file is incomplete: it has \d+ bytes and should have/,
    );
  }
});

test('a tree that leads back to itself, too deep or to pages that are not there ends in an error', async () => {
  const smallPage = 1024;
  const bytes = await bytesOf([{ name: 'b', entries: numbered(20_000, 8) }], { pageBytes: smallPage });
  const pages = bytes.length / smallPage;
  const branches = Array.from({ length: pages }, (_, id) => id).filter(
    (id) => id > 2 && bytes.readUInt16LE(id * smallPage + 8) === 1,
  );
  const root = branches.at(-1) ?? 0;
  assert.ok(branches.length >= 3, `${branches.length} branches`);
  const childOf = (element: number) => root * smallPage + 16 + element * 16 + 8;
  const read = async (damaged: Buffer) => entriesOf(await (await openBytes(damaged)).findBucket('b'));

  const cycle = Buffer.from(bytes);
  cycle.writeBigUInt64LE(BigInt(root), childOf(0));
  await assert.rejects(read(cycle), (error: unknown) => {
    assert.ok(error instanceof CorruptDatabaseError);
    assert.equal(error.page, root);
    return true;
  });
  const twice = Buffer.from(bytes);
  twice.writeBigUInt64LE(twice.readBigUInt64LE(childOf(0)), childOf(1));
  await assert.rejects(read(twice), /key 0 is not greater than the previous one/);
  for (const absent of [0n, 1n, BigInt(pages), 2n ** 63n]) {
    const outside = Buffer.from(bytes);
    outside.writeBigUInt64LE(absent, childOf(1));
    await assert.rejects(read(outside), CorruptDatabaseError);
  }
  const greedy = Buffer.from(bytes);
  greedy.writeUInt32LE(0xffff_ffff, root * smallPage + 12);
  await assert.rejects(read(greedy), new RegExp(`page ${root}: its header claims \\d+ bytes`));
});

test('whatever bytes are changed, reading ends, with the entries or a CorruptDatabaseError', async () => {
  const bytes = await bytesOf([
    { name: 'a', entries: numbered(3) },
    { name: 'b', entries: numbered(2000, 8) },
    { name: 'c', entries: numbered(3, 6000) },
  ]);
  const random = new SimulatedEntropy(2024);
  let errors = 0;
  for (let round = 0; round < scaleRounds(1500); round += 1) {
    const damaged = Buffer.from(bytes);
    for (let change = 0; change <= random.drawBelow(3); change += 1) {
      const page = 2 + random.drawBelow(bytes.length / pageBytes - 2);
      const within = random.drawBelow(2) === 0 ? random.drawBelow(64) : random.drawBelow(pageBytes);
      damaged[page * pageBytes + within] = random.drawBelow(256);
    }
    try {
      const db = await openBytes(damaged);
      for (const name of await db.bucketNames()) {
        const bucket = await db.findBucket(name);
        await bucket
          ?.lastEntries(3 * pageBytes)
          .catch((error) => assert.ok(error instanceof CorruptDatabaseError, error));
        await entriesOf(bucket);
        await bucket?.get(Buffer.from('k000500'));
      }
    } catch (error) {
      assert.ok(
        error instanceof CorruptDatabaseError,
        `round ${round}: ${error instanceof Error ? error.stack : error}`,
      );
      errors += 1;
    }
  }
  assert.ok(errors > scaleRounds(300), `${errors} errors`);
});
