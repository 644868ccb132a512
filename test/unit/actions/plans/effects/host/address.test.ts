import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import type { TestContext } from 'node:test';
import { fakeNetwork } from '../../../../../support/hosts/fake-network.js';
import { hostOf } from '../../../../../support/triage/cluster-evidence.js';
import { test } from '../../../../../support/untimed-test.js';
import { assertChecks } from '../assert-checks.js';
import { createHost } from './example-hosts.js';

const move = { kind: 'changes-address', from: '192.0.2.1', to: '192.0.2.51', port: undefined } as const;

async function createMovedHost(t: TestContext, ...links: readonly string[]) {
  const host = await createHost(t);
  await fakeNetwork(t, host, links);
  return host;
}

test('a host moves to the only address that it has', async (t) => {
  const { check } = await createMovedHost(t, 'eth0 192.0.2.51/24');
  assertChecks(await check(move), [
    'passed',
    /192\.0\.2\.51 is a floating address, or that 192\.0\.2\.1 will come back/u,
  ]);
  assertChecks(await check({ ...move, to: '192.0.2.52' }), [
    'failed',
    /does not have 192\.0\.2\.52: give the host 192\.0\.2\.52 again/u,
  ]);
});

test('a move is a doubt if the old address may come back', async (t) => {
  const { check } = await createMovedHost(t, 'eth0 192.0.2.51/24');
  const { etcd } = hostOf({ peerUrls: ['https://192.0.2.1:2380', 'https://192.0.2.51:2380'] });
  assertChecks(await check(move, { etcd }), [
    'doubt uncertain-move',
    /etcd name both addresses.* 192\.0\.2\.1 may come back/u,
  ]);
});

test('a clone does not move while the original serves its port at the old address', async (t) => {
  const { check } = await createMovedHost(t, 'eth0 192.0.2.51/24');
  const original = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  t.after(() => original.close());
  await once(original, 'listening');
  const { port } = original.address() as AddressInfo;
  assertChecks(await check({ ...move, from: '127.0.0.1', port }), [
    'failed',
    new RegExp(`another host serves port ${port} at the old address 127.0.0.1: if this host is a clone`, 'u'),
  ]);
  // While the test holds the port, no other process can listen on it at the wildcard address.
  assertChecks(await check({ ...move, from: '127.0.0.2', port }), ['passed', /127\.0\.0\.2/u]);
});
