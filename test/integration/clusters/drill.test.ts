import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runProgram, startProgram } from '../../support/program/run-program.js';

/**
 * Writes an `etcd` with which a drill cannot end by itself: the real etcd runs in another working directory, so its
 * socket is not where the drill waits for it.
 * @returns the PATH that has it, and the file to which it writes its process id
 */
async function writeUnreachableEtcd(directory: string): Promise<{ PATH: string; pidFile: string }> {
  const programs = join(directory, 'programs');
  const pidFile = join(directory, 'pid');
  await mkdir(programs);
  const script = `#!/bin/sh\ncd ${programs}\necho $$ > ${pidFile}\nexec ${findEtcd('3.6')?.etcd} "$@"\n`;
  await writeFile(join(programs, 'etcd'), script, { mode: 0o755 });
  return { PATH: `${programs}:${process.env['PATH']}`, pidFile };
}

test('a drill proves that a backup brings the cluster back, and leaves nothing', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', auth: { rootPassword: 'secret' } });
  t.after(etcd.stop);
  const lease = (await etcd.etcdctl('lease', 'grant', '600')).split(' ')[1] ?? '';
  for (const [key, value] of [
    ['a', '1'],
    ['a', '2'],
    ['b', '1'],
    ['c', '1'],
  ] as const) {
    await etcd.etcdctl('put', `--lease=${lease}`, key, value);
  }
  await etcd.etcdctl('compact', '--physical', '4');
  await etcd.etcdctl('put', 'a', '3');
  await etcd.etcdctl('del', 'b');
  const directory = temporaryDirectory(t);
  const backup = join(directory, 'backup.db');
  await etcd.etcdctl('snapshot', 'save', backup);
  const [{ HashKV }] = JSON.parse(await etcd.etcdctl('endpoint', 'hashkv', '-w', 'json'));
  const room = join(directory, 'room');
  await mkdir(room);
  const env = {
    TMPDIR: room,
    PATH: `${dirname(findEtcd('3.6')?.etcd ?? '')}:${process.env['PATH']}`,
    // etcd would take it as a flag.
    ETCD_DISCOVERY_SRV: 'must.not.be.asked.invalid',
  };

  for (const flags of [[], ['--etcd']]) {
    const { code, stdout, stderr } = await runProgram(['snapshot', 'drill', backup, ...flags, '-w', 'json'], {
      env,
    });
    assert.equal(code, 0, stdout + stderr);
    const { good, server, file, restored } = JSON.parse(stdout);
    const expected = { revision: 7, keys: 2, hash: HashKV.hash };
    assert.deepEqual([good, file, restored], [true, expected, expected]);
    assert.match(server, flags.length === 0 ? /bundled/u : /^etcd 3\.6\./u);
    assert.deepEqual(await readdir(room), []);
  }

  const damaged = join(directory, 'damaged.db');
  const bytes = await readFile(backup);
  bytes.writeUInt8(bytes.readUInt8(bytes.length / 2 - 16) ^ 1, bytes.length / 2 - 16);
  await writeFile(damaged, bytes);
  const bad = await runProgram(['snapshot', 'drill', damaged], { env });
  assert.equal(bad.code, 1);
  assert.match(bad.stderr, /^etcdscope: this backup would not bring the cluster back: .*SHA-256/u);

  const untried = await runProgram(['snapshot', 'drill', backup, '--etcd'], {
    env: { ...env, PATH: directory },
  });
  assert.deepEqual([untried.code, /no etcd in PATH/u.test(untried.stderr)], [3, true]);

  const { PATH } = await writeUnreachableEtcd(directory);
  const stopped = startProgram(['snapshot', 'drill', backup, '--etcd'], { env: { ...env, PATH } });
  await eventually('the drill has begun', async () => (await readdir(room)).length > 0);
  stopped.signal('SIGINT');
  assert.equal((await stopped.finished).code, 130);
  await eventually('nothing is left', async () => (await readdir(room)).length === 0);
});

test('a killed drill leaves no process and no data, at any time', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  await etcd.etcdctl('put', 'a', '1');
  const directory = temporaryDirectory(t);
  const backup = join(directory, 'backup.db');
  await etcd.etcdctl('snapshot', 'save', backup);
  const room = join(directory, 'room');
  await mkdir(room);
  const { PATH, pidFile } = await writeUnreachableEtcd(directory);
  const env = { TMPDIR: room, PATH };
  const runsOn = async (pid: number) =>
    (await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '')).includes(room);

  const killed = startProgram(['snapshot', 'drill', backup, '--etcd'], { env });
  const pid = await eventually('etcd runs', async () => {
    const written = Number(await readFile(pidFile, 'utf8').catch(() => ''));
    return (await runsOn(written)) && written;
  });
  killed.signal('SIGKILL');
  await killed.finished;
  await eventually('etcd has ended', async () => !(await runsOn(pid)));
  await eventually('its data is removed', async () => (await readdir(room)).length === 0);

  const early = startProgram(['snapshot', 'drill', backup, '--etcd'], { env });
  // Before the restore, the drill removes another directory, on which a recursive listing would fail.
  await eventually('the restore has begun', async () =>
    (await readdir(room)).some((name) => existsSync(join(room, name, 'data'))),
  );
  early.signal('SIGKILL');
  await early.finished;
  await eventually('the data is removed', async () => (await readdir(room)).length === 0);
});

test('a drill on etcd 3.4, whose last change was compacted', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.4' });
  t.after(etcd.stop);
  await etcd.etcdctl('put', 'a', '1');
  await etcd.etcdctl('put', 'b', '1');
  await etcd.etcdctl('del', 'b');
  await etcd.etcdctl('compact', '--physical', '4');
  const backup = join(temporaryDirectory(t), 'backup.db');
  await etcd.etcdctl('snapshot', 'save', backup);
  const env = { PATH: `${dirname(findEtcd('3.4')?.etcd ?? '')}:${process.env['PATH']}` };
  for (const flags of [[], ['--etcd']]) {
    const { code, stdout, stderr } = await runProgram(['snapshot', 'drill', backup, ...flags], { env });
    assert.equal(code, 0, stdout + stderr);
    assert.match(stdout, /✔ revision 4\n {2}✔ keys 1\n/u);
  }
});
