import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KeysAt, KeysDiff } from '../../../../source/keyspace/history/keys-diff.js';
import { FakeHistory } from '../../../support/etcd/fake-history.js';
import { FakeRange, portsOf, randomFrom } from '../../../support/etcd/fake-range.js';
import { testSeed } from '../../../support/seeded-random.js';

const diffOf = (range: FakeRange['range'], from: number, to: number): KeysDiff => {
  const ports = portsOf(range);
  return new KeysDiff(
    new KeysAt({ prefix: 'p/', revision: from, withValues: false }, ports),
    new KeysAt({ prefix: 'p/', revision: to, withValues: false }, ports),
  );
};

const seed = testSeed();

test(`two revisions of a prefix differ in what was written in between, over pages (seed ${seed})`, async () => {
  const random = randomFrom(seed);
  const store = new FakeHistory();
  const anyKey = (): string => `${random() < 0.9 ? 'p/' : 'q/'}${Math.floor(random() * 9_000)}\xff`;
  for (let count = 0; count < 2_500; count += 1) {
    store.put(`p/${count}`, '');
  }
  const from = store.revision;
  for (let count = 0; count < 300; count += 1) {
    const key = anyKey();
    if (random() < 0.3) {
      store.delete(`p/${Math.floor(random() * 2_500)}`);
    } else {
      store.put(random() < 0.5 ? key : `p/${Math.floor(random() * 2_500)}`, '');
    }
  }
  const to = store.revision;
  const expected = [...new Set([...store.at(from).keys(), ...store.at(to).keys()])]
    .filter((key) => key.startsWith('p/'))
    .toSorted((one, other) => (one < other ? -1 : 1))
    .map((key) => [key, store.at(from).get(key)?.modRevision, store.at(to).get(key)?.modRevision] as const);
  const diff = diffOf(store.range, from, to);
  const found = [];
  for (let change = await diff.next(); change !== undefined; change = await diff.next()) {
    found.push([change.key, change.before?.modRevision, change.after?.modRevision] as const);
  }
  const different = expected.filter(([, before, after]) => before !== after);
  assert.deepEqual(found, different, `seed ${seed}`);
  assert.equal(diff.unchanged, expected.length - different.length);
  assert.ok(diff.isDone);
  assert.ok(
    store.requests.every(({ keysOnly, countOnly, serializable }) => (keysOnly || countOnly) && serializable),
  );
});

test('a comparison reads no more than its limit needs, also where nothing differs', async () => {
  const store = new FakeRange(Array.from({ length: 50_000 }, (_, index) => `p/${index}`));
  const diff = diffOf(store.range, 1, 1);
  assert.equal(await diff.next(5), undefined);
  assert.deepEqual([diff.unchanged, diff.changed, diff.isDone], [5, 0, false]);
  assert.ok(diff.cost.keysRead <= 10_000, `${diff.cost.keysRead} keys were read`);
});
