import assert from 'node:assert/strict';
import { mkdir, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { createRescuedClusterId } from '../../../../node-core/formats/membership/rescued-cluster.js';
import { findBackups } from '../../../../source/actions/rescue/find-backups.js';
import type { HostEtcd } from '../../../../source/etcd/distributions/installation.js';
import { formatBackupName } from '../../../../source/etcd/snapshots/backup-name.js';
import { listSnapshots } from '../../../../source/etcd/snapshots/list-snapshots.js';
import { findSuccessors } from '../../../../source/etcd/snapshots/rescued-backups.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { readBackups } from '../../../../source/triage/collect/backups/backup-directories.js';
import { sampleDatabase, withHash } from '../../../support/etcd/snapshots.js';
import { createHostTree } from '../../../support/hosts/host-tree.js';
import { temporaryDirectory } from '../../../support/node-core/temporary-backend.js';

const dayMs = 86_400_000;
const nowMs = Date.UTC(2026, 11, 23);
/** The sample has 700 puts, and etcd's first revision is 1. */
const revision = 701;

test('each file in a directory is named for what it is, the newest first', async (t) => {
  const directory = temporaryDirectory(t);
  const database = await sampleDatabase('3.6.0');
  const snapshot = withHash(database);
  const pages = database.length / 4096;
  const own = formatBackupName({ clusterId: 0xabcn, savedAtMs: nowMs - 2 * dayMs, revision });
  const renamed = formatBackupName({ clusterId: 0xabcn, savedAtMs: nowMs - 9 * dayMs, revision: 5 });
  const files: Readonly<Record<string, readonly [daysAgo: number, bytes: Uint8Array]>> = {
    [own]: [0, snapshot],
    [renamed]: [0, snapshot],
    'theirs.db': [1, snapshot],
    'copied-db': [3, database],
    'cut.db': [4, snapshot.subarray(0, snapshot.length / 2)],
    'empty.db': [5, Buffer.alloc(0)],
    'packed.db.gz': [6, gzipSync(snapshot)],
    'notes.txt': [0, Buffer.from('call me\n')],
  };
  const write = async (path: string, daysAgo: number, bytes: Uint8Array): Promise<void> => {
    await writeFile(path, bytes);
    const time = (nowMs - daysAgo * dayMs) / 1000;
    await utimes(path, time, time);
  };
  for (const [name, [daysAgo, bytes]] of Object.entries(files)) {
    await write(join(directory, name), daysAgo, bytes);
  }
  await mkdir(join(directory, 'empty'));
  await mkdir(join(directory, '2026-12-16T00:00:00Z-000001'));
  await write(join(directory, '2026-12-16T00:00:00Z-000001', 'etcd.backup.gz'), 7, gzipSync(snapshot));

  const listed = await listSnapshots(directory, new AbortController().signal);
  const facts = listed.map((file) => {
    const name = file.path.slice(directory.length + 1);
    const state =
      file.kind === 'snapshot'
        ? `${file.revision} ${file.clusterId?.toString(16)} ${file.isChecked} ${file.hasHash}`
        : file.kind === 'compressed'
          ? file.packer
          : file.kind === 'broken'
            ? `broken, ${file.reason}`
            : file.kind;
    return `${(nowMs - file.savedAtMs) / dayMs} ${name}: ${state}`;
  });
  assert.deepEqual(facts, [
    `1 theirs.db: ${revision} undefined false true`,
    `2 ${own}: ${revision} abc true true`,
    `3 copied-db: ${revision} undefined false false`,
    `4 cut.db: broken, the file is incomplete: it has ${snapshot.length / 2} bytes and should have ${pages} pages of 4096 bytes`,
    '5 empty.db: broken, neither of the first two pages is a valid meta page: this is not an etcd database',
    '6 packed.db.gz: gzip',
    '7 2026-12-16T00:00:00Z-000001/etcd.backup.gz: gzip',
    `9 ${renamed}: ${revision} abc false true`,
    '0 notes.txt: foreign',
  ]);
  await assert.rejects(
    listSnapshots(join(directory, 'missing'), new AbortController().signal),
    /missing cannot be read: there is no such file or directory/u,
  );
});

test('the backups of KubeKey and Kubespray, each in a directory of its own, are found', async (t) => {
  const root = temporaryDirectory(t);
  const snapshot = withHash(await sampleDatabase('3.6.0'));
  const save = async (directory: string, daysAgo: number): Promise<string> => {
    const path = join(root, directory, 'snapshot.db');
    await mkdir(join(root, directory, 'member'), { recursive: true });
    await writeFile(join(root, directory, 'notes.txt'), 'call me\n');
    await writeFile(path, snapshot);
    await utimes(path, new Date(nowMs), new Date(nowMs - daysAgo * dayMs));
    return path;
  };
  const daily = [
    await save('var/backups/kube_etcd/etcd-2026-12-22-02-00-00', 1),
    await save('var/backups/kube_etcd/etcd-2026-12-21-02-00-00', 2),
  ];
  const ofUpgrade = await save('var/backups/etcd-2026-03-01_10:00:00', 297);
  const { signal } = new AbortController();
  const listed = await listSnapshots(join(root, 'var/backups/kube_etcd'), signal);
  assert.deepEqual(
    listed.map(({ path, kind }) => [path, kind]),
    daily.map((path) => [path, 'snapshot']),
  );

  const etcd: HostEtcd = {
    installation: { kind: 'service', unit: 'etcd' },
    ...{ name: 'etcd1', peerUrls: [], clientUrls: [], metricsUrls: [], quotaBytes: undefined },
  };
  const ports = { environment: { ETCDSCOPE_ROOT: root, XDG_STATE_HOME: root }, signal };
  const found = await findBackups({ etcd, peerUrls: [], stored: undefined }, undefined, ports);
  assert.deepEqual(found.paths, [...daily, ofUpgrade]);

  const owner = { cluster: {}, rescues: [], client: undefined };
  const findNewest = async (isDown: boolean) =>
    (await readBackups(machineHostFiles(root), [], etcd, owner, nowMs, { isDown })).map(
      ({ newest }) => root + newest?.path,
    );
  assert.deepEqual(await findNewest(false), [daily[0]]);
  assert.deepEqual(await findNewest(true), [daily[0], ofUpgrade]);
});

test('the directory of a job is judged if the job must leave a backup there, or has left a useful backup', async (t) => {
  const host = await createHostTree();
  t.after(() => host.remove());
  await host.write({
    '/etc/cron.d/etcd':
      '@daily root etcdctl snapshot save /daily/a.db\n@reboot root etcdctl snapshot save /rare/a.db\n',
    '/rare/a.db': '',
  });
  const rare = join(host.root, 'rare/a.db');
  await writeFile(rare, withHash(await sampleDatabase()));
  await utimes(rare, new Date(nowMs), new Date(nowMs));
  const etcd: HostEtcd = {
    installation: { kind: 'service', unit: 'etcd' },
    ...{ name: 'etcd1', peerUrls: [], clientUrls: [], metricsUrls: [], quotaBytes: undefined },
  };
  const owner = { cluster: {}, rescues: [], client: undefined };
  const listAfter = async (days: number, isDown: boolean) =>
    (await readBackups(machineHostFiles(host.root), [], etcd, owner, nowMs + days * dayMs, { isDown })).map(
      ({ path }) => path,
    );
  assert.deepEqual(await listAfter(1, false), ['/daily', '/rare']);
  assert.deepEqual(await listAfter(20, false), ['/daily']);
  assert.deepEqual(await listAfter(20, true), ['/daily', '/rare']);

  const files = machineHostFiles(host.root);
  const hanging = {
    ...files,
    actualPath: (path: string) =>
      path === '/daily' ? new Promise<string>(() => {}) : files.actualPath(path),
  };
  const named = new Promise((onRead) => readBackups(hanging, [], etcd, owner, nowMs, { onRead }));
  assert.equal(await named, '/daily', 'a directory that hangs is named');
});

test('after two restores of one backup, the present cluster has no successor', async () => {
  const [first, second] = [createRescuedClusterId(5, 1), createRescuedClusterId(5, 2)];
  const rescues = [
    { clusterId: second, revision: 5, atMs: 3, previous: { clusterId: first, members: [] } },
    { clusterId: first, revision: 5, atMs: 2, previous: { clusterId: 1n, members: [] } },
  ];
  const file = { kind: 'encrypted', path: '', bytes: 1 } as const;
  const files = [
    { ...file, clusterId: second, revision: 9, savedAtMs: 4 },
    { ...file, clusterId: 1n, revision: 5, savedAtMs: 1 },
  ];
  assert.deepEqual([...(await findSuccessors(files, rescues)).keys()], [1n]);
});
