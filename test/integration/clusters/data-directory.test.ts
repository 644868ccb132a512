import assert from 'node:assert/strict';
import { cp, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { saveSnapshot } from '../../../source/etcd/snapshots/save-snapshot.js';
import { type EtcdVersion, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { writeHistory } from '../../support/node-core/offline-history.js';
import { openServed, readAll } from '../../support/node-core/served-file.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { connect, fingerprint, writeLate } from './stopped-member.js';

const versions: readonly EtcdVersion[] = ['3.4', '3.6', '3.7'];

for (const version of versions) {
  test(`the directory of a killed etcd ${version} has what that member has after its next start`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    // The member writes its database only when a compaction asks for it, so that the log has much that it lacks.
    const etcd = await startEtcd({ version, flags: ['--backend-batch-interval=1h'] });
    t.after(() => etcd.stop());
    const writer = connect(t, etcd.endpoints[0]);
    const compacted = await writeHistory(writer);
    await writeLate(writer);
    await etcd.kill();
    const directory = join(etcd.directory, 'm1');
    const before = await fingerprint(directory);
    const { client, contents } = await openServed(t, directory);
    const actual = await readAll(client, compacted);
    const rescued = join(temporaryDirectory(t), 'rescued.db');
    await saveSnapshot(client.maintenance.snapshot(), rescued, () => undefined);
    assert.deepEqual(await readAll((await openServed(t, rescued)).client, compacted), actual);
    assert.deepEqual(await fingerprint(directory), before);
    assert.ok(contents.replayed >= 15, `the database lacked only ${contents.replayed} entries`);
    await etcd.restart();
    assert.deepEqual(actual, await readAll(connect(t, etcd.endpoints[0]), compacted));
  });
}

test('a database that the leader had sent replaces an older one, as at the next start', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(() => etcd.stop());
  const snap = join(etcd.directory, 'm1', 'member', 'snap');
  const older = join(temporaryDirectory(t), 'db');
  await etcd.etcdctl('put', 'a', '1');
  await etcd.terminate();
  await cp(join(snap, 'db'), older);
  await etcd.restart();
  await etcd.etcdctl('put', 'a', '2');
  const { raftAppliedIndex } = await connect(t, etcd.endpoints[0]).maintenance.status();
  await etcd.terminate();
  const index = raftAppliedIndex.toString(16).padStart(16, '0');
  await rename(join(snap, 'db'), join(snap, `${index}.snap.db`));
  await writeFile(join(snap, `0000000000000002-${index}.snap`), '');
  await cp(older, join(snap, 'db'));
  const { client, contents } = await openServed(t, join(etcd.directory, 'm1'));
  const { kvs } = await client.kv.range({ key: Buffer.from('a') });
  assert.equal(Buffer.from(kvs[0]?.value ?? []).toString(), '2');
  assert.equal(contents.replayed, 0, 'the change came from the WAL, not from the newer database');
});

test('a damaged log is named, and the way to the database alone', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(() => etcd.stop());
  await etcd.etcdctl('put', 'a', 'a value to find in the log');
  await etcd.kill();
  const directory = join(etcd.directory, 'm1');
  const log = join(directory, 'member', 'wal', '0000000000000000-0000000000000000.wal');
  const bytes = await readFile(log);
  bytes.write('A VALUE', bytes.indexOf('a value to find'));
  await writeFile(log, bytes);
  await assert.rejects(
    openServed(t, directory),
    /wal is damaged at offset \d+.* etcdscope open .*member\/snap\/db/u,
  );
});

test('what a member wrote after it had lost the others is left out, and said', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', members: 2 });
  t.after(() => etcd.stop());
  const first = connect(t, etcd.endpoints[0]);
  const { leader, header } = await first.maintenance.status();
  const at = leader === header?.memberId ? 0 : 1;
  const writer = connect(t, etcd.endpoints[at]);
  const put = (key: string) => writer.kv.put({ key: Buffer.from(key), value: Buffer.from('x') });
  await put('accepted');
  await etcd.kill(1 - at);
  await assert.rejects(put('lonely'));
  await etcd.kill(at);
  const { client, contents } = await openServed(t, join(etcd.directory, `m${at + 1}`));
  const { kvs } = await client.kv.range({ key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) });
  assert.deepEqual(
    kvs.map(({ key }) => Buffer.from(key).toString()),
    ['accepted'],
  );
  assert.ok(contents.uncertain > 0);
});

test('a member alone has all that it wrote, although its database names the members of an old cluster', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const old = await startEtcd({ version: '3.4', members: 3 });
  t.after(() => old.stop());
  const snapshot = join(temporaryDirectory(t), 'backup.db');
  await saveSnapshot(connect(t, old.endpoints[0]).maintenance.snapshot(), snapshot, () => undefined);
  const etcd = await startEtcd({ version: '3.4' });
  t.after(() => etcd.stop());
  const peerUrl = /m1, (\S+),/u.exec(await etcd.etcdctl('member', 'list'))?.[1] ?? assert.fail();
  await etcd.terminate();
  await etcd.removeData(0);
  const directory = join(etcd.directory, 'm1');
  const place = ['--data-dir', directory, '--name', 'm1', '--initial-advertise-peer-urls', peerUrl];
  await etcd.etcdctl('snapshot', 'restore', snapshot, ...place, '--initial-cluster', `m1=${peerUrl}`);
  await etcd.restart(['--backend-batch-interval=1h']);
  await etcd.etcdctl('put', 'late', 'x');
  await etcd.kill();
  const { client, contents } = await openServed(t, directory);
  const { kvs } = await client.kv.range({ key: Buffer.from('late') });
  assert.deepEqual([kvs.length, contents.uncertain], [1, 0]);
});

test('a directory with a running etcd is refused, and so is one without data', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(() => etcd.stop());
  const directory = join(etcd.directory, 'm1');
  await assert.rejects(openServed(t, directory), /process \d+ has .*db open, so an etcd is running on it/u);
  await assert.rejects(
    openServed(t, temporaryDirectory(t)),
    /has no data of etcd: member\/snap\/db is missing/u,
  );
  const copy = join(temporaryDirectory(t), 'without-log');
  await cp(join(directory, 'member', 'snap'), join(copy, 'member', 'snap'), { recursive: true });
  await assert.rejects(openServed(t, copy), /has no write-ahead log, which may have newer data/u);
});
