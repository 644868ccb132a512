/** Types what `recover` prints after etcd-manager has started an empty cluster. etcd-manager itself does not run. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { gunzipSync, gzipSync } from 'node:zlib';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { tree } from '../../support/hosts/searching.js';
import { kopsFiles } from '../../support/hosts/uploading-hosts.js';
import { bundle } from '../../support/program/bundle.js';
import { runProgram } from '../../support/program/run-program.js';
import { test } from '../../support/untimed-test.js';

const store = '/srv/store/backups/etcd/main';
const trash = '/mnt/master-vol-1/data-trashcan';

/** As in cmd/etcd-manager-ctl: a directory with a meta file is a backup, and `restore-backup` queues any name. */
const programs = `etcdscope() { "$NODE" "$BUNDLE" "$@"; }
pkill() { :; }
etcd-manager-ctl() { echo "Backup Store: \${1#*=}"; case $2 in
  list-backups) ls "\${1#*file://}"/*/_etcd_backup.meta | awk -F/ '{print $(NF-1)}';;
  restore-backup) echo "$3" >> queue;;
  delete-command) touch queue; sed -i "/^$3$/d" queue;;
esac; }`;

test('kops: the printed steps queue one restore, of a backup with the last key of the earlier cluster', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  // An address for documentation: nobody is asked there, because a single member has no peers.
  const etcd = await startEtcd({ version: '3.4', advertisePeer: async () => 'http://192.0.2.10:2380' });
  t.after(etcd.stop);
  const host = await tree(t, {
    ...kopsFiles(etcd.endpoints.join(), 'file:///srv/store', {}),
    '/root/.profile': '',
  });
  const { root } = host;
  const env = { HOME: root, XDG_STATE_HOME: root, XDG_CONFIG_HOME: root, ETCDSCOPE_ROOT: root };
  const ask = async (command: string) =>
    JSON.parse((await runProgram([command, '-w', 'json'], { env })).stdout);
  const backUp = async (name: string) => {
    await etcd.etcdctl('snapshot', 'save', `${root}/s.db`);
    await host.write({ [`${store}/${name}/_etcd_backup.meta`]: '{"etcdVersion":"3.4.13"}' });
    await writeFile(`${root}${store}/${name}/etcd.backup.gz`, gzipSync(await readFile(`${root}/s.db`)));
  };
  await etcd.etcdctl('put', 'early', '1');
  await ask('triage');
  await backUp('2020-01-01T08:00:00Z-000001');
  await etcd.etcdctl('put', 'late', 'in no backup');
  await etcd.terminate();
  await mkdir(root + trash, { recursive: true });
  await rename(`${etcd.directory}/m1`, `${root}${trash}/it's old`);
  await etcd.restart(['--initial-cluster-token=new']);
  await backUp('2020-01-01T09:00:00Z-000002');

  const { next } = (await ask('triage')).findings.find(
    ({ code }: { code: string }) => code === 'cluster-reinitialized',
  );
  assert.match(next, /-000001\/etcd\.backup\.gz/u);
  assert.doesNotMatch(next, /-000002/u);

  const steps: readonly { commands: string }[] = (await ask('recover')).ways[0].steps;
  const script = steps
    .map(({ commands }) => commands)
    .join('\n')
    .replaceAll(/\/(?:root|srv|mnt|etc)\//gu, `${root}$&`);
  const type = (fault = '') =>
    spawnSync('bash', ['-c', [programs, fault, script].join('\n')], {
      cwd: root,
      encoding: 'utf8',
      env: { ...env, PATH: process.env['PATH'], NODE: process.execPath, BUNDLE: bundle },
    }).stderr;
  type('install() { return 1; }');
  assert.ok(!existsSync(`${root}/queue`), 'a failed upload requests no restore');
  const errors = type() + type();
  const [name, ...rest] = (await readFile(`${root}/queue`, 'utf8').catch(() => assert.fail(errors)))
    .trim()
    .split('\n');
  assert.deepEqual(rest, []);
  assert.equal(
    await readFile(`${root}${store}/${name}/_etcd_backup.meta`, 'utf8'),
    '{"etcdVersion":"3.4.13"}',
  );

  // etcd-manager reads a backup in the same way.
  await writeFile(`${root}/s.db`, gunzipSync(await readFile(`${root}${store}/${name}/etcd.backup.gz`)));
  await etcd.terminate();
  await rm(`${etcd.directory}/m1`, { recursive: true });
  await etcd.etcdctl('snapshot', 'restore', `${root}/s.db`, `--data-dir=${etcd.directory}/m1`);
  await etcd.restart([]);
  assert.match(await etcd.etcdctl('get', 'late'), /in no backup/u);
});

test('kops: a host that has accepted nothing follows the data across a restore and a second wipe', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.4', advertisePeer: async () => 'http://192.0.2.10:2380' });
  t.after(etcd.stop);
  const host = await tree(t, kopsFiles(etcd.endpoints.join(), 'file:///srv/store', {}));
  const { root } = host;
  const env = { HOME: root, XDG_STATE_HOME: root, XDG_CONFIG_HOME: root, ETCDSCOPE_ROOT: root };
  const run = async (...words: string[]) => (await runProgram(words, { env })).stdout;
  const findRestored = async () => /^[^#\n].* --file (\S+)/mu.exec(await run('recover'))?.[1];
  const put = async (keys: string, value: string) => {
    for (const key of keys) {
      await etcd.etcdctl('put', key, value);
    }
  };
  const moveToTrash = async (name: string) => {
    await etcd.terminate();
    await mkdir(root + trash, { recursive: true });
    await rename(`${etcd.directory}/m1`, `${root}${trash}/${name}`);
    await etcd.restart([`--initial-cluster-token=after-${name}`]);
  };
  await put('cbaxxxxxx', 'original');
  await run('triage');

  await moveToTrash('first');
  await put('abc', 'created again by the API server');
  assert.equal(await findRestored(), `${trash}/first`);

  await moveToTrash('empty');
  await put('abcx', 'original');
  assert.equal(await findRestored(), undefined);
  const { severity, next } = JSON.parse(await run('triage', '-w', 'json')).findings.find(
    ({ rule }: { rule: string }) => rule === 'same-cluster',
  );
  assert.equal(severity, 'warning');
  assert.doesNotMatch(next, /stop the API servers|restore the newest/iu);

  const backup = `${store}/2020-01-01T08:00:00Z-000007`;
  await etcd.etcdctl('snapshot', 'save', `${root}/s.db`);
  await host.write({ [`${backup}/_etcd_backup.meta`]: '{"etcdVersion":"3.4.13"}' });
  await writeFile(`${root}${backup}/etcd.backup.gz`, gzipSync(await readFile(`${root}/s.db`)));
  await put('z', 'after the restore');
  await moveToTrash('restored');
  await put('abc', 'created a third time');
  await moveToTrash('empty-again');
  assert.equal(await findRestored(), `${trash}/restored`);
  assert.match(await run('recover'), /last backup known .*-000007/u);

  await run('triage', '--accept-cluster');
  await put('yyyyyy', 'passes the earlier revision');
  assert.equal(await findRestored(), undefined);
  assert.match(await run('recover'), /data-trashcan\/restored /u);
});
