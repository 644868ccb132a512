/** A watch whose stream stays open and loses its events. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer } from 'node:http2';
import { type TestContext, test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { freePorts } from '../../support/network/free-ports.js';
import { startProgram } from '../../support/program/run-program.js';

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
