import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findMoment } from '../../../../source/keyspace/history/find-moment.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';

test('a time is refused with the reason when the Leases are encrypted', async () => {
  const keys = { '/registry/leases/kube-system/kube-scheduler': 'k8s:enc:aescbc:v1:key1:0123456789abcdef' };
  const client = new FakeClient({ ...demoCluster, keys }).up();
  const found = await findMoment({ kind: 'time', atMs: 1e12 }, { client, clock: [], nowMs: 1e12 + 600_000 });
  assert.match(
    found.kind === 'refused' ? found.reason : '',
    /Leases .* encrypted at rest with aescbc, key key1/u,
  );
});
