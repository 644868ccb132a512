import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeRecovery, recoveryLines } from '../../../../source/actions/recovery/guide.js';
import type { HostEtcd } from '../../../../source/etcd/distributions/installation.js';
import { commandText, noCommandFlags } from '../../../../source/etcd/distributions/typed-command.js';
import type { ClusterEvidence } from '../../../../source/triage/etcd/evidence.js';
import { judgeCluster } from '../../../../source/triage/etcd/judge.js';
import { joinSteps } from '../../../../source/triage/finding.js';
import { hostOf } from '../../../support/triage/cluster-evidence.js';
import { exampleClusters } from '../../../support/triage/example-clusters.js';
import { downWithQuorum } from '../../../support/triage/start-causes.js';

const changeHost = (evidence: ClusterEvidence, change: Partial<HostEtcd>): ClusterEvidence => ({
  ...evidence,
  host: { ...evidence.host, ...hostOf({ ...evidence.host?.etcd, ...change }) },
});

const listAdvice = (evidence: ClusterEvidence): readonly string[] => [
  ...judgeCluster(evidence).flatMap(({ next, commands = [] }) => [
    joinSteps(next),
    ...commands.map((each) => commandText(each, noCommandFlags)),
  ]),
  ...recoveryLines(describeRecovery(evidence, noCommandFlags)),
];

/** Only an earlier `repair` or `rescue` on the host leads to these states. */
const followsRepair = (evidence: ClusterEvidence): boolean =>
  judgeCluster(evidence).some(({ code }) => code === 'repair-unfinished' || code === 'members-not-rejoined');

const examples = Object.values(exampleClusters)
  .flat()
  .filter((each) => !followsRepair(each));

for (const kind of ['k3s', 'rke2', 'k0s', 'kops', 'openshift', 'rke1', 'talos'] as const) {
  test(`no finding or guide advises a command that refuses on ${kind}`, () => {
    const advice = examples.flatMap((each) => listAdvice(changeHost(each, { installation: { kind } })));
    assert.deepEqual(
      advice.filter((line) => /etcdscope (?:rejoin|rescue|repair)\b/u.test(line)),
      [],
    );
  });
}

test('each side of a managed split brain gets the commands that add the other members', () => {
  const evidence = changeHost(exampleClusters['split-brain'][0] ?? assert.fail(), {
    installation: { kind: 'k3s' },
  });
  const added = describeRecovery(evidence, noCommandFlags).ways.map(({ steps }) =>
    steps.flatMap(
      ({ lines }) => /^etcdscope member add (\w+) http\S+ --wait$/u.exec(lines.join())?.[1] ?? [],
    ),
  );
  assert.deepEqual(added, [['m2', 'm3'], ['m1']]);
});

test('OpenShift is told to wait for its operator, and not to remove force-new-cluster', () => {
  const forced = { forceNewClusterIn: ['/etc/kubernetes/manifests/etcd-pod.yaml'] };
  for (const kind of ['openshift', 'static-pod'] as const) {
    const findings = judgeCluster(changeHost(downWithQuorum, { ...forced, installation: { kind } }));
    for (const code of ['force-new-cluster-set', 'member-down']) {
      const next = joinSteps(findings.find((each) => each.code === code)?.next ?? assert.fail(code));
      assert.equal(next.includes('oc adm wait-for-stable-cluster'), kind === 'openshift', next);
      assert.equal(next.includes('remove'), kind !== 'openshift', next);
    }
  }
});
