import assert from 'node:assert/strict';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { test } from 'node:test';
import { startRun } from '../../../../source/base/current-run.js';
import { userHome } from '../../../../source/base/files/user-home.js';

test('an unknown user, as in containers, has the root directory as home', (t) => {
  const { mock } = t.mock.method(os, 'homedir', () => {
    throw new Error('A system error occurred: uv_os_homedir returned ENOENT (no such file or directory)');
  });
  syncBuiltinESMExports();
  assert.equal(startRun({ environment: {} }, userHome), '/');
  mock.restore();
  syncBuiltinESMExports();
  assert.equal(userHome(), os.homedir());
});
