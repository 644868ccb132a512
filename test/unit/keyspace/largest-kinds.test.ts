import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RangeBatch } from '../../../source/etcd/ranges/range-batch.js';
import { describeLargestKinds } from '../../../source/keyspace/largest-kinds.js';
import { Budget, defaultRates } from '../../../source/keyspace/tree/budget.js';
import { demoCluster } from '../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../support/inspector/fake-client.js';

async function describeKey(key: string): Promise<string> {
  const { kv } = new FakeClient({ ...demoCluster, keys: { [key]: 'x' } }).up();
  const clock = { nowMs: () => 0, sleep: () => Promise.resolve() };
  const { usage } = await describeLargestKinds({
    reads: {
      range: (request, options) => kv.range(request, options),
      batch: new RangeBatch(kv),
      budget: new Budget(defaultRates, clock),
      nowMs: clock.nowMs,
    },
  });
  return usage.join();
}

test('says where most data is only if there is a directory to name', async () => {
  assert.match(await describeKey('/app/big'), /in 1 key, most in \/app\//u);
  assert.match(await describeKey('/big'), /in 1 key\. The rest/u);
});
