import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { RangeFunction } from '../../../../source/etcd/ranges/range-ports.js';
import {
  type HistoryEnd,
  type HistoryStep,
  KeyHistory,
} from '../../../../source/keyspace/history/key-history.js';
import { FakeHistory } from '../../../support/etcd/fake-history.js';
import { batchPortsOf, portsOf, randomFrom } from '../../../support/etcd/fake-range.js';
import { scaleRounds } from '../../../support/rounds.js';
import { testSeed } from '../../../support/seeded-random.js';

async function readAll(
  range: RangeFunction,
  requestsMax = 10_000,
): Promise<{ steps: readonly HistoryStep[]; end: HistoryEnd | undefined; requests: number }> {
  const history = new KeyHistory({ key: 'k', requestsMax }, portsOf(range));
  const steps: HistoryStep[] = [];
  for (let step = await history.next(); step !== undefined; step = await history.next()) {
    steps.push(step);
  }
  return { steps, end: history.end, requests: history.cost.requests };
}

const told = (steps: readonly HistoryStep[]): readonly string[] =>
  steps.map((step) =>
    step.kind === 'written'
      ? `${step.kv.modRevision} v${step.kv.version} ${Buffer.from(step.kv.value).toString()}`
      : `${step.revision} deleted`,
  );

describe('the history of a key', () => {
  test('is every write, newest first, with other keys written in between', async () => {
    const store = new FakeHistory();
    store.put('k', 'a');
    store.put('other', 'x');
    store.put('k', 'b');
    store.put('other', 'y');
    store.put('k', 'c');
    store.put('other', 'z');
    const { steps, end } = await readAll(store.range);
    assert.deepEqual(told(steps), ['6 v3 c', '4 v2 b', '2 v1 a']);
    assert.deepEqual(end, { kind: 'created', oldest: 1, unseen: 0 });
    assert.ok(
      store.requests.every(({ serializable, rangeEnd }) => serializable === true && rangeEnd === undefined),
    );
  });

  test('continues past a deletion into the key’s earlier life', async () => {
    const store = new FakeHistory();
    store.put('k', 'a');
    store.put('k', 'b');
    store.delete('k');
    for (let count = 0; count < 9; count += 1) {
      store.put('other', 'x');
    }
    store.put('k', 'c');
    const { steps, end } = await readAll(store.range);
    assert.deepEqual(told(steps), ['14 v1 c', '4 deleted', '3 v2 b', '2 v1 a']);
    assert.ok(steps.every((step) => step.kind === 'written' || step.unseen === 0));
    assert.deepEqual(end, { kind: 'created', oldest: 1, unseen: 0 });
  });

  test('begins with the deletion when the key was deleted', async () => {
    const store = new FakeHistory();
    store.put('k', 'a');
    store.delete('k');
    store.put('other', 'x');
    assert.deepEqual(told((await readAll(store.range)).steps), ['3 deleted', '2 v1 a']);
  });

  test('ends where it was compacted, and says the revision', async () => {
    const store = new FakeHistory();
    for (let count = 0; count < 30; count += 1) {
      store.put(count % 5 === 0 ? 'k' : 'other', String(count));
    }
    store.compacted = 15;
    const { steps, end } = await readAll(store.range);
    assert.deepEqual(told(steps), ['27 v6 25', '22 v5 20', '17 v4 15', '12 v3 10']);
    assert.deepEqual(end, { kind: 'compacted', oldest: 15 });
  });

  test('says how much was checked for a key that was never written', async () => {
    const store = new FakeHistory();
    for (let count = 0; count < 2_000; count += 1) {
      store.put('other', '');
    }
    const { steps, end, requests } = await readAll(store.range);
    assert.deepEqual(steps, []);
    assert.equal(end?.kind, 'created');
    assert.ok(end.unseen > 1_900 && end.unseen + requests === 2_001, JSON.stringify({ end, requests }));
  });

  test('stops at its limit of requests', async () => {
    const store = new FakeHistory();
    for (let count = 0; count < 50; count += 1) {
      store.put('k', String(count));
    }
    const { steps, end } = await readAll(store.range, 10);
    assert.equal(steps.length, 10);
    assert.deepEqual(end, { kind: 'stopped', requests: 10 });
  });

  test('can be cancelled, and asks nothing afterwards', async () => {
    const store = new FakeHistory();
    store.put('k', 'a');
    store.put('k', 'b');
    const history = new KeyHistory({ key: 'k', requestsMax: 10 }, portsOf(store.range));
    const stop = new AbortController();
    await history.next(stop.signal);
    stop.abort();
    await assert.rejects(history.next(stop.signal), /cancelled/);
    assert.equal(store.requests.length, 1);
  });

  test('does not follow a server that contradicts itself', async () => {
    const store = new FakeHistory();
    store.put('k', 'a');
    const lying: RangeFunction = async (request, options) => {
      const answer = await store.range(request, options);
      return { ...answer, kvs: answer.kvs.map((kv) => ({ ...kv, modRevision: 9 })) };
    };
    await assert.rejects(readAll(lying), /says that revision 2 holds a change of revision 9/);
  });
});

