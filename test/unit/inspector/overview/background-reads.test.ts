import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { getBackgroundReads } from '../../../../source/inspector/effects/background-reads.js';
import type { Services } from '../../../../source/inspector/effects/services.js';

test('background reads wait for the first request of the past, and for no later one', async (t) => {
  const timers: (() => void)[] = [];
  const send = t.mock.fn(async () => ({}));
  const reads = getBackgroundReads({
    client: { kv: { range: send, txn: send } },
    signal: t.signal,
    after: (_: number, run: () => void) => timers.push(run),
  } as unknown as Services);
  await reads.range({});
  reads.yieldOnce();
  const waiting = Promise.all([reads.range({}), reads.txn({})]);
  await setImmediate();
  assert.equal(send.mock.callCount(), 1);
  timers.pop()?.();
  await waiting;
  reads.yieldOnce();
  await reads.range({});
  assert.deepEqual([send.mock.callCount(), timers], [4, []]);
});
