import assert from 'node:assert/strict';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { socketVariable } from '../../../source/local/file-server.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { fileOf, sampleDatabase, withHash } from '../../support/etcd/snapshots.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runProgram } from '../../support/program/run-program.js';
import { openTerminal, type Terminal } from '../../support/program/terminal.js';

const pod = Buffer.from(JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' } }));
const snapshotOf = async (t: TestContext) => fileOf(t, withHash(await sampleDatabase('3.6.0', pod)));

/** Opens a snapshot. The program may write temporary files only to `TMPDIR`. */
async function openSnapshot(t: TestContext, TMPDIR: string): Promise<Terminal> {
  const terminal = openTerminal(['open', await snapshotOf(t)], { env: { TMPDIR } });
  t.after(() => terminal.kill('SIGKILL'));
  return terminal;
}

test('open shows a snapshot as a file that cannot be changed, and leaves nothing behind', async (t) => {
  const TMPDIR = temporaryDirectory(t);
  const terminal = await openSnapshot(t, TMPDIR);
  await terminal.see(/snapshot\.db +■ FILE: rev 701/u);
  await terminal.see(/[▸▾] \/registry\//u);
  terminal.type('3');
  await terminal.see('Watch ─ everything ─ its last changes');
  terminal.type('6');
  await terminal.see('A file cannot be changed, so it has no actions.');
  terminal.type('5');
  await terminal.see('A file has no members to judge.');
  terminal.type(':pods\r');
  await terminal.see('Objects ─ pods in all namespaces ─ a file');
  terminal.type('q');
  assert.equal(await terminal.exited, 0);
  assert.deepEqual(await readdir(TMPDIR), []);
});

test('the newest keys of a large file of etcd can be browsed before the file is read', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  for (let count = 0; count < 55; count += 1) {
    await etcd.etcdctlWithInput('x'.repeat(1e6), 'put', `/archive/${count}`);
  }
  await etcd.etcdctl('put', '/shop/closed', 'permanently');
  await etcd.etcdctl('put', '/shop/open', 'until six');
  await etcd.etcdctl('del', '/shop/closed');
  const directory = temporaryDirectory(t);
  const [snapshot, gate, waiter] = [
    join(directory, 'a.db'),
    join(directory, 'go'),
    join(directory, 'wait.cjs'),
  ];
  await etcd.etcdctl('snapshot', 'save', snapshot);
  // The file's server does not begin until the gate exists.
  await writeFile(
    waiter,
    `while (process.env.${socketVariable} && !require('node:fs').existsSync(${JSON.stringify(gate)}))
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);`,
  );
  const terminal = openTerminal(['open', snapshot], { env: { NODE_OPTIONS: `--require ${waiter}` } });
  t.after(() => terminal.kill('SIGTERM'));
  await terminal.see(/only the newest so far[\s\S]*▸ \/shop\//u);
  terminal.type('j');
  await terminal.see('❯▸ /shop/');
  terminal.type('l');
  assert.doesNotMatch(await terminal.see(/open +rev 58/u), /closed/u);
  terminal.type('j');
  await terminal.see(/❯ +open/u);

  await writeFile(gate, '');
  await terminal.see(/\/archive\/ +55/u);
  assert.doesNotMatch(await terminal.see('until six'), /newest so far/u);
  await terminal.see(/❯ +open/u);
});

test('a file that is no database is refused before the screen opens', async (t) => {
  const terminal = openTerminal(['open', await fileOf(t, Buffer.from('notes'))], { columns: 300 });
  t.after(() => terminal.kill('SIGKILL'));
  assert.equal(await terminal.exited, 1);
  await terminal.see('this is not an etcd database');
  assert.doesNotMatch(terminal.written(), /FILE/u);
});

test('a failure after the screen has opened gives the terminal back, and is one sentence', async (t) => {
  const TMPDIR = temporaryDirectory(t);
  const cut = join(temporaryDirectory(t), 'cut.db.gz');
  // The end is missing, which shows only when all that is there was unpacked.
  await writeFile(cut, gzipSync(Buffer.alloc(50e6)).subarray(0, -100));
  const terminal = openTerminal(['open', cut], { columns: 300, env: { TMPDIR } });
  t.after(() => terminal.kill('SIGKILL'));
  assert.equal(await terminal.exited, 1);
  await terminal.see(/^etcdscope: .*cut\.db\.gz is damaged and cannot be unpacked/mu);
  assert.equal(terminal.emulator.buffer.active.type, 'normal');
  assert.deepEqual(await readdir(TMPDIR), []);
});

test('a file is still a file after a visit to a cluster', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(() => etcd.stop());
  const env = { XDG_CONFIG_HOME: temporaryDirectory(t), ETCDSCOPE_ROOT: temporaryDirectory(t) };
  await runProgram(['context', 'save', 'now', '--endpoints', etcd.endpoints[0] ?? ''], { env });
  const terminal = openTerminal(['--file', await snapshotOf(t), '--write'], { env });
  t.after(() => terminal.kill('SIGKILL'));
  await terminal.see(/[▸▾] \/registry\//u);
  terminal.type(':ctx now\r');
  await terminal.see(/now +● healthy.* RW/u);
  terminal.type(':ctx snapshot.db\r');
  await terminal.see(/snapshot\.db +■ FILE: rev 701.* RO/u);
  await terminal.see(/[▸▾] \/registry\//u);
  terminal.type('q');
  assert.equal(await terminal.exited, 0);
});

test('the server of a file ends with the program, however that ends', async (t) => {
  const TMPDIR = temporaryDirectory(t);
  const terminal = await openSnapshot(t, TMPDIR);
  await terminal.see(/[▸▾] \/registry\//u);
  assert.equal((await readdir(TMPDIR)).length, 1);
  terminal.kill('SIGKILL');
  await terminal.exited;
  await eventually('the directory of the socket is gone', async () => (await readdir(TMPDIR)).length === 0);
});

test('commands that read take --file in place of a cluster', async (t) => {
  const file = await snapshotOf(t);
  const read = async (...args: string[]) => {
    const { code, stdout, stderr } = await runProgram(args);
    assert.equal(code, 0, stderr);
    return stdout;
  };
  const tree = JSON.parse(await read('tree', '/registry/', '--file', file, '-w', 'json'));
  assert.equal(tree.entries[0].keys, 500);
  const key = '/registry/pods/default/web-97';
  const value = JSON.parse(await read('get', key, '--file', file, '-w', 'json', '--show-secrets'));
  assert.equal(value.kvs[0].modRevision, 599);
  assert.match(await read('history', key, '--file', file), /^ +599 [\s\S]*^ +99 /mu);
});

test('of several dead members, the one with the newest data is named', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', members: 3 });
  t.after(() => etcd.stop());
  await etcd.etcdctl('put', 'a', '1');
  // etcd writes a member's name to its database with the next batch. A defragmentation commits that batch.
  await etcd.etcdctl('defrag', '--cluster');
  await etcd.kill(1);
  // The others may have to elect a leader first.
  await eventually('the others accept a change', () =>
    etcd.etcdctl('put', 'a', '2').then(
      () => true,
      () => false,
    ),
  );
  await etcd.kill();
  const directories = ['m1', 'm2', 'm3'].map((name) => join(etcd.directory, name));
  const { code, stdout, stderr } = await runProgram(['open', ...directories, '-w', 'json']);
  assert.equal(code, 0, stderr);
  const members: { name: string; newest: boolean; lastIndex: number }[] = JSON.parse(stdout);
  assert.equal(members[0]?.newest, true);
  assert.deepEqual([members[2]?.name, members[2]?.newest], ['m2', false]);
  const table = await runProgram(['open', ...directories]);
  assert.match(table.stdout, /m2 +m2 .* behind$/mu);
});

test('without a terminal, open says what a file holds', async (t) => {
  const file = await snapshotOf(t);
  const { code, stdout, stderr } = await runProgram(['open', file]);
  assert.equal(code, 0, stderr);
  assert.match(stdout, /^snapshot\.db: revision 701, written \d{4}-.*\nhistory from revision 1 on\n$/u);
  const json = JSON.parse((await runProgram(['open', file, '-w', 'json'])).stdout);
  assert.deepEqual([json.revision, json.firstRevision, json.replayedEntries], [701, 1, 0]);
});

test('a compressed backup is unpacked for the time of the command', async (t) => {
  const TMPDIR = temporaryDirectory(t);
  const packed = join(temporaryDirectory(t), 'backup.db.gz');
  await writeFile(packed, gzipSync(withHash(await sampleDatabase())));
  const args = ['get', '/registry/pods/default/web-1', '--file', packed, '-w', 'json'];
  const { code, stdout, stderr } = await runProgram(args, { env: { TMPDIR } });
  assert.equal(code, 0, stderr);
  assert.equal(JSON.parse(stdout).kvs[0].modRevision, 503);
  assert.deepEqual(await readdir(TMPDIR), []);
});

test('a temporary directory that no socket fits into is named', async (t) => {
  const TMPDIR = join(temporaryDirectory(t), 'x'.repeat(100));
  await mkdir(TMPDIR);
  const { code, stderr } = await runProgram(['tree', '--file', await snapshotOf(t)], { env: { TMPDIR } });
  assert.equal(code, 1);
  assert.match(stderr, /is too long for a socket: set TMPDIR/u);
  assert.deepEqual(await readdir(TMPDIR), []);
});

test('a file that cannot be read is refused with one sentence', async (t) => {
  const directory = temporaryDirectory(t);
  const named = async (name: string, content: Uint8Array): Promise<string> => {
    await writeFile(join(directory, name), content);
    return join(directory, name);
  };
  const refuse = async (file: string, sentence: RegExp, ...others: string[]) => {
    const { code, stdout, stderr } = await runProgram(['tree', '--file', file, ...others]);
    assert.notEqual(code, 0);
    assert.equal(stdout, '');
    assert.match(stderr, sentence);
    assert.equal(stderr.trim().split('\n').length, 1);
  };
  const database = await sampleDatabase();
  await refuse(join(directory, 'none.db'), /none\.db cannot be read: there is no such file/u);
  const packed = gzipSync(database);
  await refuse(
    await named('cut.db.gz', packed.subarray(0, 5_000)),
    /cut\.db\.gz is damaged and cannot be unpacked/u,
  );
  const xz = Buffer.from([0xfd, 0x37, 0x7a, 0x58, 0x5a, 0x00, 0x00, 0x04]);
  await refuse(await named('b.db.xz', xz), /compressed with xz: unpack it first with unxz -k/u);
  await refuse(await named('notes.txt', Buffer.from('notes')), /notes\.txt: .*this is not an etcd database/u);
  await refuse(await named('stub.db', database.subarray(0, 8_192)), /stub\.db: .*the file is incomplete/u);
  const cut = await runProgram(['tree', '--file', await named('cut.db', database.subarray(0, 40_960))]);
  assert.match(cut.stderr, /cut\.db is damaged, and was salvaged: 0 keys proven/u);
  const whole = await named('whole.db', database);
  await refuse(whole, /use only one of --file and --endpoints/u, '--endpoints', 'http://127.0.0.1:1');
});
