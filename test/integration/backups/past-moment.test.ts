import assert from 'node:assert/strict';
import { copyFile, mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { Compare, DeleteRangeRequest, PutRequest, RequestOp } from '../../../proto/generated/etcdserverpb.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { bytes, connect } from '../../support/etcd/connect.js';
import { chooseVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { type SeededRandom, seededRandom, testSeed } from '../../support/seeded-random.js';
import { createMemberHost, type MemberHost, purgeLog } from './member-host.js';
import { compactAll, put } from './writes.js';

const everyKey = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };

/** All that a client can learn of the data. */
async function readState({ kv, maintenance, lease, auth }: EtcdClient) {
  const { hash, compactRevision, header } = await maintenance.hashKv(0);
  const ids = (await lease.list()).leases.map(({ id }) => id).sort();
  return {
    revision: header?.revision ?? 0,
    hash,
    compactRevision,
    keys: (await kv.range(everyKey)).kvs,
    leases: await Promise.all(ids.map(async (id) => [id, (await lease.timeToLive({ id })).grantedTTL])),
    users: (await auth.userList()).users,
    roles: (await auth.roleList()).roles,
  };
}

/** Sends requests of all kinds. etcd refuses some of them, which are in its log all the same. */
async function writeRandomly(client: EtcdClient, random: SeededRandom, count: number): Promise<void> {
  const { kv, lease, auth } = client;
  const key = () => `k${random.below(12)}`;
  const id = () => BigInt(1 + random.below(4));
  const requests = [
    () => put(client, key(), `v${random.below(1e6)}`),
    () => put(client, key(), `v${random.below(1e6)}`, id()),
    () => kv.deleteRange({ key: bytes(key()), rangeEnd: bytes(random.chance(30) ? key() : '') }),
    () =>
      kv.txn({
        compare: [Compare.create({ key: bytes(key()), version: random.below(2) })],
        success: [
          RequestOp.create({ requestPut: PutRequest.create({ key: bytes(key()), value: bytes('t') }) }),
        ],
        failure: [RequestOp.create({ requestDeleteRange: DeleteRangeRequest.create({ key: bytes(key()) }) })],
      }),
    () => lease.grant({ id: id(), ttl: 3_000 + random.below(100) }),
    () => (random.chance(40) ? lease.revoke(id()) : auth.roleAdd(key())),
    () => (random.chance(40) ? auth.userDelete(key()) : auth.userAdd({ name: key(), password: 'word' })),
    async () => kv.compact({ revision: (await put(client, key(), 'c')) - random.below(6), physical: true }),
  ];
  for (let step = 0; step < count; step += 1) {
    await random
      .pick(requests)()
      .catch(() => undefined);
  }
  // At the revision of a compaction, etcd 3.7 returns the hash from before it.
  await put(client, 'last', `v${random.below(1e6)}`);
  await lease.grant({ ttl: 3_000 });
}

/** Returns the state as it is now, and ends that moment. */
async function passMoment(client: EtcdClient) {
  const state = await readState(client);
  await put(client, 'clock', `after ${state.revision}`);
  return state;
}

async function save(host: MemberHost, name: string, ...words: readonly string[]) {
  const path = join(host.root, name);
  const { code, stdout, stderr } = await host.run('snapshot', 'save', path, '-w', 'json', ...words);
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout) as { path: string; source?: string; base?: string; compared?: boolean };
}

/** Returns the message. Neither the snapshot nor a temporary file may be left. */
async function refuse(host: MemberHost, ...words: readonly string[]): Promise<string> {
  const { code, stderr } = await host.run('snapshot', 'save', join(host.root, 'refused.db'), ...words);
  assert.equal(code, 1, stderr);
  const left = (await readdir(host.root)).filter((name) => name.startsWith('refused'));
  assert.deepEqual([...left, ...(await readdir(host.temporary))], []);
  return stderr;
}

for (const version of chooseVersions(['3.4', '3.5', '3.6', '3.7'], '3.7')) {
  test(`etcd ${version}: restored, a snapshot of a moment has the HashKV, leases and users of then`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const seed = testSeed();
    t.diagnostic(`TEST_SEED=${seed}`);
    const random = seededRandom(seed);
    const host = await createMemberHost(t, version);
    const client = await host.start('--snapshot-count=20');
    await writeRandomly(client, random, 60);
    const early = await passMoment(client);
    await compactAll(client);
    const fromBeginning = await save(host, 'early.db', `--rev=${early.revision}`);
    assert.deepEqual([fromBeginning.source, fromBeginning.compared], ['beginning', true]);
    assert.equal((await stat(fromBeginning.path)).mode & 0o777, 0o600);

    const backups = join(host.root, 'backups');
    await mkdir(backups);
    await save(host, 'backups/too-old.db');
    await purgeLog(host, client);
    await writeRandomly(client, random, 30);
    const base = await save(host, 'base.db');
    await writeFile(join(backups, 'base.db.gz'), gzipSync(await readFile(base.path)));
    await writeRandomly(client, random, 60);
    const late = await passMoment(client);
    await writeRandomly(client, random, 30);
    await save(host, 'backups/too-new.db');
    await compactAll(client);
    const fromBackup = await save(host, 'late.db', `--rev=${late.revision}`, `--backups=${backups}`);
    assert.deepEqual([fromBackup.base, fromBackup.compared], [join(backups, 'base.db.gz'), true]);
    const lack = await refuse(host, `--rev=${early.revision + 2}`, `--backups=${backups}`);
    assert.match(lack, /too-old\.db is older than the log.*\n.*does not reach back/u);
    assert.match(lack, /take revision \d+, which is in \S+base\.db\.gz/u);

    await host.stop();
    const words = [`--rev=${late.revision}`, `--backups=${base.path}`, `--file=${host.data}`];
    const down = await save(host, 'down.db', ...words);
    assert.deepEqual(await readState(await host.restore(fromBeginning.path)), early);
    for (const { path } of [fromBackup, down]) {
      assert.deepEqual(await readState(await host.restore(path)), late);
    }
  });
}

