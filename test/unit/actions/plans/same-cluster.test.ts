import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RangeResponse, ResponseHeader } from '../../../../proto/generated/etcdserverpb.js';
import { planDefragment } from '../../../../source/actions/plans/defragment-plan.js';
import { addIdentity, findReplacedCluster } from '../../../../source/actions/plans/same-cluster.js';
import { clusterId, clusterOf, withStatus } from '../../../support/triage/cluster-evidence.js';
import { fakePorts } from './fake-ports.js';

const connectedSince = (connectedSinceMs: number) => clusterOf([withStatus(1, { connectedSinceMs })]);

/** A cluster without keys, so that only its revision can show a restore. */
function createPortsAt(revision: number) {
  const ports = fakePorts({ probes: [connectedSince(1)] });
  const header = ResponseHeader.create({ clusterId, revision });
  Object.assign(ports.client.kv, { range: async () => RangeResponse.create({ header }) });
  return ports;
}

test('a plan is dropped if the revision is lower after a reconnection, also if no key can be compared', async () => {
  const planned = planDefragment({ evidence: connectedSince(1), contextName: 'test' }, 'all');
  assert.ok(planned.kind === 'plan');
  const plan = await addIdentity(planned.plan, createPortsAt(90));
  const [step] = plan.steps;
  assert.ok(step !== undefined);
  const reconnectAt = (revision: number) =>
    findReplacedCluster(plan, step, connectedSince(2), createPortsAt(revision));
  assert.equal(await reconnectAt(90), undefined);
  assert.equal((await reconnectAt(89))?.kind, 'obsolete');
});
