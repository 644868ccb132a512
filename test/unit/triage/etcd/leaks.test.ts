import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { leaksRule } from '../../../../source/triage/rules/load/leaks.js';
import { runRule } from '../../../../source/triage/rules/rule.js';
import { clusterOf, withMetrics } from '../../../support/triage/cluster-evidence.js';

const judge = (evidence: ClusterEvidence): string =>
  runRule(leaksRule, evidence)
    .map(({ severity, code }) => `${severity} ${code}`)
    .join();

test('a pile of watchers is a warning only if few clients hold it', () => {
  const judgeWatchers = (watchers: number, streams: number, files: number) => {
    const values = {
      etcd_debugging_mvcc_watcher_total: watchers,
      etcd_debugging_mvcc_watch_stream_total: streams,
      process_open_fds: files,
    };
    return judge(clusterOf([withMetrics(1, { values })]));
  };
  assert.equal(judgeWatchers(200_000, 1, 5_000), 'warning many-watchers');
  assert.equal(judgeWatchers(200_000, 200_000, 40), 'warning many-watchers');
  assert.equal(judgeWatchers(200_000, 5_000, 5_000), 'ok many-watchers');
  assert.equal(judgeWatchers(20_000, 1, 40), 'ok many-watchers');
});

test('a pile of leases is a warning only without keys, and needs no growth', () => {
  const judgeLeases = (leases: ClusterEvidence['leases']) => judge(clusterOf([withMetrics(1)], { leases }));
  const judgeCount = (count: number, unused: number) =>
    judgeLeases({ known: true, value: { count, unused } });
  assert.equal(judgeCount(100_000, 100_000), 'warning leases-growing');
  assert.equal(judgeCount(20_000, 20_000), 'ok leases-growing');
  assert.equal(judgeCount(500_000, 0), '');
  assert.equal(judgeLeases({ known: false, why: { reason: 'timeout', message: 'late' } }), 'ok leaks-ok');
});

test('the metrics show a pile whose list has timed out', () => {
  const leases = { known: false, why: { reason: 'timeout', message: 'late' } } as const;
  const judgeKeys = (keys: number) => {
    const values = { etcd_debugging_lease_granted_total: 900_000, etcd_debugging_mvcc_keys_total: keys };
    return judge(clusterOf([withMetrics(1, { values })], { leases }));
  };
  assert.equal(judgeKeys(20), 'warning leases-growing');
  assert.equal(judgeKeys(900_000), 'ok leaks-ok');
});
