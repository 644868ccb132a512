import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { readPeerRevision, requestPeerCluster } from '../../../../../source/etcd/client/peer-port.js';
import { test } from '../../../../support/untimed-test.js';

const options = { tls: { ca: undefined, cert: undefined, key: undefined }, timeoutMs: 1_000 };

async function serve(t: TestContext, listener: RequestListener) {
  const server = createServer(listener).listen(0, '127.0.0.1');
  t.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return { server, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

test('a peer port gives its cluster, its members and its revision', async (t) => {
  const { url } = await serve(t, async (request, response) => {
    response.setHeader('X-Etcd-Cluster-ID', 'ff');
    response.end(
      (await text(request)) === '{"revision":0}'
        ? '{"header":{"revision":42}}'
        : '[{"id":7,"peerURLs":["http://m1:2380"],"name":"münchen"}]',
    );
  });
  const cluster = await requestPeerCluster(url, options);
  assert.ok('members' in cluster);
  assert.deepEqual([cluster.clusterId, cluster.members.map(({ name }) => name)], [255n, ['münchen']]);
  assert.equal(await readPeerRevision(url, options), 42);
});

test('a failed request to a peer port says whether it was connected', async (t) => {
  const ask = async (listener: RequestListener, signal?: AbortSignal) =>
    requestPeerCluster((await serve(t, listener)).url, { ...options, signal });
  const failed = { isConnected: true, outcome: 'failed', status: 200 };
  assert.deepEqual(await ask((_, response) => response.writeHead(500).end()), { ...failed, status: 500 });
  assert.deepEqual(await ask(({ socket }, response) => response.write('[', () => socket.end())), failed);
  assert.deepEqual(await ask(({ socket }) => socket.destroy()), { isConnected: true, outcome: 'ECONNRESET' });
  const late = new AbortController();
  assert.deepEqual(await ask(() => late.abort(), late.signal), { isConnected: true, outcome: 'timeout' });
  const { server, url } = await serve(t, () => undefined);
  await once(server.close(), 'close');
  assert.deepEqual(await requestPeerCluster(url, options), { isConnected: false, outcome: 'ECONNREFUSED' });
  assert.deepEqual(await requestPeerCluster('', options), { isConnected: false, outcome: 'failed' });
});
