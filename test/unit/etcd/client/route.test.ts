import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { test } from 'node:test';
import { findRoute } from '../../../../source/etcd/client/route.js';

const [first, second, balancer] = ['http://192.0.2.1:2379', 'http://192.0.2.2:2379', 'http://192.0.2.9:2379'];

/** @param starts the start time of the process that serves member 1's metrics at each URL. No request is sent */
async function judge(
  endpoints: readonly string[],
  listed: readonly string[],
  starts: Record<string, number> = {},
) {
  const members = listed.map((url, at) => ({
    id: BigInt(at + 1),
    clientURLs: [url],
    peerURLs: [],
    isLearner: false,
  }));
  const readMetricsPage = async (url: string) =>
    url in starts
      ? `etcd_server_id{server_id="1"} 1\netcd_server_has_leader 1\nprocess_start_time_seconds ${starts[url]}\n`
      : Promise.reject(new Error('no metrics'));
  return findRoute(endpoints, members, { readMetricsPage, timeoutMs: 1_000 });
}

test('a listed endpoint is no tunnel, and a balancer only if the same process is at its listed URL', async () => {
  const listed = [first, second];
  assert.equal(await judge([first], listed), 'direct');
  assert.equal(await judge([balancer], listed, { [balancer]: 7, [first]: 7 }), 'direct');
  assert.equal(await judge([balancer], listed, { [balancer]: 7, [first]: 8 }), 'tunnel');
  assert.equal(await judge([balancer], listed), 'tunnel');
});

test('a loopback endpoint vouches for no other host, even if the cluster lists it', async (t) => {
  const server = createServer().listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const local = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  assert.equal(await judge([local], [first], { [local]: 7, [first]: 7 }), 'tunnel');
  assert.equal(await judge([local, first], [first, second]), 'tunnel');
  assert.equal(await judge([local], [local, second]), 'loopback');
});
