import assert from 'node:assert/strict';
import { test } from 'node:test';
import { haveEtcd } from '../support/etcd/etcd-binaries.js';
import { startEtcd } from '../support/etcd/start-etcd.js';
import { runProgram } from '../support/program/run-program.js';

const node = (name: string, status: string): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name },
    status: { conditions: [{ type: 'Ready', status }] },
  });

test('kube get --unhealthy lists only objects with problems', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(() => etcd.stop());
  await etcd.etcdctl('put', '/registry/minions/up', node('up', 'True'));
  await etcd.etcdctl('put', '/registry/minions/down', node('down', 'False'));
  const get = ['kube', 'get', 'nodes', '-o', 'name', `--endpoints=${etcd.endpoints.join()}`];
  assert.equal((await runProgram(get)).stdout, 'node/down\nnode/up\n');
  assert.deepEqual(await runProgram([...get, '--unhealthy']), { code: 0, stdout: 'node/down\n', stderr: '' });
  const { stdout: help } = await runProgram(['kube', '--help']);
  assert.match(help, /--unhealthy /u);
});

test('kube serve and kube logs refuse the flags that they would ignore', async () => {
  for (const line of ['serve --namespace shop', 'logs web --backups /b', 'logs web --identity /k']) {
    const argv = line.split(' ');
    const { code, stderr } = await runProgram(['kube', ...argv, '--endpoints=unix:///no-such-socket']);
    assert.equal(code, 64, stderr);
    assert.ok(stderr.includes(`kube ${argv[0]} does not take ${argv.at(-2)}`), stderr);
  }
});
