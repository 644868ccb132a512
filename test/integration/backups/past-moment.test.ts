import assert from 'node:assert/strict';
import { copyFile, mkdir, readdir, readFile, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import {
  AlarmRequest_AlarmAction,
  AlarmType,
  Compare,
  DeleteRangeRequest,
  PutRequest,
  RequestOp,
} from '../../../proto/generated/etcdserverpb.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { bytes, connect } from '../../support/etcd/connect.js';
import { chooseVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { field, int, stored } from '../../support/kubernetes/wire-writer.js';
import { type SeededRandom, seededRandom, testSeed } from '../../support/seeded-random.js';
import { backUp, createMemberHost, fillLogFile, type MemberHost } from './member-host.js';
import { compactAll, put, writeObject } from './writes.js';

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
    alarms: (await maintenance.alarm({ action: AlarmRequest_AlarmAction.GET })).alarms,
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
    // After a compaction of revision 0, etcd 3.5 returns that compaction's hash as the newest one.
    async () =>
      kv.compact({
        revision: Math.max(1, (await put(client, key(), 'c')) - random.below(6)),
        physical: true,
      }),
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
  // An alarm lets deletions pass.
  await client.kv.deleteRange({ key: bytes('last') });
  return state;
}

const setAlarm = ({ maintenance }: EtcdClient, action: AlarmRequest_AlarmAction) =>
  maintenance.alarm({ action, memberID: 1n, alarm: AlarmType.NOSPACE });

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
  assert.match(stderr, /^(?:found .*\n)?etcdscope: .*\.\n$/u);
  return stderr;
}

for (const version of chooseVersions(['3.4', '3.5', '3.6', '3.7'])) {
  test(`etcd ${version}: restored, a snapshot of a moment has the HashKV, leases, users and alarms of then`, async (t) => {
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
    const tooOld = await backUp(host, client, 'backups/too-old.db');
    const firstFile = await fillLogFile(host, client);
    await writeRandomly(client, random, 30);
    const base = await backUp(host, client, 'base.db');
    await writeFile(join(backups, 'base.db.gz'), gzipSync(await readFile(base)));
    await writeRandomly(client, random, 60);
    await setAlarm(client, AlarmRequest_AlarmAction.ACTIVATE);
    const late = await passMoment(client);
    assert.equal(late.alarms.length, 1);
    await writeRandomly(client, random, 10).catch(() => undefined);
    await setAlarm(client, AlarmRequest_AlarmAction.DEACTIVATE);
    await writeRandomly(client, random, 30);
    const tooNew = await backUp(host, client, 'backups/too-new.db');
    await compactAll(client);
    const rev = `--rev=${late.revision}`;
    // The log keeps its beginning and its end.
    await truncate(firstFile, 3_000_000);
    assert.match(
      await refuse(host, rev, `--backups=${tooOld}`),
      /does not reach back to \S+too-old\.db.*--backups PATH.* take \S+too-old\.db as it is/u,
    );
    await rm(firstFile);
    assert.match(await refuse(host, rev, `--backups=${tooNew}`), /too-new\.db is newer than that moment/u);
    const fromBackup = await save(host, 'late.db', rev, `--backups=${backups}`);
    assert.deepEqual([fromBackup.base, fromBackup.compared], [join(backups, 'base.db.gz'), true]);

    await host.stop();
    const down = await save(host, 'down.db', rev, `--backups=${base}`, `--file=${host.data}`);
    assert.deepEqual(await readState(await host.restore(fromBeginning.path)), early);
    for (const { path } of [fromBackup, down]) {
      assert.deepEqual(await readState(await host.restore(path)), late);
    }
  });
}

