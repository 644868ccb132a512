import assert from 'node:assert/strict';
import { test } from 'node:test';
import { captureState, kubernetesKeys, pressKeys } from '../app/sessions.js';

test('B shows what changes most from the pod tail, above the list that its rows filter', async () => {
  const inTail = await captureState(kubernetesKeys, {}, ':tail\r');
  assert.equal(inTail.ui.focus, 'tail');
  const { watch, ui } = pressKeys(inTail, 'B').state;
  assert.deepEqual([watch.dialog?.kind, ui.focus], ['top', 'watch']);
});
