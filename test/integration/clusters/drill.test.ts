import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, readlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { type EtcdVersion, findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { fileOf, sampleDatabase, withHash } from '../../support/etcd/snapshots.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runProgram, startProgram } from '../../support/program/run-program.js';

/**
 * Writes an `etcd` with which a drill cannot end by itself: the real etcd runs in another working directory, so its
 * socket is not where the drill waits for it.
 * @returns the PATH that has it, and the file to which it writes its process id
 */
async function writeUnreachableEtcd(
  directory: string,
  version: EtcdVersion = '3.6',
): Promise<{ PATH: string; pidFile: string }> {
  const programs = join(directory, 'programs');
  const pidFile = join(directory, 'pid');
  await mkdir(programs);
  const script = `#!/bin/sh\ncd ${programs}\necho $$ > ${pidFile}\nexec ${findEtcd(version)?.etcd} "$@"\n`;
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

for (const version of ['3.4', '3.5', '3.6', '3.7'] as const) {
  test(`the etcd ${version} of a drill opens no TCP port, at which other users could read the backup`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const directory = temporaryDirectory(t);
    const backup = await fileOf(t, withHash(await sampleDatabase()));
    const { PATH, pidFile } = await writeUnreachableEtcd(directory, version);
    const drill = startProgram(['snapshot', 'drill', backup, '--etcd'], { env: { PATH } });
    // etcd opens its peer port first.
    await eventually('etcd listens', () => existsSync(join(directory, 'programs/drill:1')));
    const pid = Number(await readFile(pidFile, 'utf8'));
    const names = await readdir(`/proc/${pid}/fd`);
    const files = await Promise.all(names.map((name) => readlink(`/proc/${pid}/fd/${name}`).catch(() => '')));
    const tables = await Promise.all(
      ['tcp', 'tcp6'].map((name) => readFile(`/proc/net/${name}`, 'utf8').catch(() => '')),
    );
    drill.signal('SIGINT');
    await drill.finished;
    const sockets = tables.flatMap((table) => table.split('\n')).map((line) => line.trim().split(/ +/u)[9]);
    assert.deepEqual(
      sockets.filter((inode) => files.includes(`socket:[${inode}]`)),
      [],
    );
  });
}

test('a drill fails if its keys do not decrypt the backup, but not if it has no keys', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  await etcd.etcdctl('put', '/registry/namespaces/a', '{"kind":"Namespace","apiVersion":"v1"}');
  await etcd.etcdctl('put', '/registry/secrets/a/db', `k8s:enc:aescbc:v1:old:${'x'.repeat(64)}`);
  const directory = temporaryDirectory(t);
  const [backup, keys] = [join(directory, 'backup.db'), join(directory, 'keys.json')];
  await etcd.etcdctl('snapshot', 'save', backup);
  const drill = async (...flags: readonly string[]) =>
    (await runProgram(['snapshot', 'drill', backup, ...flags], { env: { ETCDSCOPE_ROOT: directory } })).code;
  assert.equal(await drill(), 0);
  assert.equal(await drill(`--encryption-provider-config=${keys}`), 3, 'the file is missing');
  const aescbc = { keys: [{ name: 'new', secret: Buffer.alloc(32).toString('base64') }] };
  const resources = [{ resources: ['secrets'], providers: [{ aescbc }] }];
  const type = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration' };
  await writeFile(keys, JSON.stringify({ ...type, resources }));
  assert.equal(await drill(`--encryption-provider-config=${keys}`), 2);
});
