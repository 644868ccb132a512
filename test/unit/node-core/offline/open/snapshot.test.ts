import assert from 'node:assert/strict';
import { readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { encodeMetaPage, readMeta } from '../../../../../node-core/formats/bbolt/format.js';
import { createEtcdClient } from '../../../../../source/etcd/client/client.js';
import { systemEnvironment } from '../../../../../source/etcd/client/environment.js';
import type { EtcdError } from '../../../../../source/etcd/client/errors.js';
import { localConnection } from '../../../../../source/etcd/connect/options.js';
import { type EtcdVersion, haveEtcd } from '../../../../support/etcd/etcd-binaries.js';
import { fileOf, sampleDatabase } from '../../../../support/etcd/snapshots.js';
import { startEtcd } from '../../../../support/etcd/start-etcd.js';
import { putOperation, writeHistory } from '../../../../support/node-core/offline-history.js';
import { openServed, readAll } from '../../../../support/node-core/served-file.js';
import { temporaryDirectory } from '../../../../support/node-core/temporary-backend.js';

const pageBytes = 4096;
const versions: readonly EtcdVersion[] = ['3.4', '3.6', '3.7'];

for (const version of versions) {
  test(`a snapshot of etcd ${version} has every key, revision, hash and lease of that member`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(() => etcd.stop());
    const live = createEtcdClient(localConnection(etcd.endpoints[0] ?? ''), systemEnvironment);
    t.after(() => live.close());
    const compacted = await writeHistory(live);
    const path = join(temporaryDirectory(t), 'backup.db');
    await etcd.etcdctl('snapshot', 'save', path);
    const before = { ...(await stat(path)), bytes: await readFile(path) };
    const { client, contents } = await openServed(t, path);
    const expected = await readAll(live, compacted);
    assert.equal(contents.revision, expected.newest);
    assert.deepEqual(
      contents.members.map(({ name }) => name),
      ['m1'],
    );
    assert.deepEqual(await readAll(client, compacted), expected);
    const after = await stat(path);
    assert.deepEqual([after.mtimeMs, after.ctimeMs], [before.mtimeMs, before.ctimeMs]);
    assert.ok(before.bytes.equals(await readFile(path)));
  });
}

test('every change is refused with a sentence that names the file', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', auth: { rootPassword: 'secret' } });
  t.after(() => etcd.stop());
  await etcd.etcdctl('put', 'a', '1');
  const path = join(temporaryDirectory(t), 'backup.db');
  await etcd.etcdctl('snapshot', 'save', path);
  const { client } = await openServed(t, path);
  const [key, value] = [Buffer.from('a'), Buffer.from('2')];
  const changes = [
    () => client.kv.put({ key, value }),
    () => client.kv.deleteRange({ key }),
    () => client.kv.txn({ success: [putOperation('a', '2')] }),
    () => client.kv.compact({ revision: 2 }),
    () => client.lease.grant({ ttl: 10 }),
    () => client.lease.keepAliveOnce(1n),
    () => client.maintenance.defragment(),
    () => client.maintenance.alarm({ action: 1, alarm: 1 }),
    () => client.cluster.memberAdd({ peerURLs: ['http://127.0.0.1:1'] }),
    () => client.auth.userAdd({ name: 'x', password: 'y' }),
  ];
  for (const change of changes) {
    await assert.rejects(change(), (error: EtcdError) => {
      assert.match(error.message, /backup\.db is a file that is only read, so nothing in it can be changed/u);
      return true;
    });
  }
  // The users of the cluster do not matter: who has the file can read it.
  const { kvs } = await client.kv.range({ key });
  assert.equal(Buffer.from(kvs[0]?.value ?? []).toString(), '1');
  const { members } = await client.cluster.memberList();
  assert.deepEqual(
    members.flatMap(({ clientURLs }) => clientURLs),
    [path],
  );
});

test('a file without a database, or a damaged one, is refused with a sentence', async (t) => {
  const path = join(temporaryDirectory(t), 'notes.txt');
  await writeFile(path, 'nothing');
  await assert.rejects(openServed(t, path), /neither of the first two pages is a valid meta page/u);
});

const asOpenDoes = { salvage: { backups: [], includesGuesses: false, isFallback: true } };

test('a damaged file is salvaged, if that is asked for', async (t) => {
  const whole = await sampleDatabase('3.6.0');
  const { client: sound } = await openServed(t, await fileOf(t, whole));
  const damaged = Buffer.from(whole);
  // The middle of the file is in the middle of the history, because this file was written in order.
  const middle = pageBytes * Math.floor(whole.length / pageBytes / 2);
  damaged.fill(0xff, middle, middle + 100);
  const path = await fileOf(t, damaged);
  await assert.rejects(openServed(t, path), /damaged at page \d+/u);
  const { client, contents } = await openServed(t, path, asOpenDoes);
  const { damage = [], keys } = contents.salvage ?? {};
  assert.match(damage.join(), /page/u);
  assert.ok(contents.revision >= 701, 'the changes after the damage are there');
  const all = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
  const isCurrent = ({ key }: { readonly key: Uint8Array }) =>
    !keys?.stale.includes(Buffer.from(key).toString('latin1'));
  const truth = (await sound.kv.range(all)).kvs;
  const current = (await client.kv.range(all)).kvs.filter(isCurrent);
  assert.ok(current.length > 0);
  assert.equal(contents.salvage?.counts.proven, 0, 'no checksum covers a record');
  for (const each of current) {
    assert.deepEqual(
      each,
      truth.find(({ key }) => Buffer.compare(key, each.key) === 0),
    );
  }
});

test('a file that is cut off where it has no data shows all of it, if that is asked for', async (t) => {
  const cut = Buffer.from(await sampleDatabase('3.6.0'));
  const meta = readMeta(cut);
  assert.ok(meta !== undefined);
  for (const txid of [2n, 3n]) {
    const page = encodeMetaPage({ ...meta, txid, highWater: meta.highWater + 10 });
    cut.set(page, Number(txid % 2n) * pageBytes);
  }
  const path = await fileOf(t, cut);
  await assert.rejects(openServed(t, path), /the file is incomplete/u);
  const { contents } = await openServed(t, path, asOpenDoes);
  assert.deepEqual(
    [contents.revision, contents.salvage?.counts.stale, contents.salvage?.counts.lost],
    [701, 0, 0],
  );
});