test('the snapshot that a cluster was restored from is a base, and no other of its former lives', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMemberHost(t, '3.6');
  const first = await host.start();
  await put(first, 'first', 'replaced');
  const stale = await backUp(host, first, 'stale.db');
  await put(first, 'first', 'kept');
  const origin = await backUp(host, first, 'origin.db');
  /** The two lives of the cluster end with the same put, at the same index. */
  const live = async (color: string) => {
    const client = await host.restore(origin);
    await put(client, 'color', color);
    await put(client, 'stays', color);
    await put(client, 'last', 'same');
    return client;
  };
  const sameEnd = await backUp(host, await live('red'), 'same-end.db');
  const client = await live('green');
  await put(client, 'moment', 'now');
  const state = await passMoment(client);
  const rev = `--rev=${state.revision}`;
  await put(client, 'color', 'blue');
  await compactAll(client);
  for (const path of [stale, sameEnd]) {
    const message = await refuse(host, rev, `--backups=${path}`);
    assert.match(message, /of another cluster, or from before a restore/u);
  }
  const { path, base, compared } = await save(host, 'moment.db', rev, `--backups=${host.root}`);
  assert.deepEqual([base, compared], [origin, true]);
  await host.stop();
  const { code, stderr } = await host.run('rescue', origin, rev, '--bump-revision=0', '--yes');
  assert.equal(code, 0, stderr);
  assert.deepEqual(await readState(await host.start()), state);
  assert.deepEqual(await readState(await host.restore(path)), state);
});

test("without a base, etcd's own history gives a moment, which is no fresh backup and replaces none", async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMemberHost(t, '3.6');
  const first = await host.start();
  await put(first, 'first', 'kept');
  const client = await host.restore(await backUp(host, first, 'origin.db'));
  await client.auth.roleAdd('early');
  const beforeRole = await put(client, 'a', '1');
  await client.auth.roleAdd('late');
  await client.lease.grant({ id: 7n, ttl: 3_000 });
  await put(client, 'b', '2', 7n);
  await put(client, 'last', '2');
  const state = await passMoment(client);
  await client.lease.revoke(7n);
  await client.lease.grant({ id: 8n, ttl: 3_000 });
  await put(client, 'c', '3', 8n);
  const rev = `--rev=${state.revision}`;
  const { path, source } = await save(host, 'moment.db', rev);
  assert.equal(source, 'present');
  assert.match(
    await refuse(host, `--rev=${beforeRole}`),
    /users and roles.*no backup is known.*--backups PATH/u,
  );
  await client.lease.grant({ id: 7n, ttl: 4_000 });
  assert.match(await refuse(host, rev), /TTLs of leases/u);
  const restored = await host.restore(path);
  assert.deepEqual(await readState(restored), state);

  const backups = join(host.root, 'backups');
  await mkdir(backups);
  await copyFile(path, join(backups, 'copy.db'));
  await writeFile(join(backups, 'copy.db.gz'), gzipSync(await readFile(path)));
  assert.match((await host.run('triage', `--backups=${backups}`)).stdout, /there is no good backup/u);
  await backUp(host, restored, 'backups/fresh.db');
  const listed = (await host.run('snapshot', 'list', backups)).stdout;
  assert.deepEqual(listed.match(/\S+\.db\S*(?=.*a past moment)/gu)?.sort(), ['copy.db', 'copy.db.gz']);
  assert.match((await host.run('snapshot', 'save', path, rev)).stderr, /replaces no file/u);
});

/** Renews a Lease of Kubernetes, which shows the time. */
function renewAt(client: EtcdClient, atMs: number): Promise<void> {
  const metadata = field(1, field(1, 'kube-scheduler'), field(3, 'kube-system'));
  const spec = field(2, field(4, int(1, Math.floor(atMs / 1000))));
  const lease = stored('coordination.k8s.io/v1', 'Lease', metadata, spec);
  return writeObject(client, '/registry/leases/kube-system/kube-scheduler', lease);
}

test('rescue --at goes back to a moment, with the logins of then', async (t) => {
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
  const momentMs = Math.floor(Date.now() / 1000) * 1000 - 60_000;
  await renewAt(client, momentMs - 2_000);
  await put(client, 'last', '1');
  await renewAt(client, momentMs);
  const state = await passMoment(client);
  await renewAt(client, momentMs + 2_000);
  await renewAt(client, momentMs + 4_000);
  await compactAll(client);
  await client.auth.userChangePassword({ name: 'root', password: 'now' });
  const words = ['rescue', `--at=${new Date(momentMs).toISOString()}`, '--bump-revision=0', '--yes'];
  assert.match((await host.run(...words, '--user=root:now')).stderr, /stop etcd on all hosts first/u);
  await host.stop();
  const { code, stdout, stderr } = await host.run(...words);
  assert.equal(code, 0, stderr);
  assert.match(stdout + stderr, /Throws away every write after revision 4: 4 revisions/u);
  assert.deepEqual(await readdir(host.temporary), []);
  await host.start();
  assert.deepEqual(await readState(login('then')), state);
});
