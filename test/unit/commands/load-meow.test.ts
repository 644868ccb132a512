import assert from 'node:assert/strict';
import { test } from 'node:test';

test('the import of meow does not collate, and texts sort by locale again after it', async (t) => {
  const collate = t.mock.method(String.prototype, 'localeCompare');
  await import('../../../source/commands/meow/load.js');
  assert.deepEqual(
    collate.mock.calls.filter(({ this: text }) => String(text).includes('GPL')),
    [],
  );
  assert.ok('a'.localeCompare('B') < 0);
});
