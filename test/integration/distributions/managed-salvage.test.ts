import assert from 'node:assert/strict';
import { cp, rm, writeFile } from 'node:fs/promises';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { tree } from '../../support/hosts/searching.js';
import { k3sFiles, k3sPeerUrl } from '../../support/hosts/uploading-hosts.js';
import { runProgram } from '../../support/program/run-program.js';
import { test } from '../../support/untimed-test.js';

test('recover restores a damaged member of k3s with its last write, and the last snapshot only if that fails', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.4', advertisePeer: async () => k3sPeerUrl });
  t.after(etcd.stop);
  const data = '/var/lib/rancher/k3s/server/db/etcd';
  const files = k3sFiles(etcd.endpoints.join(), {});
  const { root } = await tree(t, { [`${data}/config`]: `${files[`${data}/config`]}data-dir: ${data}\n` });
  const env = { HOME: root, XDG_STATE_HOME: root, XDG_CONFIG_HOME: root, ETCDSCOPE_ROOT: root };
  const run = async (...words: string[]) => (await runProgram(words, { env })).stdout;
  const listRestoredKeys = async () => {
    const guide = await run('recover');
    const source = /etcdscope snapshot save \/root\S+ (--file .*)/u.exec(guide)?.[1] ?? assert.fail(guide);
    await rm(`${root}/restored.db`, { force: true });
    await run('snapshot', 'save', `${root}/restored.db`, ...source.replace(data, root + data).split(' '));
    return (await run('get', '/', '--prefix', '--keys-only', '--file', `${root}/restored.db`)).match(/\S+/gu);
  };
  // After a restore, the WAL alone does not have all keys.
  await etcd.etcdctl('put', '/early', '1');
  await etcd.etcdctl('snapshot', 'save', `${root}/first.db`);
  await etcd.terminate();
  await rm(`${etcd.directory}/m1`, { recursive: true });
  await etcd.etcdctl(
    'snapshot',
    'restore',
    `${root}/first.db`,
    `--data-dir=${etcd.directory}/m1`,
    '--name=m1',
    `--initial-cluster=m1=${k3sPeerUrl}`,
    `--initial-advertise-peer-urls=${k3sPeerUrl}`,
  );
  await etcd.restart([]);
  await etcd.etcdctl('put', '/saved', '1');
  await run('recover');
  await run('snapshot', 'save', `${root}/last.db`);
  await etcd.etcdctl('put', '/unsaved', '1');
  await etcd.terminate();
  await cp(`${etcd.directory}/m1`, root + data, { recursive: true });
  await writeFile(`${root}${data}/member/snap/db`, Buffer.alloc(32_768));
  assert.deepEqual(await listRestoredKeys(), ['/early', '/saved', '/unsaved']);
  // etcd preallocates 64 MB for the one segment of the WAL.
  assert.match((await runProgram(['recover'], { env })).stderr, /reads up to 64(?:\.0)? MB .*last\.db/u);

  await rm(`${root}${data}/member/wal`, { recursive: true });
  assert.deepEqual(await listRestoredKeys(), ['/early', '/saved']);
});
