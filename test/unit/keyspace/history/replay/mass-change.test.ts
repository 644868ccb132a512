import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findReplayLimit } from '../../../../../source/keyspace/history/replay/mass-change.js';

const changesMax = 20_000;
const bulkKeys = 400_000;
/** etcd 3.6 uses this much for the keys and their tombstones. */
const usedBytes = 35_000_000;

test('a replay ends before a mass deletion, however large the transactions that made the keys', async () => {
  for (const keysPerRevision of [128, 2_000, 10_000]) {
    const deletedAt = 2 + bulkKeys / keysPerRevision;
    const countKeys = async (revision: number) =>
      revision < deletedAt ? (revision - 1) * keysPerRevision : 0;
    for (let newest = deletedAt; newest < deletedAt + 900; newest += 7) {
      const { after } = await findReplayLimit({ after: 1, newest }, changesMax, countKeys, { usedBytes });
      assert.ok(after >= deletedAt, `${keysPerRevision} keys a revision, at ${newest}: after ${after}`);
    }
  }
});

test('a cluster with many revisions needs few counts, however large it is', async () => {
  let counts = 0;
  const countKeys = async () => {
    counts += 1;
    return 5_000;
  };
  const span = { after: 9_999_000, newest: 10_000_000 };
  assert.deepEqual(await findReplayLimit(span, changesMax, countKeys, { usedBytes: 2e9 }), {
    kind: 'allowed',
    after: span.after,
  });
  assert.ok(counts <= 10, `${counts} counts`);
});

test('while every read is costly, the keys of a large database are not even counted', async () => {
  const span = { after: 100, newest: 200 };
  const limit = await findReplayLimit(span, changesMax, () => assert.fail('a count'), {
    usedBytes: 30_000_000,
    areReadsCostly: true,
  });
  assert.equal(limit.after, 200);
  assert.ok(limit.kind === 'refused');
  assert.match(limit.reason, /would delay writes/u);
  const small = { usedBytes: 1_000_000, areReadsCostly: true };
  assert.deepEqual(await findReplayLimit(span, changesMax, async () => 10, small), {
    kind: 'allowed',
    after: 100,
  });
});
