import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { emptyFolder } from '../../support/empty-folder.js';

test("a test's folder outlasts the hooks that stop its servers, and is then removed", async (t) => {
  let folder = '';
  let existedAtStop = false;
  await t.test('a test with a server', async (inner) => {
    folder = await emptyFolder(inner);
    inner.after(() => {
      existedAtStop = existsSync(folder);
    });
  });
  assert.deepEqual([existedAtStop, existsSync(folder)], [true, false]);
});
