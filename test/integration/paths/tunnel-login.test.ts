/** The advertised URLs lead to recorders, which stand for other hosts of the operator's own network. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect as connectTcp, createServer, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { createAuthority, loopbackHosts } from '../../support/etcd/certificates.js';
import { connect, failure } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { type EtcdOptions, startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { startProxy } from '../../support/network/tcp-proxy.js';
import { runProgram } from '../../support/program/run-program.js';

const user = { name: 'root', password: 'hunter2' };

/** Passes connections on to the member, and counts the bytes that clients send. */
async function startRecorder(t: TestContext, target: string) {
  const sockets = new Set<Socket>();
  const recorder = { url: '', bytes: 0 };
  const server = createServer((near) => {
    const far = connectTcp(Number(new URL(target).port), '127.0.0.1');
    for (const socket of [near, far]) {
      sockets.add(socket.on('error', () => {}));
    }
    near.on('data', ({ length }) => {
      recorder.bytes += length;
    });
    near.pipe(far).pipe(near);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    server.close();
    for (const socket of sockets) {
      socket.destroy();
    }
  });
  recorder.url = `${new URL(target).protocol}//127.0.0.1:${(server.address() as AddressInfo).port}`;
  return recorder;
}

async function startCluster(t: TestContext, options: Partial<EtcdOptions>) {
  const etcd = await startEtcd({ version: '3.6', auth: { rootPassword: user.password }, ...options });
  t.after(etcd.stop);
  const recorders = await Promise.all(etcd.endpoints.map((endpoint) => startRecorder(t, endpoint)));
  for (const [index, { url }] of recorders.entries()) {
    await etcd.terminate(index);
    await etcd.restartMember(index, [`--advertise-client-urls=${url}`]);
  }
  await eventually('the new URLs', async () => {
    const list = await etcd.etcdctl('member', 'list').catch(() => '');
    return recorders.every(({ url }) => list.includes(url));
  });
  return { etcd, recorders };
}

const run = (endpoint: string, ...args: readonly string[]) =>
  runProgram([...args, '--endpoints', endpoint, '--user', `${user.name}:${user.password}`]);

test('without TLS, a login stays in its tunnel', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { etcd, recorders } = await startCluster(t, { members: 3 });
  const [first = '', second = ''] = recorders.map(({ url }) => url);
  const tunnel = await startProxy(etcd.endpoints[0] ?? '');
  t.after(tunnel.stop);

  await eventually('status', async () => (await run(tunnel.endpoint, 'status')).code === 0);
  const triage = await run(tunnel.endpoint, 'triage', '--all');
  assert.equal(triage.code, 0, triage.stdout);
  assert.match(triage.stdout, /are\s+not\s+probed,\s+because\s+the\s+login/u);
  const put = await run(tunnel.endpoint, 'put', '/a', '1', '--yes');
  assert.equal(put.code, 0, put.stderr);
  const defrag = await run(tunnel.endpoint, 'defrag', '--yes');
  assert.match(defrag.stdout + defrag.stderr, /not probed.*--endpoints/su);

  const client = connect(t, { endpoints: [tunnel.endpoint], otherMembers: [], user });
  await client.cluster.memberList();
  assert.equal((await failure(client.maintenance.status({ endpoint: second }))).kind, 'withheld');
  assert.equal((await failure(client.openBulkConnection(second, t.signal))).kind, 'withheld');
  await tunnel.cut();
  await eventually('no failover', async () => client.connection.kind === 'down');
  assert.deepEqual(
    recorders.map(({ bytes }) => bytes),
    [0, 0, 0],
  );

  assert.equal((await run(first, 'status')).code, 0);
  assert.ok(
    recorders.every(({ bytes }) => bytes > 0),
    'without a tunnel, each member is probed',
  );
});

test('only verified TLS takes a login out of its tunnel', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const authority = await createAuthority();
  t.after(() => authority.remove());
  const server = await authority.issue({ commonName: 'etcd', hosts: loopbackHosts });
  const { etcd, recorders } = await startCluster(t, {
    tls: { server, authorityFile: authority.certificateFile },
  });
  const { url: tunnel } = await startRecorder(t, etcd.endpoints[0] ?? '');
  assert.equal((await run(tunnel, 'status', '--insecure-skip-tls-verify')).code, 0);
  assert.equal(recorders[0]?.bytes, 0);
  assert.equal((await run(tunnel, 'status', '--cacert', authority.certificateFile)).code, 0);
  assert.notEqual(recorders[0]?.bytes, 0);
});
