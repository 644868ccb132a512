import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import type { CallOptions } from '../../../../source/etcd/client/api.js';
import { systemEnvironment } from '../../../../source/etcd/client/environment.js';
import { ReadQueue } from '../../../../source/etcd/client/read-queue.js';

/** A queue that has timed one member list and one range, on a clock that only the test moves. */
async function prepare({
  version = '3.4.23',
  roundTripMs = 1,
  readMs = 80,
  count = 0,
  isBusy = false,
  databaseBytes = 60_000_000,
} = {}) {
  let nowMs = 0;
  /** Each timer with its delay. */
  const timers = new Map<() => void, number>();
  const queue = new ReadQueue(
    {
      after(delayMs, callback) {
        timers.set(callback, delayMs);
        return () => timers.delete(callback);
      },
    },
    { nowMs: () => nowMs, idleMs: () => (isBusy ? 0 : nowMs) },
  );
  const respondAfter = (ms: number) => () => {
    nowMs += ms;
    return Promise.resolve({ count });
  };
  const timeRange = (ms: number, isSerializable = true) =>
    queue.timeRange(version, isSerializable, respondAfter(ms));
  queue.noteDatabaseSize(databaseBytes);
  await queue.timeRoundTrip(respondAfter(roundTripMs));
  await timeRange(readMs);
  const sent: PromiseWithResolvers<void>[] = [];
  const send = () => {
    const response = Promise.withResolvers<void>();
    sent.push(response);
    return response.promise;
  };
  async function start(reads: number, options: CallOptions = {}, isSerializable = true) {
    for (let index = 0; index < reads; index += 1) {
      queue.run(isSerializable, options, send).catch(() => undefined);
    }
    await nextTurn();
  }
  async function pass(ms: number) {
    await nextTurn();
    for (const [fire] of [...timers].filter(([, delayMs]) => delayMs <= ms)) {
      timers.delete(fire);
      fire();
    }
    await nextTurn();
  }
  const advance = (ms: number) => {
    nowMs += ms;
  };
  return { queue, advance, respondAfter, pass, timeRange, sent, start };
}

test('costly reads of etcd 3.4 are sent one at a time with a rest for writers, also after a failure', async () => {
  const { sent, start, pass, advance } = await prepare();
  await start(3);
  assert.equal(sent.length, 1);
  advance(20);
  sent[0]?.resolve();
  await pass(0);
  assert.equal(sent.length, 1);
  await pass(100);
  assert.equal(sent.length, 2);
  sent[1]?.reject(new Error('refused'));
  await pass(100);
  assert.equal(sent.length, 3);
});

for (const [name, state] of [
  ['reads are fast', { readMs: 2 }],
  ['the link is slow', { roundTripMs: 200, readMs: 230 }],
  ['the slow read has counted many keys', { count: 100_000 }],
  ['etcd shares one copy of its buffer', { version: '3.5.0' }],
] as const) {
  test(`reads are sent together if ${name}`, async () => {
    const { sent, start } = await prepare(state);
    await start(3);
    assert.equal(sent.length, 3);
  });
}

test('reads are sent together again after two fast reads', async () => {
  const { sent, start, timeRange } = await prepare();
  await timeRange(2);
  await timeRange(2);
  await start(3);
  assert.equal(sent.length, 3);
});

test('the rest after a slow read is longer', async () => {
  const { sent, start, pass, advance } = await prepare();
  await start(2);
  advance(150);
  sent[0]?.resolve();
  await pass(150);
  assert.equal(sent.length, 1);
  await pass(500);
  assert.equal(sent.length, 2);
});

test('reads count as costly only after several slow reads, and until several are fast', async () => {
  const { queue, timeRange } = await prepare();
  const timeRanges = async (...times: readonly number[]) => {
    for (const ms of times) {
      await timeRange(ms);
    }
    return queue.areReadsCostly;
  };
  assert.equal(await timeRanges(80, 2, 80, 80, 2), false);
  // The times of a real etcd 3.4 after the deletion of 400,000 keys.
  assert.equal(await timeRanges(78, 14, 14, 15, 16, 43, 15, 17, 151, 32), true);
  assert.equal(await timeRanges(2, 2, 2), true);
  assert.equal(await timeRanges(2, 2), false);
});

test('linearizable reads that wait for distant peers never count as costly', async () => {
  const { queue, timeRange } = await prepare({ readMs: 2 });
  for (let probe = 0; probe < 50; probe += 1) {
    await timeRange(80, false);
  }
  assert.equal(queue.areReadsCostly, false);
});

test('reads never count as costly while this process is too busy to take their responses', async () => {
  const { queue, timeRange } = await prepare({ isBusy: true });
  for (let read = 0; read < 50; read += 1) {
    await timeRange(80);
  }
  assert.equal(queue.areReadsCostly, false);
});

test('slow reads count as costly only once the database is large enough for a mass deletion', async () => {
  const { queue, timeRange } = await prepare({ databaseBytes: 2_000_000 });
  for (let read = 0; read < 50; read += 1) {
    await timeRange(80);
  }
  assert.equal(queue.areReadsCostly, false);
  queue.noteDatabaseSize(60_000_000);
  assert.equal(queue.areReadsCostly, true);
});

test('a step of the wall clock during a read does not start the queue', async (t) => {
  t.mock.timers.enable({ apis: ['Date'] });
  const queue = new ReadQueue(systemEnvironment);
  await queue.timeRoundTrip(() => sleep(200));
  await queue.timeRange('3.4.23', true, async () => {
    t.mock.timers.setTime(60_000);
    return { count: 0 };
  });
  let isSent = false;
  void queue.run(true, {}, async () => {
    isSent = true;
  });
  assert.ok(isSent);
});

test('a read that is already cancelled does not wait for its turn', async () => {
  const { sent, start } = await prepare();
  await start(2);
  await start(1, { signal: AbortSignal.abort() });
  assert.equal(sent.length, 2);
});

test('a read that hangs holds up no probe, no cancellation, and no read for long', async () => {
  const { sent, start, pass } = await prepare();
  const cancel = new AbortController();
  await start(2);
  await start(1, { signal: cancel.signal });
  await start(1, { endpoint: 'http://m2:2379' });
  await start(1, {}, false);
  assert.equal(sent.length, 3);
  cancel.abort();
  await pass(0);
  assert.equal(sent.length, 4);
  await pass(5_000);
  assert.equal(sent.length, 5);
});
