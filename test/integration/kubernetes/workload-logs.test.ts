import assert from 'node:assert/strict';
import { appendFile, mkdir, rm } from 'node:fs/promises';
import { test } from 'node:test';
import { clientOf } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { createHostTree } from '../../support/hosts/host-tree.js';
import { encodeObject } from '../../support/kubernetes/encode-object.js';
import { type StoredValue, storeObject } from '../../support/kubernetes/workloads.js';
import { startProxy } from '../../support/network/tcp-proxy.js';
import { runProgram, startProgram } from '../../support/program/run-program.js';

const deployment = (name: string): StoredValue =>
  storeObject('Deployment', name, 0, {}, { spec: { selector: { matchLabels: { app: name } } } });

const pod = (name: string, app: string, nodeName: string): StoredValue =>
  storeObject('Pod', name, 0, { labels: { app } }, { spec: { nodeName } });

test('kube logs of a workload', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.4' });
  t.after(etcd.stop);
  const [endpoint = ''] = etcd.endpoints;
  const client = clientOf(endpoint);
  t.after(() => client.close());
  const { root, remove } = await createHostTree();
  t.after(remove);
  const put = ({ key, value }: StoredValue) => client.kv.put({ key: Buffer.from(key), value });
  const findDirectory = (name: string, uid = `uid-${name}`) => `${root}/var/log/pods/shop_${name}_${uid}`;
  const log = async (name: string, text: string, uid?: string): Promise<void> => {
    await mkdir(`${findDirectory(name, uid)}/app`, { recursive: true });
    await appendFile(`${findDirectory(name, uid)}/app/0.log`, `2026-11-21T09:00:10.0Z stdout F ${text}\n`);
  };
  const options = { env: { ETCDSCOPE_ROOT: root } };
  const run = (line: string) =>
    runProgram([...line.split(' '), '-n', 'shop', '--endpoints', endpoint], options);
  const namespace = encodeObject('v1', 'Namespace', { metadata: { name: 'shop' } });
  await Promise.all(
    [
      { key: '/registry/namespaces/shop', value: namespace },
      ...['web', 'cart', 'idle'].map(deployment),
      pod('web-1-a', 'web', 'cp1'),
      pod('web-1-b', 'web', 'node-2'),
      pod('web-api-1-a', 'web-api', 'cp1'),
      pod('cart-1-a', 'cart', 'node-3'),
    ].map(put),
  );
  await log('web-1-a', 'first');
  await log('web-1-a', 'second');
  await log('web-api-1-a', 'of another workload');
  await log('web-1-b', 'of an earlier pod of this name', 'other-uid');

  await t.test('prints its pods on this host, and names the others', async () => {
    const { code, stdout, stderr } = await run('logs deploy/web');
    assert.deepEqual([code, stdout], [0, '[pod/web-1-a/app] first\n[pod/web-1-a/app] second\n']);
    assert.match(stderr, /web-1-b {2}on node-2\n.*kubectl -n shop logs web-1-b/su);
  });

  await t.test('fails with the reason if there is nothing to print', async () => {
    for (const [line, reason] of [
      ['logs deploy/cart', /cart-1-a {2}on node-3/u],
      ['logs deploy/idle', /no pod of deploy\/idle/u],
      ['logs deploy/nothing -f', /"nothing" not found/u],
      ['logs deploy/web -c db', /only of app/u],
      ['logs deploy/web --previous', /has not restarted/u],
    ] as const) {
      const { code, stdout, stderr } = await run(line);
      assert.deepEqual([code, stdout], [1, ''], line);
      assert.match(stderr, reason);
    }
  });

  await t.test('follows a rollout, also across an outage of etcd and a compaction', async (st) => {
    const proxy = await startProxy(endpoint);
    st.after(proxy.stop);
    const line = `logs deploy/web -n shop -f --tail 1 --endpoints ${proxy.endpoint}`;
    const program = startProgram(line.split(' '), options);
    st.after(() => program.signal('SIGINT'));
    await program.see('second');
    await log('web-2-a', 'starts');
    await log('web-2-a', 'listens');
    await put(pod('web-2-a', 'web', 'cp1'));
    await program.see('listens');

    await proxy.cut();
    await program.see('new pods are not found', 'stderr');
    await log('web-1-a', 'stops');
    await program.see('stops');
    await put(pod('web-2-b', 'web', 'cp1'));
    await log('web-2-b', 'joins');
    const { header } = await put(pod('web-2-c', 'web', 'node-2'));
    await client.kv.compact({ revision: header?.revision ?? 0, physical: true });
    await proxy.restore();
    await program.see('joins');

    for (const name of ['web-1-a', 'web-2-a', 'web-2-b']) {
      await rm(findDirectory(name), { recursive: true });
    }
    await program.see('waiting for a pod of deploy/web on this host', 'stderr');
    program.signal('SIGINT');
    const { code, stdout } = await program.finished;
    const lines = [
      '1-a/app] second',
      '2-a/app] starts',
      '2-a/app] listens',
      '1-a/app] stops',
      '2-b/app] joins',
    ];
    assert.deepEqual([code, stdout], [0, lines.map((text) => `[pod/web-${text}\n`).join('')]);
  });

  await t.test('reports a restore, and finds the pods of the new history', async (st) => {
    await etcd.etcdctl('snapshot', 'save', `${root}/snapshot.db`);
    await put(pod('web-3-a', 'web', 'cp1'));
    await log('web-3-a', 'lost');
    const program = startProgram(`logs deploy/web -n shop -f --endpoints ${endpoint}`.split(' '), options);
    st.after(() => program.signal('SIGINT'));
    await program.see('lost');
    await etcd.restore(`${root}/snapshot.db`);
    await program.see('the revision went back from', 'stderr');
    const restored = clientOf(endpoint);
    st.after(() => restored.close());
    const { key, value } = pod('web-4-a', 'web', 'cp1');
    await restored.kv.put({ key: Buffer.from(key), value });
    await log('web-4-a', 'restored');
    await program.see('restored');
  });
});
