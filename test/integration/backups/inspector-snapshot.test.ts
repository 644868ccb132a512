import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdir, readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { PutRequest, RequestOp } from '../../../proto/generated/etcdserverpb.js';
import { emptyFolder } from '../../support/empty-folder.js';
import { connect } from '../../support/etcd/connect.js';
import { findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { openTerminal } from '../../support/program/terminal.js';

async function openInspector(t: TestContext, members: number, ...flags: readonly string[]) {
  const etcd = await startEtcd({ version: '3.6', members });
  t.after(() => etcd.stop());
  await etcd.etcdctl('put', '/a/x', '1');
  await etcd.etcdctl('put', '/a/y', '2');
  const backups = join(etcd.directory, 'backups');
  await mkdir(backups);
  const env = { HOME: etcd.directory, XDG_STATE_HOME: etcd.directory, ETCDSCOPE_FIRST_PANE: 'overview' };
  const terminal = openTerminal([`--endpoints=${etcd.endpoints[0]}`, ...flags], {
    columns: 120,
    rows: 36,
    env,
  });
  t.after(() => terminal.kill('SIGKILL'));
  await terminal.see('○ no backup known');
  return { etcd, terminal, backups };
}

function countKeys(file: string): number {
  const etcdutl = join(findEtcd('3.6')?.etcdctl ?? '', '../etcdutl');
  return JSON.parse(execFileSync(etcdutl, ['snapshot', 'status', file, '-w', 'json'], { encoding: 'utf8' }))
    .totalKey;
}

test('a read-only inspector saves a snapshot from the Backups row, and never replaces a file', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { etcd, terminal, backups } = await openInspector(t, 1);
  await terminal.see(/m1 started.*\/a\/y .*free pages/su);
  for (const [key, row] of [
    ['\x1b[C', /❯.* m1 started/u],
    ['\x1b[C', /❯.* \/a\/y /u],
    ['\x1b[C', /^│❯[●▲] /mu],
    ['\x1b[C', '❯■·'],
    ['j', '❯■ in use'],
    ['j', '❯■ free'],
    ['j', '❯○ no backup'],
  ] as const) {
    terminal.type(key);
    await terminal.see(row);
  }
  terminal.type('\r');
  await terminal.see(/Snapshot: \S+\.db▏/u);
  terminal.type('\x15');
  await terminal.see('Snapshot: ▏');
  terminal.type('~/backups/one.db\r');
  await terminal.see('ctrl+o details');
  terminal.type('\x0f');
  await terminal.see('✔ space for a file');
  terminal.type('\x0f');
  await terminal.see('⏎ start');
  terminal.type('\r');
  await terminal.see('Save a snapshot ─ done');
  terminal.type('\r');
  await terminal.see('● the last backup is');
  const file = join(backups, 'one.db');
  assert.equal(countKeys(file), 2);
  assert.equal((await stat(file)).mode & 0o777, 0o600);

  const before = await readFile(file);
  terminal.type(':backup ~/backups/one.db\r');
  await terminal.see(/name a new file|exists already/u);
  assert.deepEqual(await readFile(file), before);
  assert.deepEqual(await readdir(backups), ['one.db']);

  // Another user knows the snapshot only from the flag.
  for (const named of [backups, file]) {
    const home = await emptyFolder(t);
    const env = { HOME: home, XDG_STATE_HOME: home, ETCDSCOPE_FIRST_PANE: 'overview' };
    const other = openTerminal([`--endpoints=${etcd.endpoints[0]}`, `--backups=${named}`], { env });
    t.after(() => other.kill('SIGKILL'));
    await other.see('● the last backup is');
    other.type('q');
    await other.exited;
  }
});

test('a snapshot is saved without a quorum, with a warning', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { etcd, terminal, backups } = await openInspector(t, 2);
  await etcd.kill(1);
  terminal.type(':snapshot ~/backups/last.db\r');
  await terminal.see('▲ no healthy majority responds');
  terminal.type('\r');
  await terminal.see('Save a snapshot ─ done');
  assert.equal(countKeys(join(backups, 'last.db')), 2);
});

test('u in the result of a deletion restores the keys', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { etcd, terminal } = await openInspector(t, 1, '--write');
  const confirm = async (): Promise<string> => {
    const [, name] = /Type (\S+) to confirm/u.exec(await terminal.see(' to confirm')) ?? [];
    terminal.type(`${name}\r`);
    return terminal.see('─ done');
  };
  terminal.type(':delete-prefix /a/\r');
  const result = await confirm();
  assert.match(result, /Undo +Press u/u);
  assert.doesNotMatch(result, /etcdscope undo|"action"/u);
  assert.equal(await etcd.etcdctl('get', '/a/', '--prefix'), '');
  terminal.type('u');
  await terminal.see('Undo: Delete 2 keys');
  await confirm();
  assert.equal(await etcd.etcdctl('get', '/a/', '--prefix', '--print-value-only'), '1\n2\n');
});

test('a large deletion asks for a snapshot with the full count, and then deletes every key', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { etcd, terminal } = await openInspector(t, 1, '--write');
  // Enter starts a plan only if its end is on the screen.
  terminal.resize(120, 60);
  const { kv } = connect(t, { endpoints: etcd.endpoints });
  for (let first = 0; first < 6_000; first += 100) {
    const keys = Array.from({ length: 100 }, (_, index) => Buffer.from(`/a/${first + index}`));
    await kv.txn({
      success: keys.map((key) => RequestOp.create({ requestPut: PutRequest.create({ key }) })),
    });
  }
  terminal.type(':delete-prefix /a/\r');
  await terminal.see('There are 6,002 keys');
  terminal.type('\x15none\r');
  const [, name] = /Type (\S+) to confirm/u.exec(await terminal.see(' to confirm')) ?? [];
  terminal.type(`${name}\r`);
  await terminal.see('─ done');
  assert.equal(await etcd.etcdctl('get', '/a/', '--prefix'), '');
});
