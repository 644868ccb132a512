import assert from 'node:assert/strict';
import { mkdir, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { runProgram, startProgram } from '../../support/program/run-program.js';
import { everyKey, startHost } from './rescue-host.js';
import { connect } from './stopped-member.js';

type Run = ReturnType<typeof runProgram>;

async function assertDone(run: Run): Promise<string> {
  const { code, stdout, stderr } = await run;
  assert.equal(code, 0, stdout + stderr);
  return stdout;
}

async function assertRefused(run: Run, reason: RegExp): Promise<void> {
  const { code, stdout, stderr } = await run;
  assert.equal(code, 1, stdout + stderr);
  assert.match(stderr, reason);
}

const put = ({ kv }: EtcdClient, key: string, value = 'v') =>
  eventually(`${key} is written`, () =>
    kv.put({ key: Buffer.from(key), value: Buffer.from(value) }).catch(() => false),
  );

const listKeys = async ({ kv }: EtcdClient) =>
  (await kv.range(everyKey)).kvs.map(({ key }) => Buffer.from(key).toString());

/** Starts a cluster of one. Those that advertise one peer URL are twins. */
async function startOther(t: TestContext, peerUrl?: string) {
  const etcd = await startEtcd({
    version: '3.6',
    flags: ['--initial-cluster-token=twins'],
    advertisePeer: async (url) => peerUrl ?? url,
  });
  t.after(etcd.stop);
  const [endpoint = ''] = etcd.endpoints;
  return { endpoint, client: connect(t, endpoint) };
}

test("a twin's backup needs --allow-other-cluster, and the cluster's own backup does not", async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { host, client, data, peerUrl, run, powerOff } = await startHost(t, '3.6', 1, [
    '--initial-cluster-token=twins',
  ]);
  const twin = await startOther(t, peerUrl);
  await Promise.all([put(client, '/prod'), put(twin.client, '/staging')]);
  const [own, other] = [join(host.root, 'own.db'), join(host.root, 'other.db')];
  await assertDone(run('snapshot', 'save', own));
  await assertDone(run('snapshot', 'save', other, '--endpoints', twin.endpoint));
  const flag = /another cluster.*--allow-other-cluster/u;

  const undelete = ['undelete', '--prefix', '/', '--file', other, '--yes'];
  await assertRefused(run(...undelete), flag);
  assert.deepEqual(await listKeys(client), ['/prod']);
  await assertDone(run(...undelete, '--allow-other-cluster'));
  assert.deepEqual(await listKeys(client), ['/prod', '/staging']);

  const settings = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a', namespace: 'default' } };
  await client.kv.put({
    key: Buffer.from('/registry/configmaps/default/a'),
    value: Buffer.from(JSON.stringify(settings)),
  });
  const rollback = ['kube', 'rollback', 'cm/a', '--file', other];
  await assertRefused(run(...rollback), flag);
  await assertRefused(
    run(...rollback, '--allow-other-cluster'),
    /kube history \S+ .*--file=\S+ .*lists its revisions/u,
  );

  await powerOff();
  const restoreBeside = (backup: string) =>
    run('snapshot', 'restore', backup, '--data-dir', `${backup}.etcd`, '--bump-revision=0');
  const [foreign, fitting] = [await restoreBeside(other), await restoreBeside(own)];
  assert.deepEqual([foreign.code, fitting.code], [0, 0]);
  assert.match(foreign.stderr, /warning: the backup is of another cluster/u);
  assert.doesNotMatch(foreign.stdout + fitting.stderr, /warning: the backup/u);

  await assertRefused(run('rescue', other, '--yes'), flag);
  assert.deepEqual(await readdir(data), ['member']);
  await assertDone(run('rescue', other, '--dry-run', '--allow-other-cluster'));
  await assertDone(run('rescue', own, '--dry-run'));

  await rename(data, `${data}.old`);
  await assertRefused(run('snapshot', 'restore', other, '--data-dir', data, '--yes'), flag);
  await assertDone(
    run('snapshot', 'restore', other, '--data-dir', join(host.root, 'trial'), '--bump-revision=0'),
  );
  await assertDone(run('snapshot', 'restore', own, '--data-dir', data, '--bump-revision=0'));

  await rm(join(data, 'member'), { recursive: true });
  await mkdir(join(data, 'member/snap'), { recursive: true });
  await mkdir(join(data, 'member/wal'));
  await writeFile(join(data, 'member/snap/db'), Buffer.alloc(32_768, 7));
  await assertRefused(run('rescue', '--backups', other, '--yes'), flag);
  await assertDone(run('rescue', '--backups', own, '--dry-run'));
});

