import assert from 'node:assert/strict';
import { setImmediate } from 'node:timers/promises';
import type { Services } from '../../../../source/inspector/effects/services.js';
import { sharedTicks } from '../../../../source/inspector/effects/shared-ticks.js';
import { runMembersEffect } from '../../../../source/inspector/members/effects/run.js';
import { collectEvidenceRepeatedly } from '../../../../source/triage/collect/collect-repeatedly.js';
import { probes } from '../../../../source/triage/collect/probe-list.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { test } from '../../../support/untimed-test.js';

test('a command runs each probe of the list once', async (t) => {
  const reads = probes.map((probe) => t.mock.method(probe, 'read', async () => ({})));
  const client = new FakeClient(demoCluster).up();
  await collectEvidenceRepeatedly({ client, signal: t.signal, nowMs: () => 1_000, pause: async () => {} });
  assert.deepEqual(new Set(reads.map(({ mock }) => mock.callCount())), new Set([1]));
});

test('the inspector gives its first verdict before any probe, and checks this host once a minute, or less often at rest', async (t) => {
  const reads = probes.map((probe) => t.mock.method(probe, 'read', async () => ({})));
  let nowMs = 1_000;
  const services: Services = {
    client: new FakeClient(demoCluster).up(),
    signal: t.signal,
    environment: {},
    nowMs: () => nowMs,
    after: () => () => {},
  };
  let previous: ClusterEvidence | undefined;
  const refresh = async (isAsked = false) => {
    const effect = { type: 'probe', previous, rereadsCertificates: isAsked, isLive: false } as const;
    previous = await new Promise<ClusterEvidence>((resolve) =>
      runMembersEffect(effect, services, (event) => event.type === 'probed' && resolve(event.evidence)),
    );
    await setImmediate();
    nowMs += 5_000;
  };
  const countSlowRuns = () =>
    reads.filter((_, index) => probes[index]?.pace).reduce((sum, { mock }) => sum + mock.callCount(), 0);
  await refresh();
  assert.ok(reads.every(({ mock }) => mock.callCount() === 0));
  while (nowMs < 100_000) {
    await refresh();
  }
  assert.equal(countSlowRuns(), 3, 'two checks of the host, and one count of the leases');
  await refresh(true);
  assert.equal(countSlowRuns(), 5, 'the operator has asked for a refresh');
  sharedTicks(services).isAtRest = true;
  while (nowMs < 420_000) {
    await refresh();
  }
  assert.equal(countSlowRuns(), 6, 'one check of the host in 320 s at rest');
});
