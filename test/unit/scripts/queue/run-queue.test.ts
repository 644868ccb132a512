import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Entry } from '../../../../scripts/tests/queue/entries.js';
import { type QueuePorts, runQueue } from '../../../../scripts/tests/queue/run-queue.js';

const makeEntries = (count: number, change: (index: number) => Partial<Entry> = () => ({})): Entry[] =>
  Array.from({ length: count }, (_, index) => ({
    name: String(index),
    isEdited: false,
    work: { script: 'none', args: [] },
    builds: [],
    weight: 1,
    limitMinutes: 10,
    ...change(index),
  }));

/** Everything passes at once, unless `ports` says otherwise. `log` has the builds and entries that started. */
async function run(entries: readonly Entry[], ports: (log: string[]) => Partial<QueuePorts> = () => ({})) {
  const log: string[] = [];
  const pass = async () => true;
  const { build = pass, play = pass, ...others } = ports(log);
  const { ranCount, failed } = await runQueue(entries, {
    isPastDeadline: () => false,
    signal: new AbortController().signal,
    build(command, signal) {
      log.push(command);
      return build(command, signal);
    },
    play(entry, signal) {
      log.push(entry.name);
      return play(entry, signal);
    },
    ...others,
  });
  return { log, ranCount, failed: failed.map(({ name }) => name) };
}

const listFirst = (count: number) => makeEntries(count).map(({ name }) => name);

test('before the deadline, all entries run in their order, also after a failure', async () => {
  const result = await run(makeEntries(40), () => ({ play: async ({ name }) => name !== '7' }));
  assert.deepEqual(result, { log: listFirst(40), ranCount: 40, failed: ['7'] });
});

test('nothing starts after the deadline', async () => {
  let checks = 0;
  const isPastDeadline = () => {
    checks += 1;
    return checks > 25;
  };
  const result = await run(makeEntries(100), () => ({ isPastDeadline }));
  // The first five entries start without a check.
  assert.deepEqual(result, { log: listFirst(30), ranCount: 30, failed: [] });
});

test('a twentieth of the queue runs even if the deadline has passed before it begins', async () => {
  for (const [count, share] of [
    [100, 5],
    [3, 1],
  ] as const) {
    const result = await run(makeEntries(count), () => ({ isPastDeadline: () => true }));
    assert.deepEqual(result, { log: listFirst(share), ranCount: share, failed: [] });
  }
});

test('a program is built once, and only for an entry that runs', async () => {
  const entries = makeEntries(40, (index) => ({ builds: [index < 2 ? 'etcd' : 'kine'] }));
  const { log } = await run(entries, () => ({ isPastDeadline: () => true }));
  assert.deepEqual(log, ['etcd', '0', '1']);
});

test('a failed build fails the entries that need it', async () => {
  const entries = makeEntries(3, (index) => ({ builds: index === 1 ? ['kine'] : [] }));
  const { log, failed } = await run(entries, () => ({ build: async () => false }));
  assert.deepEqual([log.toSorted(), failed], [['0', '2', 'kine'], ['1']]);
});

test('an entry is stopped at its own time limit, and fails even if it then reports success', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const stopped: string[] = [];
  const running = run(
    makeEntries(2, (index) => ({ limitMinutes: 10 + index })),
    () => ({
      async play({ name }, signal) {
        await once(signal, 'abort');
        stopped.push(`${name}: ${signal.reason}`);
        return true;
      },
    }),
  );
  for (const [minutes, count] of [
    [9, 0],
    [1, 1],
    [1, 2],
  ] as const) {
    await nextTurn();
    t.mock.timers.tick(minutes * 60_000);
    await nextTurn();
    assert.equal(stopped.length, count);
  }
  assert.deepEqual(stopped, ['0: it did not end within 10 minutes', '1: it did not end within 11 minutes']);
  assert.deepEqual((await running).failed, ['0', '1']);
});

test('a stop reaches the running entries, and no further entry starts', async () => {
  const stop = new AbortController();
  const running = run(makeEntries(100), () => ({
    signal: stop.signal,
    play: (_, signal) => once(signal, 'abort').then(() => false),
  }));
  await nextTurn();
  stop.abort();
  const { log, failed } = await running;
  assert.ok(log.length > 0 && log.length < 100);
  assert.deepEqual(failed, log);
});
