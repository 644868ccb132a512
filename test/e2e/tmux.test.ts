import { spawnSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { skip } from '../support/etcd/etcd-binaries.js';
import { eventually } from '../support/eventually.js';
import { bundle } from '../support/program/bundle.js';
import { openCommand, plainEnvironment } from '../support/program/terminal.js';

test('in tmux with its default settings, copying reaches the clipboard, and escape is not lost', async (t) => {
  if (spawnSync('tmux', ['-V']).error !== undefined) {
    skip(t, 'tmux is not installed');
    return;
  }
  const directory = await mkdtemp(path.join(tmpdir(), 'etcdscope-tmux-'));
  const env = {
    TMUX_TMPDIR: directory,
    TMPDIR: directory,
    XDG_STATE_HOME: directory,
    XDG_CONFIG_HOME: directory,
  };
  const withoutSettings = ['-f', '/dev/null'];
  const program = [process.execPath, bundle, 'local', '--demo'];
  const terminal = openCommand('tmux', [...withoutSettings, 'new-session', ...program], { env });
  t.after(async () => {
    spawnSync('tmux', ['kill-server'], { env: { ...plainEnvironment(), ...env } });
    await terminal.exited;
    await rm(directory, { recursive: true, force: true, maxRetries: 10 });
  });
  await terminal.see('❯▸ /config/');
  terminal.type('c');
  const sequence = `;${Buffer.from('/config/').toString('base64')}`;
  await eventually('the terminal is given the key', () => terminal.written().includes(sequence));
  terminal.type('/');
  await terminal.see('typing in the text field');
  // After an escape, tmux waits half a second for more characters, and sends both at once.
  terminal.type('\x1b');
  terminal.type('4');
  await terminal.see('╭ Members');
  await terminal.unsee('typing in the text field');
});
