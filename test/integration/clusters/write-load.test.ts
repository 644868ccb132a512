import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { writeLoad } from '../../../source/actions/plans/load/write-load.js';
import type { LoadStep } from '../../../source/actions/plans/plan.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { createAuthority, loopbackHosts } from '../../support/etcd/certificates.js';
import { connect } from '../../support/etcd/connect.js';
import { chooseVersions, etcdVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';

const never = new AbortController().signal;
const authority = await createAuthority();
after(authority.remove);

function stepFor(endpoints: readonly string[], change: Partial<LoadStep> = {}): LoadStep {
  const members = endpoints.map((endpoint, index) => ({ id: 0n, name: `m${index + 1}`, endpoint }));
  return {
    kind: 'load-test',
    load: 'm',
    perSecond: 1_500,
    writers: 60,
    durationMs: 1_000,
    prefix: '/load/',
    members,
    ...change,
  };
}

const portsOf = (client: EtcdClient) => ({ client, pause: (ms: number) => pause(ms) });

/** All keys below `/load/`, and the leases of the cluster. */
async function countLeft(client: EtcdClient): Promise<readonly number[]> {
  const { count } = await client.kv.range({ key: Buffer.from('/load/'), rangeEnd: Buffer.from('/load0') });
  return [count, (await client.lease.list()).leases.length];
}

for (const version of chooseVersions(etcdVersions)) {
  test(`etcd ${version}: a load is written with TLS and a login, and removed`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const server = await authority.issue({ commonName: 'm1', hosts: loopbackHosts });
    const etcd = await startEtcd({
      version,
      members: 3,
      tls: { server, authorityFile: authority.certificateFile },
      auth: { rootPassword: 'x' },
    });
    t.after(etcd.stop);
    const ca = Buffer.from(authority.certificate);
    const tls = { ca, certificate: undefined, key: undefined, serverName: undefined, skipVerify: false };
    const { endpoints } = etcd;
    const client = connect(t, { endpoints, tls, user: { name: 'root', password: 'x' } });
    const before = (await client.kv.range({ key: Buffer.from('a') })).header?.revision ?? 0;

    const { figures, leftForMs } = await writeLoad(stepFor(endpoints), portsOf(client), never, () => {});
    assert.equal(figures.failure, undefined);
    assert.ok(figures.writes > 0 && figures.writes <= 1_500, `${figures.writes} writes`);
    assert.equal(leftForMs, 0);
    assert.deepEqual(await countLeft(client), [0, 0]);
    // Every write is a revision of its own, and so are the first one and the removal of each lease's keys.
    const written = ((await client.kv.range({ key: Buffer.from('a') })).header?.revision ?? 0) - before;
    assert.ok(written > figures.writes && written <= figures.writes + 3, `${written} revisions`);
  });
}

test('a load ends early when it is stopped, and when the cluster refuses it', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({
    version: '3.6',
    flags: ['--quota-backend-bytes=4000000', '--max-concurrent-streams=7'],
  });
  t.after(etcd.stop);
  const client = connect(t, { endpoints: etcd.endpoints });
  const long = stepFor(etcd.endpoints, { durationMs: 300_000 });

  const stop = new AbortController();
  const stopped = await writeLoad(
    long,
    portsOf(client),
    stop.signal,
    ({ writes }) => writes > 100 && stop.abort(),
  );
  assert.ok(stopped.figures.writes > 100);
  assert.equal(stopped.figures.failure, undefined);
  assert.deepEqual(await countLeft(client), [0, 0]);

  const full = await writeLoad(long, portsOf(client), never, () => {});
  assert.match(full.figures.failure ?? '', /NOSPACE/u);
  assert.deepEqual(await countLeft(client), [0, 0]);
});

test('a user who may not write below the prefix learns why', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', auth: { rootPassword: 'x' } });
  t.after(etcd.stop);
  await etcd.etcdctl('role', 'add', 'reader');
  await etcd.etcdctl('role', 'grant-permission', 'reader', 'read', '/', '--prefix');
  await etcd.etcdctl('user', 'add', 'ann:x');
  await etcd.etcdctl('user', 'grant-role', 'ann', 'reader');
  const client = connect(t, { endpoints: etcd.endpoints, user: { name: 'ann', password: 'x' } });
  const running = writeLoad(stepFor(etcd.endpoints), portsOf(client), never, () => {});
  await assert.rejects(running, { kind: 'permission-denied' });
});

test('the keys of a load whose client is gone belong to leases that end soon', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const cutOff = connect(t, { endpoints: etcd.endpoints });
  const client = connect(t, { endpoints: etcd.endpoints });
  const step = stepFor(etcd.endpoints);
  const { figures, leftForMs } = await writeLoad(step, portsOf(cutOff), never, ({ writes, elapsedMs }) => {
    // On a busy machine, the load can end before it has written that much.
    if (writes > 100 || elapsedMs >= step.durationMs) {
      cutOff.close();
    }
  });
  assert.ok(leftForMs > 0);
  const [keys = 0] = await countLeft(client);
  assert.ok(keys > figures.writes, 'the first key and each acknowledged write are left');
  const { leases } = await client.lease.list();
  assert.ok(leases.length > 0);
  for (const { id } of leases) {
    assert.ok((await client.lease.timeToLive({ id })).ttl <= 33, 'the keys last too long');
  }
});
