import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildProbeFailure } from '../../../source/host/probe-result.js';
import { omitObjects } from '../../../source/triage/collect/kubernetes/observe.js';
import { diagnose } from '../../../source/triage/diagnose.js';
import { findKubernetes, type Observations } from '../../../source/triage/evidence/observations.js';
import { decideOutcome } from '../../../source/triage/result/outcome.js';
import { machineRules } from '../../support/real-hosts/outages.js';
import { readRecordings } from '../../support/real-hosts/recording.js';

const recordings = [...readRecordings()];
const decide = (observations: Observations, isRequired = false) =>
  decideOutcome(diagnose(observations, machineRules), isRequired);

test('the verdict and the exit code of each recorded outage agree with its first line', () => {
  for (const [name, { observations }] of recordings) {
    const severity = diagnose(observations, machineRules).headline?.severity ?? 'ok';
    const { verdict, exitCode } = decide(observations);
    assert.equal(verdict, severity, name);
    const codes = { ok: [0], warning: [1], critical: [2, 3], unknown: [3] };
    assert.ok(codes[severity].includes(exitCode), `${name}: ${severity}, exit code ${exitCode}`);
    if (exitCode === 3 && severity === 'critical') {
      assert.ok(!observations.etcd.members.some(({ status }) => status.known), name);
    }
  }
});

test('objects that are late or forbidden count only for a full check', () => {
  const [, { observations }] =
    recordings.find(([, each]) => diagnose(each.observations, machineRules).headline === undefined) ??
    assert.fail();
  const evidence = findKubernetes(observations) ?? assert.fail();
  const { host, etcd, hostApiServer, probedAtMs } = evidence;
  for (const kubernetes of [
    buildProbeFailure('failed', 'permission denied'),
    { known: true, value: omitObjects({ host, etcd, hostApiServer }, 'late', probedAtMs) } as const,
  ]) {
    assert.deepEqual(decide({ ...observations, kubernetes }), {
      verdict: 'ok',
      etcdVerdict: 'ok',
      kubernetesVerdict: 'unknown',
      exitCode: 0,
    });
    assert.equal(decide({ ...observations, kubernetes }, true).exitCode, 3);
  }
});
