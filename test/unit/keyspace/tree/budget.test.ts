import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { describe, test } from 'node:test';
import { createEtcdClient } from '../../../../source/etcd/client/client.js';
import { systemEnvironment } from '../../../../source/etcd/client/environment.js';
import { createLazyClient } from '../../../../source/etcd/client/lazy-client.js';
import { localConnection } from '../../../../source/etcd/connect/options.js';
import { Budget, ratesFor } from '../../../../source/keyspace/tree/budget.js';
import { temporaryDirectory } from '../../../support/node-core/temporary-backend.js';

function clockOf() {
  const clock = {
    now: 0,
    slept: 0,
    nowMs: () => clock.now,
    sleep: (delayMs: number) => {
      clock.now += delayMs;
      clock.slept += delayMs;
      return Promise.resolve();
    },
  };
  return clock;
}

describe('budget', () => {
  const rates = { requestsPerSecond: 10, keysPerSecond: 1_000, savedSeconds: 2 };

  test('paces the reads of a member, but not those of a file', async (t) => {
    const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
    t.after(() => server.close());
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    for (const socketPath of [undefined, `${temporaryDirectory(t)}/etcd.sock`]) {
      const options = { ...localConnection(`http://127.0.0.1:${port}`), socketPath };
      const client = createEtcdClient(options, systemEnvironment);
      for (const each of [client, createLazyClient(options, async () => client, Date.now)]) {
        each.close();
        const clock = clockOf();
        const budget = new Budget(ratesFor(each), clock);
        budget.countKeysVisited(100_000_000);
        await budget.waitForRequest(undefined);
        assert.equal(clock.slept > 0, socketPath === undefined);
        assert.equal(budget.isPaced, socketPath === undefined);
      }
    }
  });

  test('allows a burst, then paces requests', async () => {
    const clock = clockOf();
    const budget = new Budget(rates, clock);
    for (let count = 0; count < 20; count += 1) {
      await budget.waitForRequest(undefined);
    }
    assert.equal(clock.slept, 0);
    for (let count = 0; count < 10; count += 1) {
      await budget.waitForRequest(undefined);
    }
    assert.equal(clock.slept, 1_000);
  });

  test('waits longer after a request that exceeded the budget', async () => {
    const clock = clockOf();
    const budget = new Budget(rates, clock);
    await budget.waitForRequest(undefined);
    budget.countKeysVisited(5_000);
    await budget.waitForRequest(undefined);
    assert.equal(clock.slept, 3_000);
  });

  test('reports the used share of requests or keys, whichever is greater, and each use', async () => {
    const clock = clockOf();
    let uses = 0;
    const budget = new Budget(rates, clock, () => {
      uses += 1;
    });
    assert.equal(budget.usedShare, 0);
    for (let count = 0; count < 5; count += 1) {
      await budget.waitForRequest(undefined);
    }
    assert.equal(budget.usedShare, 0.25);
    budget.countKeysVisited(1_000);
    assert.equal(budget.usedShare, 0.5);
    budget.countKeysVisited(9_000);
    assert.equal(budget.usedShare, 1);
    assert.equal(uses, 7);
    // 10,000 of 2,000 are used. After nine seconds half of the burst is available again.
    clock.now = 9_000;
    assert.equal(budget.usedShare, 0.5);
  });

  test('limits the burst', async () => {
    const clock = clockOf();
    const budget = new Budget(rates, clock);
    clock.now = 3_600_000;
    budget.countKeysVisited(2_500);
    assert.equal(budget.waitMs, 500);
  });
});
