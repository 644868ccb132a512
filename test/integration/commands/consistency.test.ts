/** Commands that print keys exit with code 0 only if a quorum has confirmed their data. */

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { chooseVersions, type EtcdVersion, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { startGrpcProxy } from '../../support/etcd/start-proxy.js';
import { eventuallySucceeds } from '../../support/eventually.js';
import { type PeerProxy, startPeerProxy } from '../../support/network/peer-network.js';
import { runProgram } from '../../support/program/run-program.js';
import { readEndpointStatus, waitForLeadership } from '../../support/triage/endpoint-status.js';

const run = (endpoints: string | undefined, line: string) =>
  runProgram([...line.split(' '), `--endpoints=${endpoints}`]);
const get = 'get /app/db --print-value-only';

async function startCluster(t: TestContext, version: EtcdVersion) {
  const proxies: PeerProxy[] = [];
  t.after(() => proxies.map((proxy) => proxy.stop()));
  const advertisePeer = async (url: string) => {
    const proxy = await startPeerProxy(url);
    proxies.push(proxy);
    return proxy.url;
  };
  const etcd = await startEtcd({ version, members: 3, advertisePeer });
  t.after(etcd.stop);
  const list = await etcd.etcdctl('member', 'list');
  const ids = [1, 2, 3].map((each) => new RegExp(`^(\\w+), started, m${each},`, 'mu').exec(list)?.[1] ?? '');
  const cutOff = (index: number): void => {
    for (const [at, proxy] of proxies.slice(-3).entries()) {
      for (const id of at === index ? ids : [ids[index] ?? '']) {
        proxy.block(id);
      }
    }
  };
  return { etcd, cutOff };
}

async function putObject(etcd: RunningEtcd, key: string, kind: string, metadata: object, data = {}) {
  await etcd.etcdctl(
    'put',
    `/registry/${key}`,
    JSON.stringify({ kind, apiVersion: 'v1', metadata, ...data }),
  );
}

for (const version of chooseVersions(['3.4', '3.6'])) {
  test(`${version}: a member that was cut off gives its data with exit code 2`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { etcd, cutOff } = await startCluster(t, version);
    await etcd.etcdctl('put', '/app/db', 'first');
    await putObject(etcd, 'namespaces/default', 'Namespace', { name: 'default' });
    for (const size of ['1', '2']) {
      const metadata = { name: 'app', namespace: 'default' };
      await putObject(etcd, 'configmaps/default/app', 'ConfigMap', metadata, { data: { size } });
    }
    await putObject(etcd, 'configmaps/default/gone', 'ConfigMap', { name: 'gone', namespace: 'default' });
    await etcd.etcdctl('del', '/registry/configmaps/default/gone');
    await etcd.etcdctl('put', '/app/db', 'old');
    const index = ((await readEndpointStatus(etcd)).leaderIndex + 1) % 3;
    const alone = etcd.endpoints[index];
    const others = etcd.endpoints.filter((each) => each !== alone);
    assert.deepEqual(await run(alone, get), { code: 0, stdout: 'old\n', stderr: '' });
    cutOff(index);
    await waitForLeadership(t, [alone ?? ''], 'no leader');
    await eventuallySucceeds('the others take a write', async () => {
      assert.equal((await run(others.join(), 'ctl put /app/db new')).code, 0);
    });

    const lines: readonly (readonly [line: string, output: RegExp, code?: number])[] = [
      [get, /^old\n$/u],
      ['get /app/ --prefix --count-only', /1/u],
      ['tree /app/', /db/u],
      ['du /app/', /1/u],
      ['search missing', /^$/u, 1],
      ['damaged --yes', /(?:)/u],
      ['history /app/db', /old/u],
      ['diff /app/db', /\+old/u, 1],
      [`export /app/ ${join(etcd.directory, 'app.json')} --overwrite`, /exported 1 key/u],
      ['lease list', /(?:)/u],
      ['kube get cm', /^app /mu],
      ['kube describe cm app', /^Name: +app/mu],
      ['kube history cm/app', /size/u],
      ['kube diff cm/app', /size/u, 1],
      ['kube rollback cm/app', /size: "1"/u],
      ['kube undelete cm/gone', /name: gone/u],
      ['undelete /registry/configmaps/default/gone', /name: gone/u],
    ];
    for (const [line, output, code = 0] of lines) {
      const stale = await run(alone, line);
      assert.equal(stale.code, 2, `${line}: ${stale.stderr}`);
      assert.match(stale.stdout, output, line);
      assert.equal(
        stale.stderr.match(/sees no leader, so the cluster may have newer data/gu)?.length,
        1,
        line,
      );
      const accepted = await run(alone, `${line} --consistency s`);
      assert.equal(accepted.code, code, `${line}: ${accepted.stderr}`);
      assert.doesNotMatch(accepted.stderr, /no leader/u, line);
    }
    assert.deepEqual(await run(alone, `${get} --rev 2`), { code: 0, stdout: 'first\n', stderr: '' });
    assert.equal((await run(alone, `${get} --rev 0`)).code, 2);
    const refused = await run(alone, `${get} --consistency l`);
    assert.deepEqual([refused.code, refused.stdout], [1, '']);
    assert.deepEqual(await run([alone, ...others].join(), get), { code: 0, stdout: 'new\n', stderr: '' });
    const save = (name: string) => `snapshot save ${join(etcd.directory, name)}`;
    const readSaved = async (name: string) =>
      (await runProgram([...get.split(' '), '--file', join(etcd.directory, name)])).stdout;
    for (const place of ['a new file', 'an existing file']) {
      const stale = await run(alone, save('old.db'));
      assert.equal(stale.code, 2, `${place}: ${stale.stderr}`);
      assert.match(stale.stderr, /sees no leader.*--consistency s/u);
    }
    assert.equal(await readSaved('old.db'), 'old\n');
    const accepted = await run(alone, `${save('accepted.db')} --consistency s`);
    assert.deepEqual([accepted.code, accepted.stderr], [0, '']);
    assert.equal((await run(alone, `${save('refused.db')} --consistency l`)).code, 1);
    assert.ok(!existsSync(join(etcd.directory, 'refused.db')));
    assert.equal((await run([alone, ...others].join(), save('new.db'))).code, 0);
    assert.equal(await readSaved('new.db'), 'new\n');
  });
}

