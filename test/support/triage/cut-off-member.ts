import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { failedChecks } from '../../../source/actions/plans/plan.js';
import { prepareDefragment } from '../../../source/actions/prepare/prepare-plan.js';
import { renderPlain } from '../../../source/messages/render.js';
import { connect } from '../etcd/connect.js';
import type { EtcdVersion } from '../etcd/etcd-binaries.js';
import { startEtcd } from '../etcd/start-etcd.js';
import { eventually } from '../eventually.js';
import { type PeerProxy, startPeerProxy } from '../network/peer-network.js';
import { readEndpointStatus, waitForLeadership } from './endpoint-status.js';
import { problemsIn, triage } from './run-triage.js';

/**
 * A firewall closes the peer port of one member. It still answers clients, but does not count for the quorum:
 * triage says so, and no other member is taken out of service.
 */
export async function findCutOffMember(t: TestContext, version: EtcdVersion): Promise<void> {
  const proxies: PeerProxy[] = [];
  t.after(() => proxies.map((proxy) => proxy.stop()));
  const etcd = await startEtcd({
    version,
    members: 3,
    advertisePeer: async (url) => {
      const proxy = await startPeerProxy(url);
      proxies.push(proxy);
      return proxy.url;
    },
  });
  t.after(etcd.stop);
  await etcd.etcdctl('put', 'k', 'v');
  const list = await etcd.etcdctl('member', 'list');
  const ids = [1, 2, 3].map((each) => new RegExp(`^(\\w+), started, m${each},`, 'mu').exec(list)?.[1] ?? '');
  const { leaderIndex } = await readEndpointStatus(etcd);
  const index = (leaderIndex + 1) % 3;
  for (const [at, proxy] of proxies.slice(-3).entries()) {
    for (const id of at === index ? ids : [ids[index] ?? '']) {
      proxy.block(id);
    }
  }
  await waitForLeadership(t, etcd.endpoints.slice(index, index + 1), 'no leader');
  const found = await triage(etcd.endpoints);
  assert.deepEqual(problemsIn(found), [`leader-disagreement m${index + 1}`]);
  assert.ok(found.findings[0]?.title.endsWith(`m${leaderIndex + 1}`));
  assert.match(found.findings[0]?.why ?? '', /the next failure stops the cluster$/u);
  assert.ok(found.findings.some((finding) => finding.title === 'quorum 2/3, survives 0 failures'));

  const client = connect(t, { endpoints: etcd.endpoints });
  const planned = await prepareDefragment({ client, nowMs: Date.now }, 'test');
  assert.ok(planned.kind === 'plan');
  const reasons = failedChecks(planned.plan.checks).map(({ text }) => text);
  assert.ok(
    reasons.includes(`m${index + 1} has no contact with the leader`),
    reasons.map(renderPlain).join('; '),
  );

  for (const proxy of proxies) {
    proxy.unblock();
  }
  await eventually('all is healthy again', async () => (await triage(etcd.endpoints)).code === 0);
}
