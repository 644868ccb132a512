import assert from 'node:assert/strict';
import path from 'node:path';
import { test } from 'node:test';
import { chooseVersions, etcdVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import {
  assertWritable,
  readActions,
  reclaim,
  resultIn,
  startFullCluster,
} from '../../support/etcd/full-cluster.js';
import { runProgram } from '../../support/program/run-program.js';
import { openShell } from '../../support/program/shell.js';
import { backUp, createMemberHost } from '../backups/member-host.js';
import { put } from '../backups/writes.js';

for (const version of chooseVersions(etcdVersions)) {
  test(`etcd ${version} over TLS: a full cluster accepts writes again after one command`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const cluster = await startFullCluster(t, version);
    const file = path.join(cluster.directory, 'before.db');
    const dry = await reclaim(cluster, '--dry-run');
    assert.equal(dry.code, 0, dry.stderr);
    assert.match(dry.stdout, /Current values: 1\.0 MB in 10 keys, most in \/app\//u);
    assert.deepEqual(await readActions(cluster), []);

    const done = await reclaim(cluster, '--snapshot', file, '--yes');
    assert.equal(done.code, 0, done.stderr);
    // The alarm needs only one full file. The two others may be a little smaller.
    assert.match(resultIn(done).message, /^done: freed (3[7-9]|4\d)\.\d MB on 3 members( \(.*\))?$/u);
    await assertWritable(cluster);
    assert.deepEqual(await readActions(cluster), [
      ...['confirm', 'save-snapshot', 'compact', 'defragment', 'defragment', 'move-leader', 'defragment'],
      ...['disarm', 'test-write'],
    ]);
    const verified = await runProgram(['snapshot', 'verify', file]);
    assert.equal(verified.code, 0, verified.stderr);

    const again = await reclaim(cluster, '--no-snapshot', '--yes');
    assert.equal(again.code, 0, again.stderr);
    assert.equal(resultIn(again).outcome, 'needless');
  });
}

test('the inspector frees the space of a full cluster', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const cluster = await startFullCluster(t, '3.6');
  const { connection, directory } = cluster;
  const shell = await openShell(t, [...connection, '--write'], { columns: 120, rows: 40 });
  await shell.see(/out of space: writes are refused/u);
  shell.type(':reclaim');
  await shell.see('reclaim▏');
  shell.type('\r');
  await shell.see(/Snapshot: m1\S+-\d{8}-\d\dh\.db▏/u);
  shell.type('\x15');
  await shell.see('Snapshot: ▏');
  shell.type(path.join(directory, 'before.db'));
  await shell.see('before.db▏');
  shell.type('\r');
  const plan = await shell.see(/Type \S+ to confirm:/u);
  const name = /Type (\S+) to confirm:/u.exec(plan)?.[1] ?? '';
  shell.type(`${name}\r`);
  const done = await shell.see(/Free space ─ done/u);
  assert.match(done, /done: freed (3[7-9]|4\d)\.\d MB on 3 members/u);
  await assertWritable(cluster);
});

for (const bump of [500, 1_000_000_000]) {
  test(`after a revision bump of ${bump}, a short history that fills the database is dropped`, async (t) => {
    if (!haveEtcd(t, '3.6')) {
      return;
    }
    const host = await createMemberHost(t, '3.6');
    const backup = await backUp(host, await host.start(), 'backup.db');
    await host.restoreFiles(backup, `--bump-revision=${bump}`, '--mark-compacted');
    const client = await host.start('--quota-backend-bytes=10000000');
    for (let count = 0; count < 70; count += 1) {
      await put(client, 'key', 'x'.repeat(100_000));
    }
    // This commits the writes, so that the status counts them.
    await client.maintenance.hashKv(0);
    const run = (...words: readonly string[]) =>
      host.run(...words, '--yes', '-w', 'json', '--endpoints', host.endpoint);
    assert.match(resultIn(await run('compact', '--keep', '10000')).message, /keep 7$/u);
    const done = await run('reclaim', '--no-snapshot');
    assert.equal(done.code, 0, done.stderr);
    assert.ok((await client.maintenance.status()).dbSize < 2_000_000, done.stdout);
    assert.equal(resultIn(await run('reclaim', '--no-snapshot')).outcome, 'needless');
  });
}
