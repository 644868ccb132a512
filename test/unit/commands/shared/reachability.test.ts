import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { probeLoopback } from '../../../../source/commands/shared/reachability.js';

test('a server on loopback is found if it responds within the dial timeout of etcdctl', async (t) => {
  const server = createServer().listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const probeAfter = (delayMs: number) => {
    server.prependOnceListener('connection', () => t.mock.timers.tick(delayMs));
    return probeLoopback((server.address() as AddressInfo).port);
  };
  assert.equal(await probeAfter(1_900), 'plain');
  assert.equal(await probeAfter(2_100), 'silence');
});
