import assert from 'node:assert/strict';
import { test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { haveKubernetes } from '../../support/kubernetes/api-server.js';
import { runPowerCuts } from '../power-cuts/run-power-cuts.js';

test('after a power cut triage names the cause, and a rescue proves no wrong key', async (t) => {
  if (!haveEtcd(t, '3.6') || !haveKubernetes(t)) {
    return;
  }
  const outcomes = await runPowerCuts({
    // Lost writes, a stale database, a cut log, a changed log, and damage of both files.
    seeds: [3, 9, 11, 12, 16],
    versions: ['3.6'],
    apiServerEvery: 16,
    report: (line) => t.diagnostic(line),
  });
  assert.deepEqual(
    outcomes.flatMap(({ failures }) => failures),
    [],
  );
});