/** Every write and deletion of the key since `oldest`, and the state that can still be read there. */
function truth(store: FakeHistory, oldest: number): readonly string[] {
  const lines: string[] = [];
  for (let revision = oldest; revision <= store.revision; revision += 1) {
    const kv = store.at(revision).get('k');
    const before = revision === oldest ? undefined : store.at(revision - 1).get('k');
    if (kv !== undefined && kv.modRevision !== before?.modRevision) {
      lines.unshift(`${kv.modRevision} v${kv.version} ${Buffer.from(kv.value).toString()}`);
    }
    if (kv === undefined && before !== undefined) {
      lines.unshift(`${revision} deleted`);
    }
  }
  return lines;
}

describe('random histories', () => {
  const seed = testSeed();
  const random = randomFrom(seed);

  function randomStore(changes: number, share: number): FakeHistory {
    const store = new FakeHistory();
    for (let count = 0; count < changes; count += 1) {
      if (random() > share) {
        store.put('other', '');
      } else if (random() < 0.3) {
        store.delete('k');
      } else {
        store.put('k', String(count));
      }
    }
    store.compacted = random() < 0.5 ? 0 : Math.floor(random() * store.revision);
    return store;
  }

  test(`are read correctly, or the number of unchecked revisions is reported (seed ${seed})`, async () => {
    for (let round = 0; round < scaleRounds(300); round += 1) {
      const store = randomStore(5 + Math.floor(random() * 300), random());
      const expected = truth(store, Math.max(1, store.compacted));
      const { steps, end } = await readAll(store.range);
      const lines = told(steps);
      const about = `seed ${seed}, round ${round}: ${lines.join(' | ')}`;
      assert.ok(end?.kind === 'compacted' || end?.kind === 'created', about);
      assert.equal(end.oldest, Math.max(1, store.compacted), about);
      const missed = expected.filter((line) => !lines.includes(line));
      const isCertain =
        (end.kind === 'compacted' || end.unseen === 0) &&
        steps.every((step) => step.kind === 'written' || step.unseen === 0);
      if (isCertain) {
        assert.deepEqual(lines, expected, about);
      }
      assert.deepEqual(
        lines.filter((line) => !expected.includes(line)),
        [],
        about,
      );
      assert.ok(missed.length === 0 || !isCertain, about);
    }
  });

  test(`are bounded and true while they are compacted (seed ${seed})`, async () => {
    for (let round = 0; round < scaleRounds(300); round += 1) {
      const store = randomStore(200, 0.5);
      const whole = truth(store, 1);
      store.beforeAnswer = () => {
        if (random() < 0.05) {
          store.compacted = Math.max(store.compacted, Math.floor(random() * store.revision));
        }
      };
      const { steps, end, requests } = await readAll(store.range);
      const about = `seed ${seed}, round ${round}`;
      assert.deepEqual(
        told(steps).filter((line) => !whole.includes(line)),
        [],
        about,
      );
      assert.ok(end !== undefined, about);
      assert.ok(requests <= (steps.length + 1) * 60, `${about}: ${requests} requests, ${steps.length} steps`);
    }
  });
});

