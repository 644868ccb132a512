/** A k3s host whose store is a real kine. kubectl, etcdctl and the file system are the judges. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import {
  Compare,
  Compare_CompareTarget,
  PutRequest,
  RangeRequest,
  RequestOp,
} from '../../../proto/generated/etcdserverpb.js';
import { byteSize } from '../../../source/base/text/quantities.js';
import { createEtcdClient } from '../../../source/etcd/client/client.js';
import { systemEnvironment } from '../../../source/etcd/client/environment.js';
import { localConnection } from '../../../source/etcd/connect/options.js';
import { findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { haveKine, startKine } from '../../support/etcd/start-kine.js';
import { haveKubernetes, startApiServer } from '../../support/kubernetes/api-server.js';
import { runProgram } from '../../support/program/run-program.js';
import { makeDirectory } from '../../support/triage/advice.js';
import { problemsIn, triageOnHost } from '../../support/triage/run-triage.js';

async function startHost(t: TestContext) {
  const root = await makeDirectory(t);
  const kine = await startKine(join(root, 'var/lib/rancher/k3s/server'));
  t.after(() => kine.end('SIGKILL'));
  const env = { ETCDSCOPE_ROOT: root, XDG_CONFIG_HOME: root };
  const etcdctl = async (...args: readonly string[]) =>
    (await promisify(execFile)(findEtcd('3.6')?.etcdctl ?? '', [`--endpoints=${kine.endpoint}`, ...args]))
      .stdout;
  return { root, kine, etcdctl, run: (...args: readonly string[]) => runProgram(args, { env }) };
}

test('kine under an API server is found, judged by its own rules, and named when it stops', async (t) => {
  if (!haveKine(t) || !haveKubernetes(t) || !haveEtcd(t, '3.6')) {
    return;
  }
  const { root, kine, run } = await startHost(t);
  const api = await startApiServer(kine.endpoint);
  t.after(api.stop);

  const healthy = await triageOnHost(root, ['--etcd-only']);
  assert.equal(healthy.code, 0);
  assert.deepEqual(
    healthy.findings.map(({ rule, severity }) => `${rule} ${severity}`),
    ['sql-store ok', 'sql-disk ok', 'sql-compaction ok', 'sql-size ok'],
  );
  assert.match((await run('triage', '--all')).stdout, /^● kine .*^● API server/msu);
  assert.equal((await run('health')).code, 0);

  const readRevision = async () =>
    Number(JSON.parse(await api.kubectl(['get', '--raw', '/api/v1/configmaps'])).metadata.resourceVersion);
  const before = await readRevision();
  const [status] = JSON.parse((await run('status', '-w', 'json')).stdout).members;
  assert.ok(before <= status.revision && status.revision <= (await readRevision()), JSON.stringify(status));

  const expectRefusals = async (...commands: readonly string[]) => {
    for (const command of commands) {
      const { code, stdout, stderr } = await run(...command.split(' '));
      assert.deepEqual([code, stdout], [1, ''], command);
      assert.match(stderr, /^etcdscope: .*(?:not available on kine|has no members)/mu, command);
    }
  };
  await expectRefusals('members', 'recover');

  await api.stop();
  await kine.end('SIGKILL');
  const stopped = await triageOnHost(root, ['--etcd-only']);
  assert.deepEqual(problemsIn(stopped), ['sql-store-down cluster']);
  assert.deepEqual(stopped.findings[0]?.commands, ['systemctl status k3s', 'journalctl -u k3s -n 100']);
  assert.doesNotMatch(JSON.stringify(stopped), /recover|rescue|quorum/u);
  assert.match((await run('kube', 'triage')).stdout, /kine does not respond.*systemctl status k3s/su);
  await expectRefusals('recover', 'rescue', 'rejoin');
});

test('a long history is a warning only if it is old, and until it is compacted', async (t) => {
  if (!haveKine(t) || !haveEtcd(t, '3.6')) {
    return;
  }
  const { root, kine, etcdctl } = await startHost(t);
  const client = createEtcdClient({ ...localConnection(kine.endpoint), isVerbatim: true }, systemEnvironment);
  t.after(() => client.close());
  const revisions = new Map<string, number>();
  /** kine only takes the transactions that Kubernetes sends. */
  const write = async (name: string, value: string) => {
    const key = Buffer.from(name);
    const modRevision = revisions.get(name) ?? 0;
    const { header, succeeded } = await client.kv.txn({
      compare: [Compare.create({ key, target: Compare_CompareTarget.MOD, modRevision })],
      success: [RequestOp.create({ requestPut: PutRequest.create({ key, value: Buffer.from(value) }) })],
      failure: modRevision === 0 ? [] : [RequestOp.create({ requestRange: RangeRequest.create({ key }) })],
    });
    assert.ok(succeeded);
    revisions.set(name, header?.revision ?? 0);
  };
  const renew = (minutesAgo: number) =>
    write(
      '/registry/leases/kube-node-lease/n1',
      JSON.stringify({
        apiVersion: 'coordination.k8s.io/v1',
        kind: 'Lease',
        metadata: { name: 'n1', namespace: 'kube-node-lease' },
        spec: { renewTime: new Date(Date.now() - minutesAgo * 60_000).toISOString() },
      }),
    );
  await renew(180);
  await Promise.all(
    Array.from({ length: 4 }, async (_, writer) => {
      for (let count = 0; count < 2_600; count++) {
        await write(`/registry/busy/${writer}`, 'x');
      }
    }),
  );
  // The history is nine minutes long, and then the writes have stopped.
  await renew(171);
  assert.deepEqual(problemsIn(await triageOnHost(root, ['--etcd-only'])), ['sql-no-writes cluster']);

  await renew(0);
  const stalled = await triageOnHost(root, ['--etcd-only']);
  assert.deepEqual(problemsIn(stalled), ['sql-compaction-behind cluster']);
  assert.match(stalled.findings[0]?.title ?? '', /10,4\d\d revisions/u);
  assert.equal(stalled.code, 1);
  const size = stalled.findings.find(({ rule }) => rule === 'sql-size')?.title ?? '';
  assert.ok(size.includes(`state.db ${byteSize((await stat(kine.database)).size)}`), size);

  await etcdctl('compact', '9000');
  await renew(0);
  assert.deepEqual(problemsIn(await triageOnHost(root, ['--etcd-only'])), []);
});
