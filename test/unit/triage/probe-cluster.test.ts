import assert from 'node:assert/strict';
import { probeCluster } from '../../../source/triage/collect/probe-cluster.js';
import { demoCluster } from '../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../support/inspector/fake-client.js';
import { test } from '../../support/untimed-test.js';

test('the first probe reads this host once, before the cluster responds, and reports its failure', async (t) => {
  const readHost = t.mock.fn(() => Promise.reject(Object.assign(new Error('I/O error'), { code: 'EIO' })));
  const client = new FakeClient(demoCluster).up();
  const probing = probeCluster({ client, readHost, signal: t.signal, nowMs: () => 1_000 });
  assert.equal(readHost.mock.callCount(), 1);
  const { hostFiles, membership } = await probing;
  assert.equal(readHost.mock.callCount(), 1);
  assert.equal(hostFiles?.known, false);
  assert.equal(membership.known, true);
});