describe('prefetched versions', () => {
  const seed = testSeed();
  const random = randomFrom(seed);
  /** The revisions of other keys before each version. */
  const gaps: Readonly<Record<string, (version: number) => number>> = {
    'no other key': () => 0,
    'an even pace': () => 5,
    'a random pace': () => Math.floor(-4 * Math.log(1 - random())),
    bursts: () => (random() < 0.01 ? 500 : 0),
    'a late burst': (version) => (version === 1 ? 20_000 : 0),
    'an early burst': (version) => (version > 1_950 ? 300 : 0),
  };

  function fillStore(versions: number, gap: (version: number) => number, deletedShare = 0): FakeHistory {
    const store = new FakeHistory();
    for (let version = 0; version < versions; version += 1) {
      for (let others = gap(version); others > 0; others -= 1) {
        store.put('other', '');
      }
      store.put('k', String(version));
      if (random() < deletedShare) {
        store.delete('k');
      }
    }
    return store;
  }

  async function readPrefetched(store: FakeHistory, expectedSteps: number, requestsMax = 10_000) {
    const history = new KeyHistory({ key: 'k', requestsMax, expectedSteps }, batchPortsOf(store.range));
    const steps: HistoryStep[] = [];
    while (steps.length < expectedSteps && history.end === undefined) {
      steps.push(...[await history.next()].filter((step) => step !== undefined));
    }
    return { steps, end: history.end, requests: history.cost.requests };
  }

  for (const [name, gap] of Object.entries(gaps)) {
    test(`take few requests and few reads in vain, with ${name} (seed ${seed})`, async () => {
      const store = fillStore(2_000, gap);
      for (const [limit, requestsMax] of [
        [2_000, 80],
        [100, 50],
      ] as const) {
        store.requests.length = 0;
        const { steps, requests } = await readPrefetched(store, limit);
        assert.deepEqual(told(steps), truth(store, 1).slice(0, limit));
        assert.ok(requests <= requestsMax, `${requests} requests for ${limit} versions`);
        assert.ok(store.requests.length <= 2 * limit, `${store.requests.length} reads for ${limit} versions`);
      }
    });
  }

  test(`give the same steps and end as single reads, across deletions and compactions (seed ${seed})`, async () => {
    for (let round = 0; round < scaleRounds(200); round += 1) {
      const gap = Object.values(gaps)[round % 4] ?? (() => 0);
      const store = fillStore(1 + Math.floor(random() * 500), gap, random() ** 4 / 2);
      store.compacted = random() < 0.3 ? 0 : Math.floor(random() * store.revision);
      const requestsMax = random() < 0.3 ? 200 : 10_000;
      const single = await readAll(store.range, requestsMax);
      const { steps, end, requests } = await readPrefetched(store, 10_000, requestsMax);
      assert.deepEqual({ steps, end }, { steps: single.steps, end: single.end }, `round ${round}`);
      assert.ok(requests <= single.requests + 16, `round ${round}: ${requests} of ${single.requests}`);
    }
  });

  test('are read one by one if they are large', async () => {
    const store = new FakeHistory();
    const value = new Uint8Array(1_000_000);
    for (let version = 0; version < 200; version += 1) {
      store.put('k', value);
    }
    const history = new KeyHistory(
      { key: 'k', requestsMax: 500, expectedSteps: 200 },
      batchPortsOf(store.range),
    );
    for (let steps = 1; steps <= 100; steps += 1) {
      await history.next();
      assert.ok(store.requests.length <= steps + 8, `${store.requests.length} reads for ${steps} steps`);
    }
  });
});