test("the endpoints of another cluster neither hide nor replace this host's cluster", async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { etcd, host, client, data, env, run, powerOff } = await startHost(t, '3.6', 3);
  const staging = await startOther(t);
  await Promise.all([put(client, '/prod'), put(staging.client, '/staging')]);
  const backup = join(host.root, 'backup.db');
  await assertDone(run('snapshot', 'save', backup));
  await powerOff();
  await put(connect(t, etcd.endpoints[1]), '/later');
  const runAt = (endpoint = '', ...words: readonly string[]) =>
    runProgram(words, { env: { ...env, ETCDCTL_ENDPOINTS: endpoint } });
  assert.equal(
    JSON.parse(await assertDone(runAt(etcd.endpoints[0], 'recover', '-w', 'json'))).quorum,
    'held',
  );

  await rename(data, join(host.root, 'aside'));
  await assertRefused(runAt(etcd.endpoints[0], 'rescue', backup, '--yes'), /the cluster works/u);
  await assertRefused(
    runAt(etcd.endpoints[0], 'snapshot', 'restore', backup, '--data-dir', data),
    /second cluster/u,
  );
  await rm(data, { recursive: true, force: true });
  await rename(join(host.root, 'aside'), data);

  await etcd.kill();
  assert.notEqual(
    JSON.parse(await assertDone(runAt(staging.endpoint, 'recover', '-w', 'json'))).quorum,
    'held',
  );
  await assertRefused(runAt(staging.endpoint, 'rejoin', '--accept-loss', '--yes'), /--allow-other-cluster/u);
  assert.equal((await staging.client.cluster.memberList()).members.length, 1);
  await assertDone(runAt(staging.endpoint, 'rescue', '--yes'));
});

test('either side of a split brain joins the other, and only with --accept-loss', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { etcd, host, client, peerUrl, run, powerOff, start } = await startHost(t, '3.6', 3);
  const [oldUrl = ''] =
    (await client.cluster.memberList()).members.find(({ name }) => name === 'm2')?.peerURLs ?? [];
  await put(client, '/shared');
  const backup = join(host.root, 'backup.db');
  await assertDone(run('snapshot', 'save', backup));
  await powerOff();
  await etcd.kill();
  const printed =
    /^etcdscope (rejoin .*)$/mu.exec(await assertDone(run('rescue', backup, '--yes')))?.[1]?.split(' ') ?? [];
  const rescued = await start();
  await Promise.all([etcd.restartMember(1), etcd.restartMember(2)]);
  const old = connect(t, etcd.endpoints[1]);
  await put(connect(t, etcd.endpoints[0]), '/rescued');
  await put(old, '/old-1');
  await put(old, '/old-2');

  const onOld = ['--data-dir', join(etcd.directory, 'm2'), '--dry-run'];
  await assertRefused(run('rejoin', peerUrl, ...onOld), /--accept-loss/u);
  assert.match(await assertDone(run(...printed, ...onOld)), /Join m2 to the cluster of m1/u);

  await assertDone(run('rejoin', oldUrl, '--accept-loss', '--dry-run'));
  await rescued.end('SIGKILL');
  await assertRefused(run('rejoin', '--yes'), /writes that the cluster lacks.*--accept-loss/u);
  await assertDone(run('rejoin', oldUrl, '--accept-loss', '--yes'));
  await start();
  await assertDone(run('member', 'promote', peerUrl, '--wait', '--yes'));
  assert.deepEqual(await listKeys(connect(t, etcd.endpoints[0])), ['/old-1', '/old-2', '/shared']);
});

test("copy takes twins for two clusters, and does not resume from a twin's progress key", async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const source = await startOther(t);
  const peerUrl = (await source.client.cluster.memberList()).members[0]?.peerURLs[0];
  const [twin, target] = await Promise.all([startOther(t, peerUrl), startOther(t, peerUrl)]);
  await Promise.all([
    put(source.client, '/app/a', 'source'),
    put(twin.client, '/app/a', 'twin'),
    put(target.client, '/own'),
  ]);
  const copy = (from: string) => ['copy', '/app/', '--endpoints', from, '--to', target.endpoint, '--yes'];
  assert.match((await runProgram([...copy(target.endpoint), '--once'])).stderr, /same cluster/u);
  const running = startProgram(copy(source.endpoint));
  t.after(() => running.signal('SIGKILL'));
  await eventually('the key is copied', async () => (await listKeys(target.client)).includes('/app/a'));
  running.signal('SIGKILL');
  await running.finished;

  const { code, stdout } = await runProgram([...copy(twin.endpoint), '--once']);
  assert.equal(code, 3);
  assert.match(stdout, /progress key of another copy/u);
  await assertDone(runProgram([...copy(source.endpoint), '--once']));
});
