import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startNodeCluster } from '../../support/etcd/node-cluster.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runProgram } from '../../support/program/run-program.js';

test('the last member of a bundled cluster is rescued from its own data, once it is stopped', async (t) => {
  const cluster = await startNodeCluster(3);
  t.after(cluster.stop);
  const [survivor, ...lost] = cluster.members;
  assert.ok(survivor);
  const env = { HOME: temporaryDirectory(t), ETCDCTL_DIAL_TIMEOUT: '2s', ETCDCTL_COMMAND_TIMEOUT: '5s' };
  const run = (...args: string[]) => runProgram([...args, `--endpoints=${survivor.address}`], { env });
  const rescue = () => run('rescue', `--data-dir=${survivor.dataDirectory}`, '--yes');
  assert.equal((await run('put', '/kept', 'value', '--yes')).code, 0);
  await Promise.all(lost.map((member) => member.end('SIGKILL')));
  assert.notEqual((await rescue()).code, 0, 'the survivor still runs');

  await survivor.end('SIGKILL');
  const { code, stdout, stderr } = await rescue();
  assert.equal(code, 0, stdout + stderr);
  await survivor.start();
  assert.equal((await run('put', '/new', 'alone', '--yes')).code, 0);
  assert.match((await run('get', '/kept')).stdout, /value/u);
});
