/** etcdctl on the target is the judge of each lease. */

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import {
  Compare,
  Compare_CompareTarget,
  PutRequest,
  RequestOp,
} from '../../../proto/generated/etcdserverpb.js';
import { emptyFolder } from '../../support/empty-folder.js';
import { connect } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { haveKine, startKine } from '../../support/etcd/start-kine.js';
import { eventually } from '../../support/eventually.js';
import { runProgram, startProgram } from '../../support/program/run-program.js';

/** Longer than the shortest lease that a running copy grants. */
const outageMs = 7_000;

async function startPair(t: TestContext) {
  const [source, target] = await Promise.all([startEtcd({ version: '3.6' }), startEtcd({ version: '3.6' })]);
  t.after(source.stop);
  t.after(target.stop);
  const directory = await emptyFolder(t);
  const env = { HOME: directory, XDG_STATE_HOME: directory, XDG_CONFIG_HOME: directory };
  const [from = '', to = ''] = [source.endpoints[0], target.endpoints[0]];
  const args = ['copy', '/app/', '--endpoints', from, '--to', to, '--yes'];
  /** The id in hexadecimal, `none`, or `missing` for the key. */
  const leaseOf = async (name: string): Promise<string> => {
    const id = /"Lease" : (\d+)/u.exec(await target.etcdctl('get', `/app/${name}`, '-w', 'fields'))?.[1];
    return id === undefined ? 'missing' : BigInt(id).toString(16).replace(/^0$/u, 'none');
  };
  const readTimeLeft = async (id: string) =>
    Number(/remaining\((\d+)s\)/u.exec(await target.etcdctl('lease', 'timetolive', id))?.[1]);
  const client = connect(t, { endpoints: [from] });
  return {
    source,
    target,
    env,
    from,
    to,
    leaseOf,
    readTimeLeft,
    assertTimeLeft: async (name: string, least: number, most: number) => {
      const seconds = await readTimeLeft(await leaseOf(name));
      assert.ok(seconds >= least && seconds <= most, `${name} has ${seconds} s left`);
    },
    /** Writes keys with a new lease of the source. */
    putLeased: async (ttl: number, ...names: readonly string[]) => {
      const { id } = await client.lease.grant({ ttl });
      for (const name of names) {
        await client.kv.put({ key: Buffer.from(`/app/${name}`), value: Buffer.from('1'), lease: id });
      }
      return { id, hex: id.toString(16) };
    },
    keepAlive: (id: bigint) => {
      const timer = setInterval(() => client.lease.keepAliveOnce(id).catch(() => undefined), 300);
      t.after(() => clearInterval(timer));
    },
    once: (...flags: readonly string[]) => runProgram([...args, '--once', ...flags], { env }),
    follow: async (line: readonly string[] = args) => {
      const copy = startProgram(line, { env });
      t.after(() => copy.signal('SIGKILL'));
      await copy.see('following ');
      return copy;
    },
  };
}

test('keys get the time that they have left, and no lease of the target is touched', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { source, target, to, leaseOf, readTimeLeft, assertTimeLeft, putLeased, once } = await startPair(t);
  const shared = await putLeased(600, 'a', 'b');
  await putLeased(3_000, 'c');
  await source.etcdctl('put', '/app/d', '1');
  await connect(t, { endpoints: [to] }).lease.grant({ id: shared.id, ttl: 9_000 });
  const { code, stdout, stderr } = await once('--json');
  assert.equal(code, 0, stderr);
  assert.equal(await leaseOf('a'), await leaseOf('b'));
  await assertTimeLeft('a', 500, 600);
  await assertTimeLeft('c', 2_900, 3_000);
  assert.equal(await leaseOf('d'), 'none');
  assert.ok((await readTimeLeft(shared.hex)) > 8_000);
  const expiring: readonly { key: string; expiresAt: string }[] = JSON.parse(stdout).expiringKeys;
  assert.deepEqual(
    expiring.map(({ key }) => key),
    ['/app/a', '/app/b', '/app/c'],
  );
  const leftMs = Date.parse(expiring[2]?.expiresAt ?? '') - Date.now();
  assert.ok(leftMs > 2_900_000 && leftMs <= 3_000_000);
  assert.match(
    (await once()).stdout,
    /3 keys with a lease expire on the target in 9 m.*\n +\/app\/a in 9 m/u,
  );

  assert.equal((await once('--drop-leases')).code, 0);
  assert.equal(await leaseOf('a'), 'none');
  assert.equal((await once()).code, 3, 'a permanent key of the target gets no lease without --replace');
  await target.etcdctl('put', '/app/a', '1', '--lease', shared.hex);
  assert.equal((await once('--replace')).code, 0);
  await assertTimeLeft('a', 500, 600);
  assert.ok((await readTimeLeft(shared.hex)) > 8_000);
});

