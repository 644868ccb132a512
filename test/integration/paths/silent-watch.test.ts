/** A watch whose stream stays open and loses its events. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer } from 'node:http2';
import { type TestContext, test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { startGrpcProxy } from '../../support/etcd/start-proxy.js';
import { eventually } from '../../support/eventually.js';
import { freePorts } from '../../support/network/free-ports.js';
import { runProgram, startProgram } from '../../support/program/run-program.js';

/** Forwards gRPC. While `isLossy` is set, a watch stream gets only its first response. */
async function startLossyProxy(t: TestContext, target: string) {
  const [port] = await freePorts(1);
  const proxy = { endpoint: `http://127.0.0.1:${port}`, isLossy: true, heal: () => {} };
  const session = connect(target).on('error', () => {});
  const server = createServer().on('stream', (near, headers) => {
    const far = session.request(headers).on('error', () => {});
    let trailers = {};
    let responses = 0;
    near.on('error', () => {}).on('close', () => far.close());
    near.on('wantTrailers', () => near.sendTrailers(trailers)).pipe(far);
    far.on('response', (response) => near.destroyed || near.respond(response, { waitForTrailers: true }));
    far.on('trailers', (received) => {
      trailers = received;
    });
    far.on('end', () => near.end());
    far.on('data', (bytes) => {
      const isLost = proxy.isLossy && headers[':path']?.endsWith('/Watch') && responses++ > 0;
      return isLost || near.destroyed || near.write(bytes);
    });
    if (headers[':path']?.endsWith('/Watch')) {
      proxy.heal = () => {
        proxy.isLossy = false;
        near.destroy();
      };
    }
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  t.after(() => {
    session.destroy();
    server.close();
  });
  return proxy;
}

for (const [change, ...request] of [
  ['an update', 'put', '/app/a', 'new'],
  ['a deletion', 'del', '/app/a'],
] as const) {
  test(`the tail says that it has missed ${change}, and delivers it once the stream works`, async (t) => {
    if (!haveEtcd(t, '3.6')) {
      return;
    }
    const etcd = await startEtcd({ version: '3.6' });
    t.after(etcd.stop);
    await etcd.etcdctl('put', '/app/a', 'old');
    const proxy = await startLossyProxy(t, etcd.endpoints[0] ?? '');
    const watch = startProgram(['watch', '/app/', '--max-events=1', `--endpoints=${proxy.endpoint}`]);
    t.after(() => watch.signal('SIGKILL'));
    await watch.see('following', 'stderr');
    await etcd.etcdctl(...request);
    await watch.see('delivers nothing although its keys have changed', 'stderr');
    proxy.heal();
    const { code, stdout } = await watch.finished;
    assert.equal(code, 0);
    assert.match(stdout, /\/app\/a .*rev 3/u);
  });
}

test('a member without a leader is not live behind a proxy, and its reads have a warning', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', members: 2 });
  t.after(etcd.stop);
  const [first = ''] = etcd.endpoints;
  await etcd.etcdctl('put', '/a', 'old');
  const proxy = await startGrpcProxy('3.6', [first]);
  t.after(() => proxy.end('SIGKILL'));
  const at = [`--endpoints=${proxy.endpoint}`, '--command-timeout=2s'];
  const watch = startProgram(['watch', '/a', '--max-events=1', ...at]);
  t.after(() => watch.signal('SIGKILL'));
  await watch.see('following', 'stderr');
  await etcd.kill(1);
  await watch.see('interrupted', 'stderr');
  await eventually('the warning', async () => {
    const { code, stdout, stderr } = await runProgram(['get', '/a', `--endpoints=${first}`]);
    return code === 2 && stdout === '/a\nold\n' && stderr.includes('sees no leader');
  });
  await etcd.restart();
  await eventually('a write', () => etcd.etcdctl('put', '/a', 'new').then(Boolean, () => false));
  assert.match((await watch.finished).stdout, /\/a .*new/u);
});
