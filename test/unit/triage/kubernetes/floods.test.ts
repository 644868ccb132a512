import assert from 'node:assert/strict';
import { test } from 'node:test';
import { triageBudget } from '../../../../source/triage/collect/kubernetes/probe-storage.js';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import { exampleFaults } from '../../../support/kubernetes/example-faults.js';
import { type FakeObject, judgeFake } from '../../../support/kubernetes/fake-kubernetes.js';
import { kubernetesWith, nowMs, timeBefore } from '../../../support/kubernetes/objects.js';
import { clusterOf, dayMs, membersOf } from '../../../support/triage/cluster-evidence.js';

/** In the order of their keys, the events take the reasons in turn. */
const createEvents = (namespace: string, count: number, reasons: readonly string[]) =>
  Array.from({ length: count }, (_, index) => ({
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { name: `web.${String(index).padStart(5, '0')}`, namespace },
    source: { component: 'kubelet' },
    reason: reasons[index % reasons.length],
  }));

async function describeFlood(objects: readonly FakeObject[], budget = triageBudget): Promise<string> {
  const findings = await judgeFake(kubernetesWith(objects, { budget }), nowMs);
  return formatFacts(
    findings.find(({ code }) => code === 'event-flood')?.evidence ?? assert.fail('no flood'),
  );
}

test('writers whose keys alternate get their shares of a flood', async () => {
  const reasons = ['Evicted', 'FailedMount'];
  const evidence = await describeFlood(createEvents('batch', 2_000, reasons));
  for (const reason of reasons) {
    const share = Number(new RegExp(`kubelet \\(${reason}, (\\d+)`, 'u').exec(evidence)?.[1]);
    assert.ok(Math.abs(share - 50) <= 5, evidence);
  }
});

test('a flood that was read in part names the namespace of its sample, and no share of a writer', async () => {
  const events = [...createEvents('batch', 1_000, ['Evicted']), ...createEvents('ci', 2_000, ['Pulled'])];
  const evidence = await describeFlood(events, { ...triageBudget, values: 200 });
  assert.match(evidence, /only \d+ were read, and the rest can have other writers/u);
  assert.match(evidence, /in namespace batch, was written by kubelet \(Evicted\)$/u);
});

test('the largest kind is a remark without advice if it takes little of the quota', async () => {
  for (const flooded of exampleFaults.floods) {
    const findings = await judgeFake({ ...flooded, etcd: clusterOf(membersOf(3)) }, nowMs);
    const { severity, next, commands } =
      findings.find(({ code }) => code.endsWith('-flood')) ?? assert.fail();
    assert.deepEqual([severity, next, commands], ['ok', '', undefined]);
  }
});

test('more than an event per second is a storm with any quota', async () => {
  const findings = await judgeFake(kubernetesWith(createEvents('batch', 5_000, ['Evicted'])), nowMs);
  assert.equal(findings.find(({ code }) => code === 'event-flood')?.severity, 'warning');
});

test('an object near the size limit is a warning only if it may be growing', async () => {
  const judge = async (days: readonly number[], immutable = false) => {
    const managedFields = days.map((age) => ({ manager: 'helm', time: timeBefore(age * dayMs) }));
    const metadata = { name: 'dashboards', namespace: 'shop', managedFields };
    const object = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata,
      immutable,
      data: { all: 'x'.repeat(1e6) },
    };
    const findings = await judgeFake(kubernetesWith([object]), nowMs);
    return findings.find(({ code }) => code === 'object-near-size-limit')?.severity;
  };
  assert.deepEqual([await judge([300, 1]), await judge([])], ['warning', 'warning']);
  assert.deepEqual([await judge([300]), await judge([1], true)], ['ok', 'ok']);
});
