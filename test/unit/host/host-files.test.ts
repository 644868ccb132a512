import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { fileBytesMax, machineHostFiles } from '../../../source/host/host-files.js';
import { createHostTree } from '../../support/hosts/host-tree.js';

test('a file of any size up to the limit is read whole', async (t) => {
  const tree = await createHostTree();
  t.after(tree.remove);
  for (const size of [0, 4_096, 4_097, fileBytesMax]) {
    const text = 'abc'.repeat(size).slice(0, size);
    await tree.write({ '/file': text });
    assert.equal(String(await machineHostFiles(tree.root).read('/file')), text, `${size} bytes`);
  }
});

test('a long file in /proc is read whole, although its size is 0', async (t) => {
  const value = 'abc'.repeat(10_000);
  const child = spawn('/bin/cat', { env: { LONG: value } });
  t.after(() => child.kill());
  child.stdin.write('runs');
  await once(child.stdout, 'data');
  const variables = String(await machineHostFiles('/').read(`/proc/${child.pid}/environ`)).split('\0');
  assert.ok(variables.includes(`LONG=${value}`));
});
