import assert from 'node:assert/strict';
import { test } from 'node:test';
import { captureState, kubernetesKeys, pressKeys } from '../app/sessions.js';

test('B shows what changes most from the pod tail, above the list that its rows filter', async () => {
  const inTail = await captureState(kubernetesKeys, {}, ':tail\r');
  assert.ok(inTail.watch.tail.isShown);
  const { dialog, tail } = pressKeys(inTail, 'B').state.watch;
  assert.deepEqual([dialog?.kind, tail.isShown], ['top', false]);
});
