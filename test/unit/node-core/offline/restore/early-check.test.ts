import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { test } from 'node:test';
import { checkEarly } from '../../../../../node-core/offline/restore/early-check.js';
import { fileOf, withHash } from '../../../../support/etcd/snapshots.js';
import { bytesOf } from '../../../../support/node-core/databases.js';
import { etcdBuckets } from '../../../../support/node-core/etcd-buckets.js';
import { seededRandom, testSeed } from '../../../../support/seeded-random.js';

const seed = testSeed();
const { signal } = new AbortController();
const options = { skip: availableParallelism() === 1 && 'the thread needs a second core' };

const random = seededRandom(seed);
const puts = Array.from({ length: 2_000 }, () => ({
  key: `/key-${random.below(1_500)}`,
  value: Buffer.alloc(random.below(20_000)),
}));
const database = await bytesOf(etcdBuckets(puts));

test(`the thread counts the keys of a large snapshot (TEST_SEED=${seed})`, options, async (t) => {
  const result = await checkEarly(await fileOf(t, withHash(database)), signal);
  assert.equal(result?.keys, new Set(puts.map(({ key }) => key)).size);
  assert.deepEqual(Buffer.from(result.sha256), createHash('sha256').update(database).digest());
});

test('a damaged snapshot has no result, even with a right hash', options, async (t) => {
  const damaged = Buffer.from(database).fill(0, database.length / 2, database.length / 2 + 1e6);
  assert.equal(await checkEarly(await fileOf(t, withHash(damaged)), signal), undefined);
});

test('a missing file, and a database without a hash, have no result', async (t) => {
  const path = await fileOf(t, database);
  assert.equal(await checkEarly(path, signal), undefined);
  assert.equal(await checkEarly(`${path}.missing`, signal), undefined);
});

test('a stopped check has no result', options, async (t) => {
  const stop = new AbortController();
  const checking = checkEarly(await fileOf(t, withHash(database)), stop.signal);
  stop.abort();
  assert.equal(await checking, undefined);
});
