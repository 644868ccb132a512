import assert from 'node:assert/strict';
import { test } from 'node:test';
import { recallPut } from '../../../../source/actions/keys/recall-put.js';
import { explainNeedless } from '../../../../source/actions/keys/undo-plan.js';

test('a needless undo names the revision of the write, and the revision before it only as such', () => {
  const request = { ...recallPut('/a'), revision: 46 };
  assert.match(explainNeedless(request, { writes: [[47, 47]], isComplete: true }), /^the put at rev 47 /u);
  assert.match(explainNeedless(request, { writes: [], isComplete: false }), /^the put after rev 46 /u);
});
