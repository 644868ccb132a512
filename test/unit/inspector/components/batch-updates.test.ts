import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { initialApp } from '../../../../source/inspector/app/reduce.js';
import { batchUpdates } from '../../../../source/inspector/components/use-app-state.js';

test('a component hears once of events that come together, and not after it has left', async (t) => {
  const listener = t.mock.fn();
  let notify = (): void => assert.fail('nothing has subscribed');
  const leave = batchUpdates({
    getState: () => initialApp,
    subscribe(each) {
      notify = each;
      return () => undefined;
    },
  }).subscribe(listener);
  for (const calls of [1, 2]) {
    notify();
    notify();
    await nextTurn();
    assert.equal(listener.mock.callCount(), calls);
  }
  notify();
  leave();
  await nextTurn();
  assert.equal(listener.mock.callCount(), 2);
});