test('a backup from before a restore is no base, although it has the same ids and indexes', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMemberHost(t, '3.6');
  await put(await host.start(), 'first', 'kept');
  const origin = await save(host, 'origin.db');
  /** The two lives of the cluster differ in one value, which is overwritten later. */
  const live = async (color: string, last: string) => {
    const client = await host.restore(origin.path);
    await put(client, 'color', color);
    await put(client, 'stays', color);
    await put(client, 'last', last);
    return client;
  };
  await live('red', 'red');
  const otherEnd = await save(host, 'other-end.db');
  await live('red', 'same');
  const sameEnd = await save(host, 'same-end.db');
  const client = await live('green', 'same');
  const revision = await put(client, 'moment', 'now');
  await put(client, 'color', 'blue');
  await compactAll(client);
  for (const { path } of [otherEnd, sameEnd]) {
    assert.match(await refuse(host, `--rev=${revision}`, `--backups=${path}`), /from before a restore/u);
  }
  assert.match(await refuse(host, `--rev=${revision}`), /no backup is known\n.*does not reach back/u);
});

test("without a base, etcd's own history gives a moment if leases and users are known", async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMemberHost(t, '3.6');
  await put(await host.start(), 'first', 'kept');
  const client = await host.restore((await save(host, 'origin.db')).path);
  await client.auth.roleAdd('early');
  const beforeRole = await put(client, 'a', '1');
  await client.auth.roleAdd('late');
  await client.lease.grant({ id: 7n, ttl: 3_000 });
  await put(client, 'b', '2', 7n);
  const state = await passMoment(client);
  await client.lease.revoke(7n);
  await client.lease.grant({ id: 8n, ttl: 3_000 });
  await put(client, 'c', '3', 8n);
  const saved = await save(host, 'moment.db', `--rev=${state.revision}`);
  assert.equal(saved.source, 'present');
  assert.match(await refuse(host, `--rev=${beforeRole}`), /users and roles/u);
  const present = await save(host, 'present.db');
  assert.match(await refuse(host, `--rev=${state.revision}`, `--file=${present.path}`), /no log proves/u);
  assert.deepEqual(await readState(await host.restore(saved.path)), state);
});

test('a snapshot of a moment is no fresh backup, and replaces none', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMemberHost(t, '3.6');
  const client = await host.start();
  const revision = await put(client, 'a', '1');
  await put(client, 'a', '2');
  const backups = join(host.root, 'backups');
  await mkdir(backups);
  const { path } = await save(host, 'moment.db', `--rev=${revision}`);
  await copyFile(path, join(backups, 'copy.db'));
  await writeFile(join(backups, 'copy.db.gz'), gzipSync(await readFile(path)));
  assert.match((await host.run('triage', `--backups=${backups}`)).stdout, /there is no good backup/u);
  assert.equal((await host.run('snapshot', 'list', backups)).stdout.match(/a past moment/gu)?.length, 2);
  assert.equal((await host.run('snapshot', 'verify', path)).code, 0);
  assert.match((await host.run('snapshot', 'save', path, `--rev=${revision}`)).stderr, /replaces no file/u);
  assert.equal((await host.run('snapshot', 'save', `--dir=${backups}`, `--rev=${revision}`)).code, 64);
  await host.restore(path);
  await save(host, 'backups/fresh.db');
  assert.match((await host.run('triage', `--backups=${backups}`, '-w', 'json')).stdout, /fresh\.db/u);
});

test('rescue --rev goes back to a moment, with the logins of then', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const host = await createMemberHost(t, '3.4');
  const open = await host.start();
  await open.auth.userAdd({ name: 'root', password: 'then' });
  await open.auth.roleAdd('root');
  await open.auth.userGrantRole('root', 'root');
  await open.auth.enable();
  const login = (password: string) =>
    connect(t, { endpoints: [host.endpoint], user: { name: 'root', password } });
  const client = login('then');
  await put(client, 'a', '1');
  const state = await passMoment(client);
  await client.kv.deleteRange(everyKey);
  await compactAll(client);
  await client.auth.userChangePassword({ name: 'root', password: 'now' });
  const words = ['rescue', `--rev=${state.revision}`, '--yes'];
  assert.match((await host.run(...words, '--user=root:now')).stderr, /stop etcd on all hosts first/u);
  await host.stop();
  const { code, stdout, stderr } = await host.run(...words);
  assert.equal(code, 0, stderr);
  assert.match(stdout + stderr, /Throws away every write after revision 2: 3 revisions/u);
  assert.deepEqual(await readdir(host.temporary), []);
  await host.start();
  assert.deepEqual(await readState(login('then')), state);
});
