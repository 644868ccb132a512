import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planReplacement } from '../../../../source/actions/plans/replacement-plan.js';
import { readMetricsPage } from '../../../../source/etcd/metrics/reading.js';
import { summarizeReadings } from '../../../../source/etcd/metrics/summarize-readings.js';
import type { MemberEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { writeExamplePage } from '../../../support/etcd/example-page.js';
import {
  clusterOf,
  healthyPage,
  memberId,
  memberOf,
  observed,
  probedAtMs,
  silentMember,
  withMetrics,
} from '../../../support/triage/cluster-evidence.js';
import { assertRefusals } from './assert-refusals.js';

/** The metrics of m1, which has received this many bytes from m3 so far. */
function readMetrics(bytes: number, atMs: number) {
  const values = { [`etcd_network_peer_received_bytes_total{From="${memberId(3).toString(16)}"}`]: bytes };
  const reading = readMetricsPage(writeExamplePage({ ...healthyPage(1), values }), atMs);
  assert.ok(reading);
  return reading;
}

function check(newBytes: number) {
  const earlier = readMetrics(1_000, probedAtMs - 2_000);
  const metrics = observed(summarizeReadings('', readMetrics(1_000 + newBytes, probedAtMs), [earlier]));
  const lost = silentMember(3);
  const evidence = clusterOf([memberOf(1, { metrics }), memberOf(2), lost]);
  const planned = planReplacement({ evidence, contextName: 'prod', remembered: [] }, lost, undefined);
  assert.ok(planned.kind === 'plan', planned.kind);
  return planned.plan.checks;
}

test('a silent member is not replaced while another member receives its Raft messages', () => {
  assertRefusals(check(1), /m3 runs: m1 hears from it/u);
  assertRefusals(check(0));
});

test('a member that was not probed is replaced only if metrics could show that it runs', () => {
  const checkUnprobed = (first: MemberEvidence) => {
    const lost = silentMember(3, 'not-asked');
    const evidence = clusterOf([first, memberOf(2), lost]);
    const planned = planReplacement({ evidence, contextName: 'prod', remembered: [] }, lost, undefined);
    assert.ok(planned.kind === 'plan', planned.kind);
    return planned.plan.checks;
  };
  assertRefusals(checkUnprobed(memberOf(1)), /nothing shows that m3 is lost: .*etcdscope member remove/u);
  assertRefusals(checkUnprobed(withMetrics(1, {}, { ms: 2_000 })));
});