test('a running copy follows leases, and renews them through an outage of the source', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { source, target, leaseOf, assertTimeLeft, putLeased, keepAlive, follow } = await startPair(t);
  const short = await putLeased(6, 'short');
  keepAlive(short.id);
  await source.etcdctl('put', '/app/a', '1');
  const copy = await follow();
  const first = await putLeased(600, 'a', 'b');
  await eventually('a gains a lease', async () => (await leaseOf('b')) !== 'missing');
  const shared = await leaseOf('b');
  assert.equal(await leaseOf('a'), shared);
  const long = await putLeased(3_000, 'a', 'c');
  await source.etcdctl('put', '/app/c', '2');
  await eventually('c loses its lease', async () => (await leaseOf('c')) === 'none');
  await assertTimeLeft('a', 2_900, 3_000);
  await source.etcdctl('lease', 'revoke', first.hex);
  await eventually(
    'the lease is gone',
    async () => !(await target.etcdctl('lease', 'list')).includes(shared),
  );
  assert.equal(await leaseOf('b'), 'missing');

  const before = await leaseOf('short');
  // A graceful stop takes seconds in which the watch runs and renewals fail, so the source itself may end the lease.
  await source.kill();
  await pause(outageMs);
  assert.equal(await leaseOf('short'), before);
  await source.restart();
  await target.etcdctl('lease', 'revoke', before);
  await eventually('the key is back', async () => (await leaseOf('short')) !== 'missing');
  await source.etcdctl('lease', 'keep-alive', '--once', long.hex);
  copy.signal('SIGINT');
  const { code, stdout, stderr } = await copy.finished;
  assert.equal(code, 0, stdout + stderr);
  await assertTimeLeft('a', 2_993, 3_000);
  await eventually('nothing renews it', async () => (await leaseOf('short')) === 'missing');
});

test('a resumed copy finds its leases, and restores what has expired or never had a lease', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { source, target, leaseOf, assertTimeLeft, putLeased, follow, once } = await startPair(t);
  await putLeased(600, 'a', 'b');
  await putLeased(600, 'expired');
  const kill = async (copy: Awaited<ReturnType<typeof follow>>) => {
    copy.signal('SIGKILL');
    await copy.finished;
  };
  await kill(await follow());
  const kept = await leaseOf('a');
  await target.etcdctl('lease', 'revoke', await leaseOf('expired'));
  await kill(await follow());
  assert.equal(await leaseOf('a'), kept);
  await assertTimeLeft('expired', 500, 600);

  // 0.5.0 left permanent keys, and a checkpoint that says nothing about leases.
  const mark = JSON.parse(await target.etcdctl('get', '/app/etcdscope-copy', '--print-value-only'));
  await target.etcdctl('put', '/app/a', '1');
  await target.etcdctl('put', '/app/b', '1');
  await target.etcdctl('put', '/app/etcdscope-copy', JSON.stringify({ ...mark, hasLeases: undefined }));
  await source.etcdctl('put', '/other', '1');
  await source.etcdctl('compact', String(mark.revision + 1));
  const { code, stderr } = await once();
  assert.equal(code, 0, stderr);
  await assertTimeLeft('a', 500, 600);
  assert.equal(await leaseOf('a'), await leaseOf('b'));
});

test('make-mirror --rev keeps leases, also the leases of an earlier run', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { target, from, to, leaseOf, assertTimeLeft, putLeased, keepAlive, follow, once } =
    await startPair(t);
  keepAlive((await putLeased(20, 'old')).id);
  await once();
  const mirror = await follow(['make-mirror', to, '--prefix=/app/', '--rev=3', '--endpoints', from, '--yes']);
  await putLeased(600, 'new');
  await eventually('the new key', async () => (await leaseOf('new')) !== 'missing');
  await target.etcdctl('lease', 'revoke', await leaseOf('old'));
  await eventually('the old key is back', async () => (await leaseOf('old')) !== 'missing');
  mirror.signal('SIGINT');
  const { stdout, stderr } = await mirror.finished;
  assert.match(stdout + stderr, /2 keys with a lease expire on the target/u);
  await assertTimeLeft('new', 500, 600);
});

test("on kine, a lease's id is its TTL", async (t) => {
  if (!haveEtcd(t, '3.6') || !haveKine(t)) {
    return;
  }
  const { env, to, assertTimeLeft } = await startPair(t);
  const kine = await startKine(await emptyFolder(t));
  t.after(() => kine.end('SIGKILL'));
  const key = Buffer.from('/app/event');
  await connect(t, { endpoints: [kine.endpoint], isVerbatim: true }).kv.txn({
    compare: [Compare.create({ key, target: Compare_CompareTarget.MOD, modRevision: 0 })],
    success: [RequestOp.create({ requestPut: PutRequest.create({ key, value: key, lease: 3_660n }) })],
  });
  const args = ['copy', '/app/', '--endpoints', kine.endpoint, '--to', to, '--once', '--yes'];
  const { code, stderr } = await runProgram(args, { env });
  assert.equal(code, 0, stderr);
  await assertTimeLeft('event', 3_500, 3_660);
});
