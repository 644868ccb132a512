import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../support/node-core/temporary-backend.js';
import { bundle } from '../support/program/bundle.js';
import { openCommand, openTerminal } from '../support/program/terminal.js';

const anyPort = [
  '--listen-client-urls=http://127.0.0.1:0',
  '--advertise-client-urls=http://127.0.0.1:2379',
  '--listen-peer-urls=http://127.0.0.1:0',
];
const ready = 'ready to serve client requests';

test('next to earlier data, an operator is asked before a new member is set up', async (t) => {
  const directory = join(temporaryDirectory(t), 'default.etcd');
  const earlier = `${directory}.before`;
  await mkdir(join(earlier, 'member', 'snap'), { recursive: true });
  const start = () => {
    const terminal = openTerminal(['node', `--data-dir=${directory}`, ...anyPort], { columns: 200 });
    t.after(() => terminal.kill());
    return terminal;
  };
  const declined = start();
  const screen = await declined.see('Continue? Type yes or no:');
  assert.ok(screen.includes(`sets up a new member without any keys, in ${directory}.`), screen);
  assert.ok(screen.includes(`${earlier}: last written`), screen);
  assert.equal(existsSync(directory), false);
  declined.type('no\r');
  await declined.see('not confirmed; nothing was initialized');
  assert.equal(await declined.exited, 1);
  assert.equal(existsSync(directory), false);

  const accepted = start();
  await accepted.see('Continue? Type yes or no:');
  accepted.type('yes\r');
  await accepted.see(ready);
  accepted.kill('SIGTERM');
  assert.equal(await accepted.exited, 0);

  // The data is there now, so there is nothing to ask.
  const again = start();
  await again.see(ready);
  assert.doesNotMatch(again.written(), /Continue\?/u);
});

test('a job in the background is not asked, and neither is a member without earlier data', async (t) => {
  const parent = temporaryDirectory(t);
  await mkdir(join(parent, 'm1.before', 'member', 'snap'), { recursive: true });
  await mkdir(join(parent, 'm20', 'member', 'snap'), { recursive: true });
  const other = openTerminal(['node', `--data-dir=${join(parent, 'm2')}`, ...anyPort], { columns: 200 });
  t.after(() => other.kill());
  await other.see(ready);
  assert.doesNotMatch(other.written(), /Continue\?/u);

  const words = [process.execPath, bundle, 'node', `--data-dir=${join(parent, 'm1')}`, ...anyPort];
  const shell = openCommand('bash', ['-ic', `${words.map((word) => `'${word}'`).join(' ')} & wait`], {
    columns: 200,
  });
  t.after(() => shell.kill());
  await shell.see(ready);
  assert.doesNotMatch(shell.written(), /Continue\?/u);
  assert.match(shell.written(), /there is earlier data next to it/u);
});