test('a proxy gives no cached value with exit code 0, and its data without a quorum', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', members: 2 });
  t.after(etcd.stop);
  const proxy = await startGrpcProxy('3.6', etcd.endpoints.slice(0, 1));
  t.after(() => proxy.end('SIGKILL'));
  for (const value of ['old', 'new']) {
    await etcd.etcdctl('put', '/app/db', value);
    assert.deepEqual(await run(proxy.endpoint, get), { code: 0, stdout: `${value}\n`, stderr: '' });
  }
  await etcd.kill(1);
  const { code, stdout, stderr } = await run(proxy.endpoint, `${get} --command-timeout=8s`);
  assert.deepEqual([code, stdout], [2, 'new\n'], stderr);
  for (const [flag, expected] of [
    ['', 2],
    [' --consistency s', 0],
    [' --consistency l', 1],
  ] as const) {
    const saved = await run(etcd.endpoints[0], `snapshot save --dir ${etcd.directory}${flag}`);
    assert.equal(saved.code, expected, saved.stderr);
  }
});

test('a user who may read only one prefix gets exit code 0', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', auth: { rootPassword: 'root' } });
  t.after(etcd.stop);
  for (const line of [
    'put /app/db one',
    'user add app:secret',
    'role add app',
    'role grant-permission app read /app/ --prefix',
    'user grant-role app app',
  ]) {
    await etcd.etcdctl(...line.split(' '));
  }
  for (const line of [get, 'tree /app/', 'history /app/db', 'search db /app/']) {
    const { code, stderr } = await run(etcd.endpoints[0], `${line} --user=app:secret`);
    assert.equal(code, 0, `${line}: ${stderr}`);
  }
});
