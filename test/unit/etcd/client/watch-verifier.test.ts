import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RangeResponse, WatchResponse } from '../../../../proto/generated/etcdserverpb.js';
import { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { fromBytes, toBytes } from '../../../../source/base/bytes/byte-string.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import { WatchCourse } from '../../../../source/etcd/client/watch-course.js';
import { WatchVerifier } from '../../../../source/etcd/client/watch-verifier.js';
import { seededRandom, testSeed } from '../../../support/seeded-random.js';

const response = (revision: number) =>
  WatchResponse.create({ header: { clusterId: 1n, memberId: 1n, raftTerm: 1, revision } });

/** A store with keys below `b/`, and a watch of them that gets no message. */
function setUp(keys: number, confirmsProgress = false) {
  /** Each key's last revision, by revision. */
  const states = [
    new Map<string, number>(),
    new Map(Array.from({ length: keys }, (_, at) => [`b/${at}`, 1])),
  ];
  const course = new WatchCourse({ key: toBytes('b/'), rangeEnd: toBytes('b0') });
  course.receiveCreation(response(1), 'e');
  let onTimer: () => unknown = () => {};
  const seen = { isStalled: false, ranges: 0 };
  const clock = { nowMs: 0, dueMs: 0, readMs: 0, fragmentMs: -Infinity, lastWaitMs: 0, waitedMs: 0 };
  new WatchVerifier({
    environment: {
      nowMs: () => clock.nowMs,
      after: (delayMs, callback) => {
        clock.dueMs = clock.nowMs + delayMs;
        onTimer = callback;
        return () => {};
      },
    },
    listCourses: () => (seen.isStalled ? [] : [course]),
    range: async ({ key = toBytes(''), rangeEnd, revision = states.length - 1, limit = Infinity }) => {
      clock.nowMs += clock.readMs;
      seen.ranges += Number(rangeEnd !== undefined);
      const kvs = [...(states[revision] ?? [])]
        .filter(([name]) => rangeEnd !== undefined && name >= fromBytes(key) && name < fromBytes(rangeEnd))
        .toSorted(([one], [other]) => (one < other ? -1 : 1))
        .map(([name, modRevision]) => KeyValue.create({ key: toBytes(name), modRevision }));
      const { header } = response(states.length - 1);
      return RangeResponse.create({
        header,
        kvs: kvs.slice(0, limit),
        count: kvs.length,
        more: kvs.length > limit,
      });
    },
    requestProgress: () => {
      if (confirmsProgress) {
        course.receiveProgress(states.length - 1);
      }
      return confirmsProgress;
    },
    getLastFragmentMs: () => clock.fragmentMs,
    getLastWaitMs: () => clock.lastWaitMs,
    onStalled: (_, waitedMs) => {
      clock.waitedMs = waitedMs;
      seen.isStalled = true;
    },
  });
  const change = (key: string, isDeletion = false) => {
    const state = new Map(states.at(-1)).set(key, states.length);
    if (isDeletion) {
      state.delete(key);
    }
    states.push(state);
  };
  const check = async (times: number, before = () => {}) => {
    for (let count = 0; count < times; count += 1) {
      before();
      clock.nowMs = clock.dueMs;
      await onTimer();
    }
  };
  const deleteAll = () => states.push(new Map());
  /** Returns the time on the fake clock at which the stall is reported. */
  const waitForStall = async () => {
    for (let count = 0; count < 1_000 && !seen.isStalled; count += 1) {
      await check(1);
    }
    assert.ok(seen.isStalled);
    return clock.nowMs;
  };
  return { course, seen, clock, change, deleteAll, check, waitForStall };
}

test('a silent watch is reported if and only if one of its keys has changed', async () => {
  const seed = testSeed();
  const random = seededRandom(seed);
  for (let round = 0; round < 40; round += 1) {
    const keys = 1 + random.below(1_600);
    const { seen, change, check } = setUp(keys);
    const disturb = () => random.below(2) === 0 && change(random.below(2) === 0 ? 'a' : 'b0');
    await check(random.below(10), disturb);
    assert.equal(seen.isStalled, false, `seed ${seed}`);
    const kind = random.below(3);
    change(kind === 0 ? 'b/new' : `b/${random.below(keys)}`, kind === 1);
    await check(12, disturb);
    assert.equal(seen.isStalled, true, `seed ${seed}`);
  }
});

test('a change in a page that was just checked is reported, although nothing else is written', async () => {
  const { seen, change, check, waitForStall } = setUp(1_200);
  change('a');
  // The first check begins the silence, and the second reads the first page.
  await check(2);
  assert.equal(seen.ranges, 3);
  change('b/0');
  await waitForStall();
});

test('no range is read on an idle cluster, or from a server that confirms its progress', async () => {
  const idle = setUp(10);
  await idle.check(10);
  const busy = setUp(10, true);
  await busy.check(10, () => busy.change('a'));
  assert.deepEqual([idle.seen, busy.seen], Array(2).fill({ isStalled: false, ranges: 0 }));
});

test('a small missed change is reported within 10 seconds', async () => {
  const { change, waitForStall } = setUp(10);
  change('b/1');
  assert.ok((await waitForStall()) <= 10_000);
});

test('a large deletion gets 1 second for each 2,000 keys', async () => {
  const { deleteAll, waitForStall } = setUp(60_000);
  deleteAll();
  const stalledMs = await waitForStall();
  assert.ok(stalledMs >= 30_000 && stalledMs <= 40_000, `${stalledMs}`);
});

test('a member with slow reads gets more time', async () => {
  const { clock, change, waitForStall } = setUp(10);
  clock.readMs = 2_000;
  change('b/1');
  assert.ok((await waitForStall()) >= 60_000);
});

test('a stream is kept while fragments arrive, and left when they stop', async () => {
  const { seen, clock, change, check, waitForStall } = setUp(10);
  change('b/1');
  await check(100, () => {
    clock.fragmentMs = clock.nowMs;
  });
  assert.equal(seen.isStalled, false);
  await waitForStall();
});

test('each wait for the same revision is four times the previous one', async () => {
  let lastWaitMs = 0;
  for (let stream = 0; stream < 4; stream += 1) {
    const { clock, change, waitForStall } = setUp(10);
    clock.lastWaitMs = lastWaitMs;
    change('b/1');
    assert.ok((await waitForStall()) >= 4 * lastWaitMs);
    assert.ok(clock.waitedMs >= Math.max(10_000, 4 * lastWaitMs));
    lastWaitMs = clock.waitedMs;
  }
});

test('a wait is remembered until the watch advances', () => {
  const { course } = setUp(1);
  course.markRestarted(10_000);
  course.receiveCreation(response(5), 'e');
  assert.equal(course.waitedMs, 10_000);
  course.receiveProgress(5);
  assert.equal(course.waitedMs, 0);
});

test('a stalled watch is live again with its next message, not with its next stream', () => {
  const { course } = setUp(1);
  course.markStalled();
  course.interrupt(new EtcdError('timeout', 'stalled', ''));
  assert.deepEqual(course.receiveCreation(response(5), 'e'), []);
  assert.deepEqual(
    course.receiveProgress(5).map(({ kind }) => kind),
    ['created', 'progress'],
  );
});
