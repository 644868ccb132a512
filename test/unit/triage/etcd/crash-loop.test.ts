import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crashLoopRule } from '../../../../source/triage/rules/logs/crash-loop.js';
import {
  clusterOf,
  dayMs,
  hostOf,
  observed,
  probedAtMs,
  withMetrics,
} from '../../../support/triage/cluster-evidence.js';

/** The pod's twelfth restart was a minute ago, after a run of five minutes and a pause. */
function judge(isStopped: boolean, pauseMs: number, uptimeMs = 200 * dayMs) {
  const startMs = probedAtMs - 60_000;
  const endMs = startMs - pauseMs;
  const run = {
    startMs: endMs - 300_000,
    endMs,
    hasServed: true,
    isStopped,
    fatal: undefined,
    cause: undefined,
  };
  const evidence = clusterOf([withMetrics(1, { startedAtSeconds: startMs / 1000 })], {
    host: { ...hostOf(), clock: observed({ nowMs: probedAtMs, uptimeMs, writes: [] }) },
    hostLog: {
      ...observed({ failedRuns: [run], restarts: 12, slowRequests: undefined }),
      readAtMs: probedAtMs,
    },
  });
  return crashLoopRule.judge(evidence)[0]?.code;
}

test("the restarts of a pod's life are a loop only if the kubelet has backed off", () => {
  assert.deepEqual(
    [judge(true, 12_000), judge(true, 300_000)],
    ['member-restarted', 'member-keeps-stopping'],
  );
  assert.deepEqual(
    [judge(false, 12_000), judge(false, 21_000)],
    ['member-restarted', 'member-keeps-crashing'],
  );
});

test('a reboot is no back-off', () => {
  assert.equal(judge(true, 300_000, 120_000), 'member-restarted');
});
