import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReadSeries } from '../../../../source/triage/evidence/load/stalls.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import { memberId, memberOf, notRead, silentMember } from '../../../support/triage/cluster-evidence.js';
import {
  lossyTraffic,
  readsOf,
  seriesMetricsOf,
  statusesOf,
  withReadSeries,
} from '../../../support/triage/read-series.js';

const findSeverity = (change: Partial<ReadSeries>) =>
  judgeCluster(withReadSeries(change)).find(({ code }) => code === 'lossy-peer-network')?.severity;
const slowIndexes = (count: number) => ({ values: { etcd_server_slow_read_indexes_total: count } });
const slowTrips = (count: number) => ({
  roundTrips: { [memberId(2).toString(16)]: [[0.09, count]] as const },
});

test('stalled reads are a warning only with a recent second witness', () => {
  assert.equal(findSeverity({}), 'ok');
  assert.equal(findSeverity({ traffic: lossyTraffic }), 'warning');
  for (const page of [slowIndexes, slowTrips]) {
    assert.equal(findSeverity({ metrics: seriesMetricsOf(page(900)) }), 'ok');
    assert.equal(findSeverity({ metrics: seriesMetricsOf(page(900), page(902)) }), 'warning');
  }
});

test('a starved member, a slow disk and a stall of this program are no packet loss', () => {
  const metrics = seriesMetricsOf(slowIndexes(0), slowIndexes(9));
  for (const statuses of [
    statusesOf(1),
    statusesOf(2),
    statusesOf().filter(({ atMs }) => atMs % 400 === 0),
  ]) {
    assert.equal(findSeverity({ metrics, statuses }), undefined);
  }
  assert.equal(
    findSeverity({ metrics: seriesMetricsOf({ walFsync: [] }, { walFsync: [[0.2, 5]] }) }),
    undefined,
  );
  assert.equal(findSeverity({ metrics: metrics.slice(0, 2) }), undefined);
});

test('retransmissions prove a loss that also delays the status of other members, unless they came at once', () => {
  assert.equal(findSeverity({ statuses: statusesOf(1), traffic: lossyTraffic }), 'warning');
  assert.equal(findSeverity({ statuses: statusesOf(1), traffic: lossyTraffic.slice(1) }), undefined);
});

test('two elections that stall every member are no packet loss', () => {
  const reads = [1, 2, 3].flatMap((ordinal) => readsOf(ordinal, [2, 390, 2, 390, 2]));
  assert.equal(findSeverity({ reads, traffic: lossyTraffic }), undefined);
});

test('packet loss explains a failed read, but not a member that is down', () => {
  const evidence = { ...withReadSeries({ traffic: lossyTraffic }), quorumRead: notRead('no response') };
  const [first] = judgeCluster(evidence);
  assert.deepEqual([first?.severity, first?.code], ['critical', 'lossy-peer-network']);
  const members = [memberOf(1), memberOf(2), silentMember(3)];
  assert.ok(judgeCluster({ ...evidence, members }).every(({ code }) => code !== 'lossy-peer-network'));
});
