import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { emptyFolder } from '../../support/empty-folder.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { runProgram } from '../../support/program/run-program.js';
import { openShell } from '../../support/program/shell.js';

/** Counts the established TCP connections to a local port (Linux: /proc/net/tcp, state 01). */
function connectionsTo(endpoint: string): number {
  const port = Number(new URL(endpoint).port).toString(16).toUpperCase().padStart(4, '0');
  return readFileSync('/proc/net/tcp', 'utf8')
    .split('\n')
    .filter((line) => new RegExp(`^ *\\d+: \\S+ \\S+:${port} 01 `, 'u').test(line)).length;
}

test('a password asked for at the start is typed blind, and then the keys are read; why nothing is read is said in full', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', auth: { rootPassword: 'hunter2' } });
  t.after(etcd.stop);
  await etcd.etcdctl('put', '/second/key', 'x');
  const connection = ['--endpoints', etcd.endpoints[0] ?? ''];
  const named = await openShell(t, [...connection, '--user', 'root']);
  await named.see('Password of root:');
  named.type('hunter2\r');
  await named.see('/second/');
  named.type('4');
  await named.see('1 of 1 member responding');
  assert.doesNotMatch(named.written(), /hunter2/u);
  named.type('q');
  assert.equal(await named.backInShell(), 0);

  const nameless = await openShell(t, connection, { columns: 80, rows: 24 });
  await nameless.see('User:');
  nameless.type('\x1b');
  await nameless.see('Type :login');
  await nameless.see(/✖ not read:[\s\S]*--user[\s\S]*--password[\s\S]*⏎ tries again/u);
  nameless.type(':login\r');
  await nameless.see('User:');
  nameless.type('root\rhunter3\r');
  await nameless.see('The user or the password is wrong');
  nameless.type('hunter2\r');
  await nameless.see('/second/');
  assert.doesNotMatch(nameless.written(), /hunter/u);

  // The server would accept the exported login, so the dialog proves that it was not sent.
  const exported = await openShell(t, connection, { env: { ETCDCTL_USER: 'root:hunter2' } });
  await exported.see('/second/');
  exported.type(`:ctx ${etcd.endpoints[0]}\r`);
  await exported.see('User:');
  exported.type('root\rhunter2\r');
  await exported.see(/Switched to \S+ as root/u);

  const mistyped = await openShell(t, connection, { env: { ETCDCTL_USER: 'rot:hunter2' } });
  await mistyped.see('Password of rot:');
  mistyped.type('\t');
  await mistyped.see('User:');
  mistyped.type('root\rhunter2\r');
  await mistyped.see('/second/');
  nameless.type('q');
  assert.equal(await nameless.backInShell(), 0);
});

test('from one etcd to another and back: password typed blind, nothing of the first left open', async (t) => {
  if (!(haveEtcd(t, '3.4') && haveEtcd(t, '3.6'))) {
    return;
  }
  const home = await emptyFolder(t);
  const [first, second] = await Promise.all([
    startEtcd({ version: '3.6' }),
    startEtcd({ version: '3.4', auth: { rootPassword: 'hunter2' } }),
  ]);
  t.after(first.stop);
  t.after(second.stop);
  const [firstUrl = '', secondUrl = ''] = [first.endpoints[0], second.endpoints[0]];
  await first.etcdctl('put', '/first/key', 'x');
  await second.etcdctl('put', '/second/key', 'x');
  const env = { XDG_CONFIG_HOME: home };
  const save = (...args: readonly string[]) => runProgram(['context', 'save', ...args], { env });
  assert.equal((await save('locked', '--endpoints', secondUrl, '--user', 'root')).code, 0);
  assert.equal((await save('nobody', '--endpoints', 'http://127.0.0.1:1')).code, 0);

  // etcd has a connection to itself, for its gateway.
  const own = connectionsTo(firstUrl);
  const shell = await openShell(t, ['--endpoints', firstUrl, '--write'], { env });
  await shell.see('● healthy');
  await shell.see('/first/');
  assert.ok(connectionsTo(firstUrl) > own);

  shell.type(':ctx nobody\r');
  await shell.see(/127\.0\.0\.1:1 refuses connections/u);
  await shell.see('The current session continues.');
  await first.etcdctl('put', '/meanwhile', 'x');
  shell.type('\x1b');
  await shell.see(/locked +saved/u);
  shell.type('\x1b');
  await shell.unsee('Clusters');
  shell.type('3');
  await shell.see(/\+ \/meanwhile/u);
  shell.type('1');
  await shell.see('╭ Keys');

  shell.type(':ctx locked\r');
  await shell.see('Password of root:');
  shell.type('wrong\r');
  await shell.see('The user or the password is wrong');
  await shell.see('Password of root:');
  shell.type('hunter2');
  await shell.see('Password of root: •••••••');
  shell.type('\r');
  await shell.see(/ locked {2}● healthy/u);
  await shell.see('/second/');
  assert.doesNotMatch(shell.screen(), /\/first\//u);
  assert.match(shell.screen(), /RW/u);
  assert.doesNotMatch(shell.written(), /hunter2/u);
  await eventually('the first connection is closed', () => connectionsTo(firstUrl) <= own || undefined);

  shell.type('6jj\r');
  await shell.see(/Type locked to confirm:/u);
  shell.type('\x1b');
  await shell.unsee('Type locked');

  shell.type(':ctx\r');
  await shell.see(/● locked/u);
  shell.type('\x1b[A\x1b[A\x1b[A\r');
  await shell.see(new URL(firstUrl).host);
  await shell.unsee('context');
  shell.type('1');
  await shell.see('/first/');
  await shell.see('● healthy');
  shell.type('q');
  assert.equal(await shell.backInShell(), 0);
});
