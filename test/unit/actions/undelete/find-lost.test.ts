import assert from 'node:assert/strict';
import { randomInt } from 'node:crypto';
import { test } from 'node:test';
import { type FoundKeys, findLostKeys } from '../../../../source/actions/undelete/find-lost.js';
import { KeysAtRevision } from '../../../../source/actions/undelete/past-keys.js';
import { FakeHistory } from '../../../support/etcd/fake-history.js';
import { batchPortsOf, randomFrom } from '../../../support/etcd/fake-range.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';

/** Looks below `p/`, at one revision or in the whole history. */
async function search(store: FakeHistory, revision?: number): Promise<Extract<FoundKeys, { kind: 'found' }>> {
  const reads = batchPortsOf(store.range);
  const fake = new FakeClient(demoCluster);
  const client = { kv: { ...fake.kv, range: reads.range } };
  const found = await findLostKeys(
    {
      scope: { kind: 'ranges', prefixes: ['p/'], keys: [] },
      past: revision === undefined ? undefined : new KeysAtRevision(revision, reads),
      isAgreed: false,
    },
    { client, reads, signal: new AbortController().signal },
  );
  assert.ok(found.kind === 'found', found.kind);
  return found;
}

/** The life of a key that is gone: from its creation to the revision of its deletion. */
interface Life {
  readonly created: number;
  readonly deleted: number;
  readonly value: string;
}

function listLastLives(store: FakeHistory): ReadonlyMap<string, Life> {
  const lives = new Map<string, Life>();
  for (let revision = 2; revision <= store.revision; revision += 1) {
    for (const [key, kv] of store.at(revision - 1)) {
      if (!store.at(revision).has(key)) {
        lives.set(key, {
          created: kv.createRevision,
          deleted: revision,
          value: Buffer.from(kv.value).toString(),
        });
      }
    }
  }
  return new Map([...lives].filter(([key]) => key.startsWith('p/') && !store.at(store.revision).has(key)));
}

const seed = randomInt(2 ** 31);

test(`a deleted key that had existed for longer than it has been gone is found with its last value (seed ${seed})`, async () => {
  const random = randomFrom(seed);
  const store = new FakeHistory();
  for (let count = 0; count < 1_500; count += 1) {
    const key = `${random() < 0.8 ? 'p/' : 'q/'}${Math.floor(random() * 120)}`;
    if (random() < 0.25) {
      store.delete(key);
    } else {
      store.put(key, `value ${count}`);
    }
  }
  const { lost, revision } = await search(store);
  assert.equal(revision, undefined);
  const lives = listLastLives(store);
  const found = new Map(lost.map(({ key, value }) => [key, Buffer.from(value).toString()]));
  for (const [key, value] of found) {
    assert.ok(lives.has(key), `${key} is not gone, seed ${seed}`);
    assert.match(value, /^value \d+$/u);
  }
  let expected = 0;
  for (const [key, { created, deleted, value }] of lives) {
    if (deleted - created >= store.revision - deleted + 1) {
      expected += 1;
      assert.equal(found.get(key), value, `${key}, seed ${seed}`);
    }
  }
  assert.ok(expected > 0, `nothing was deleted, seed ${seed}`);
});

test('a short life that the search misses is not said to be gone, and is found at its revision', async () => {
  const store = new FakeHistory();
  const fill = (count: number) => Array.from({ length: count }, () => store.put('other', 'v'));
  fill(700);
  store.put('brief', 'kept');
  const { revision } = store;
  store.delete('brief');
  fill(1_500);
  const reads = batchPortsOf(store.range);
  const client = { kv: { ...new FakeClient(demoCluster).kv, range: reads.range } };
  const find = (past?: KeysAtRevision) =>
    findLostKeys(
      { scope: { kind: 'key', key: 'brief' }, past, isAgreed: false },
      { client, reads, signal: new AbortController().signal },
    );
  const missed = await find();
  assert.ok(missed.kind === 'refused');
  assert.match(missed.reason, /^no earlier value of brief was found .* not checked.*--rev N/u);
  const found = await find(new KeysAtRevision(revision, reads));
  assert.ok(found.kind === 'found');
  assert.deepEqual(
    found.lost.map(({ value }) => Buffer.from(value).toString()),
    ['kept'],
  );
});

test('at a moment, everything that is gone since is found with the values of then', async () => {
  const store = new FakeHistory();
  store.put('p/1', 'one');
  store.put('p/2', 'two');
  store.put('p/3', 'three');
  const then = store.revision;
  store.put('p/1', 'changed');
  store.delete('p/1');
  store.delete('p/2');
  store.put('p/2', 'again');
  const { lost, again } = await search(store, then);
  assert.deepEqual(
    lost.map(({ key, value }) => [key, Buffer.from(value).toString()]),
    [['p/1', 'one']],
  );
  assert.deepEqual(
    again.map(({ key }) => key),
    ['p/2'],
  );
});

test('the history of a namespace is compared in a few requests a moment', async () => {
  const store = new FakeHistory();
  for (let count = 0; count < 300; count += 1) {
    store.put(`p/${count % 50}`, String(count));
  }
  store.delete('p/7');
  const { lost } = await search(store);
  assert.deepEqual(
    lost.map(({ key }) => key),
    ['p/7'],
  );
  assert.ok(store.requests.length < 200, `${store.requests.length} requests`);
});
