import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { DatabaseEntry } from '../../../../node-core/formats/bbolt/entry.js';
import { encodeRevisionKey } from '../../../../node-core/formats/schema/revision-key.js';
import { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { fromBytes } from '../../../../source/base/bytes/byte-string.js';
import { readNewestKeys } from '../../../../source/etcd/snapshots/newest-keys.js';
import { CountedFile } from '../../../support/etcd/snapshots.js';
import { bytesOf } from '../../../support/node-core/databases.js';
import { seededRandom, testSeed } from '../../../support/seeded-random.js';

function change(revision: number, key: string, valueBytes: number | 'deleted'): DatabaseEntry {
  const stored =
    valueBytes === 'deleted'
      ? { key: Buffer.from(key) }
      : { key: Buffer.from(key), modRevision: revision, version: 1, value: Buffer.alloc(valueBytes) };
  return { key: encodeRevisionKey(revision, 0, valueBytes === 'deleted'), value: KeyValue.encode(stored) };
}

const fileWith = async (entries: readonly DatabaseEntry[]) =>
  new CountedFile(await bytesOf([{ name: 'key', entries }]));

const seed = testSeed();

test(`the newest keys are those that exist at the end, and little is read for them (TEST_SEED=${seed})`, async () => {
  const random = seededRandom(seed);
  const living = new Map<string, number>();
  const changes = Array.from({ length: 6_000 }, (_, index) => {
    const [revision, key] = [index + 2, `/app/${random.below(400)}`];
    if (living.delete(key) && random.below(2) === 0) {
      return change(revision, key, 'deleted');
    }
    living.set(key, revision);
    return change(revision, key, random.below(4_000));
  });
  const file = await fileWith(changes);
  const found = (await readNewestKeys(file)).map(({ key, modRevision }) => [fromBytes(key), modRevision]);
  assert.ok(found.length > 20 && found.length < living.size, `${found.length} of ${living.size}`);
  assert.deepEqual(found, [...living].toReversed().slice(0, found.length));
  assert.ok(file.readBytes < file.database.size / 5, `${file.readBytes} of ${file.database.size} bytes`);
});

test('a value that is larger than all that is read is still found', async () => {
  const file = await fileWith([change(2, '/old', 1e6), change(3, '/new', 1e6)]);
  assert.equal((await readNewestKeys(file))[0]?.modRevision, 3);
});

test('no change, a deletion and the change of a bumped revision show no key', async () => {
  for (const changes of [[], [change(2, '/a', 1), change(3, '/a', 'deleted')], [change(1e9, '', 0)]]) {
    assert.deepEqual(await readNewestKeys(await fileWith(changes)), []);
  }
});
