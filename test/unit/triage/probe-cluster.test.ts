import assert from 'node:assert/strict';
import { EtcdError } from '../../../source/etcd/client/errors.js';
import type { ExaminedHost, HostReport } from '../../../source/triage/collect/host/host-report.js';
import { probeCluster } from '../../../source/triage/collect/probe-cluster.js';
import { findDownMember } from '../../../source/triage/evidence/host/down-member.js';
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

test('a member that stops during a probe is ahead only if the cluster then lacks its revision', async (t) => {
  const classify = async (isReplicated: boolean) => {
    const client = new FakeClient(demoCluster).up();
    const own = client.endpoints[2] ?? '';
    t.mock.method(client.maintenance, 'status', async ({ endpoint = '' }) =>
      endpoint === own
        ? Promise.reject(new EtcdError('unreachable', 'refused', ''))
        : client.store.status(endpoint),
    );
    const etcd = { dataDirectory: '/data', clientUrls: [own], peerUrls: [own.replace(':2379', ':2380')] };
    const examineHost = async (_: unknown, { host }: ExaminedHost) => {
      const stored = { known: true, value: { revision: client.store.revision + 1 } };
      if (isReplicated) {
        client.write('/last', 'write', 0);
      }
      return { host, installations: [{ etcd, stored, isListening: false }] };
    };
    const readHost = async () => ({ installations: [etcd], examineHost }) as unknown as HostReport;
    return findDownMember(await probeCluster({ client, readHost, nowMs: () => 1_000 }))?.data;
  };
  assert.deepEqual([await classify(true), await classify(false)], ['intact', 'ahead']);
});
