import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findValue } from '../../../source/host/probe-result.js';
import { diagnose } from '../../../source/triage/diagnose.js';
import { findFindingKey, findHostLog } from '../../../source/triage/result/finding-targets.js';
import { showKubelet } from '../../../source/triage/rules/steps/host-commands.js';
import { machineRules } from '../../support/real-hosts/outages.js';
import { readRecordings } from '../../support/real-hosts/recording.js';

const recordings = new Map(readRecordings());

function diagnoseOutage(name: string) {
  const { observations } = recordings.get(name) ?? assert.fail(`no recording ${name}`);
  const { headline, findings, chain } = diagnose(observations, machineRules);
  const evidence = findValue(observations.kubernetes);
  assert.ok(headline !== undefined && evidence !== undefined);
  const counts = { nodes: undefined, pods: undefined, gaps: [], isReading: false };
  const check = { kind: 'judged', root: '/registry/', evidence, findings, chain, ...counts } as const;
  return { headline, etcd: observations.etcd, check };
}

for (const [outage, program] of Object.entries({
  'api-unknown-flag': 'kube-apiserver',
  'api-etcd-port': 'kube-apiserver',
  'damaged-database': 'etcd',
  'etcd-data-dir': 'etcd',
  'hostname-changed': 'kubelet',
  'kubelet-removed-flag': 'kubelet',
  'pause-image-missing': 'kubelet',
  'scheduler-flag': 'kube-scheduler',
})) {
  test(`the outage ${outage} opens the log of ${program}`, () => {
    const { headline, etcd, check } = diagnoseOutage(outage);
    assert.equal(findHostLog(headline, etcd, check)?.name, program);
  });
}

test('the log of another node is not replaced by a log of this host', () => {
  const { headline, etcd, check } = diagnoseOutage('scheduler-flag');
  const findLog = (node: string) =>
    findHostLog({ ...headline, commands: showKubelet(check.evidence.host, node) }, etcd, check)?.name;
  assert.deepEqual([findLog('m1'), findLog('m2')], ['kubelet', undefined]);
});

test('an object has the key under which the API server stores it', () => {
  const { headline, check } = diagnoseOutage('scheduler-flag');
  assert.equal(findFindingKey(headline, check), '/registry/pods/kube-system/kube-scheduler-m1');
  assert.equal(
    findFindingKey({ ...headline, object: { kind: 'nodes', name: 'm2' } }, check),
    '/registry/minions/m2',
  );
});
