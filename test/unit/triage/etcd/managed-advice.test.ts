import assert from 'node:assert/strict';
import { test } from 'node:test';
import { recoveryLines } from '../../../../source/actions/recovery/render-guide.js';
import type { HostEtcd } from '../../../../source/etcd/distributions/installation.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { commandText } from '../../../../source/messages/command-text.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { findLocal } from '../../../../source/triage/evidence/host/own-member.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import { printGuide } from '../../../support/printed-plans.js';
import { hostOf, silentMember } from '../../../support/triage/cluster-evidence.js';
import { exampleClusters } from '../../../support/triage/example-clusters.js';
import { flatten, hostIn, withLocal } from '../../../support/triage/local.js';
import { rowOf } from '../../../support/triage/peer-table.js';
import {
  aloneAndDown,
  downWithQuorum,
  staleDatabase,
  withStartCause,
} from '../../../support/triage/start-causes.js';
import { stepsText } from '../../../support/triage/steps-text.js';

const changeHost = (evidence: ClusterEvidence, change: Partial<HostEtcd>): ClusterEvidence =>
  withLocal({
    ...evidence,
    host: { ...hostIn(evidence), ...hostOf({ ...findLocal(evidence)?.etcd, ...change }) },
  });

const listAdvice = (evidence: ClusterEvidence): readonly string[] => [
  ...judgeCluster(evidence).flatMap(({ next, commands = [] }) => [
    stepsText(next),
    ...commands.map((each) => commandText(each, noCommandFlags)),
  ]),
  ...recoveryLines(printGuide(evidence, noCommandFlags)),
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
  const added = printGuide(evidence, noCommandFlags).ways.map(({ steps }) =>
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
      const next = stepsText(findings.find((each) => each.code === code)?.next ?? assert.fail(code));
      assert.equal(next.includes('oc adm wait-for-stable-cluster'), kind === 'openshift', next);
      assert.equal(next.includes('remove'), kind !== 'openshift', next);
    }
  }
});

const newest = { path: '/b/daily.db', savedAtMs: 100, state: 'checked' } as const;
const damaged = {
  ...withStartCause(aloneAndDown, staleDatabase),
  backupsToRestore: [{ path: '/b', newest, usualGapMs: undefined, problem: undefined }],
};

test('each distribution restores a salvage unless the backup is better, and names both', () => {
  const [directory, members] = ['/var/lib/etcd', [1, 2, 3].map((each) => silentMember(each))];
  const complete = { outcome: 'complete', summary: '', writtenAtMs: 50 } as const;
  for (const kind of ['k3s', 'rke2', 'k0s', 'kops', 'openshift', 'rke1', 'talos'] as const) {
    for (const [more, source] of [
      [{}, directory],
      [{ salvageTrial: complete }, directory],
      [{ salvageTrial: complete, members }, newest.path],
      [{ salvageTrial: { ...complete, writtenAtMs: 150 }, members }, directory],
      [{ salvageTrial: { ...complete, outcome: 'partial' } }, newest.path],
      [{ salvageTrial: { ...complete, outcome: 'failed' } }, newest.path],
    ] as const) {
      const text = listAdvice(changeHost({ ...damaged, ...more }, { installation: { kind } })).join('\n');
      assert.equal(
        /^(?:etcdscope snapshot save .*--file|talosctl .* cp) (\S+)/mu.exec(text)?.[1],
        source,
        text,
      );
      assert.match(text, /^#.*\/b\/daily\.db/mu);
      assert.match(text, /^#.*\/var\/lib\/etcd/mu);
    }
    const withBase = { ...damaged, salvageTrial: { ...complete, base: newest.path } };
    assert.match(
      listAdvice(changeHost(withBase, { installation: { kind } })).join('\n'),
      /^etcdscope .* --backups .*daily\.db/mu,
    );
  }
});

test('the steps that go back to a backup warn of watchers and leader keys, unless they raise the revision', () => {
  for (const kind of ['k3s', 'rke2', 'k0s', 'kops', 'openshift', 'rke1', 'talos'] as const) {
    const warns = (outcome: 'complete' | 'failed') =>
      listAdvice(
        changeHost({ ...damaged, salvageTrial: { outcome, summary: '' } }, { installation: { kind } }),
      )
        .join()
        .includes('leader keys');
    assert.deepEqual([warns('failed'), warns('complete')], [kind !== 'openshift', false], kind);
  }
});

test('a plain etcd is rescued from its own files, and a comment names the backup', () => {
  const text = recoveryLines(printGuide(damaged, noCommandFlags)).join('\n');
  assert.match(text, /^#.*\/b\/daily\.db/mu);
  assert.match(text, /^etcdscope rescue &&/mu);
});

test('k0s: a member that does not serve has lost its quorum if the open peer ports are too few', () => {
  for (const [count, closed, isLost] of [
    [2, ['m2'], true],
    [2, [], true],
    [3, ['m2', 'm3'], true],
    [3, [], false],
    [5, ['m2', 'm3', 'm4'], true],
    [5, ['m2'], false],
  ] as const) {
    const { start = assert.fail(), host = assert.fail(), ...rest } = flatten(withStartCause(aloneAndDown));
    const evidence = withLocal({
      ...rest,
      members: Array.from({ length: count }, (_, at) =>
        silentMember(at + 1, at === 0 ? 'timeout' : 'not-asked'),
      ),
      host: { ...host, isListening: true },
      start: {
        ...start,
        peers: { rows: closed.map((name) => rowOf(Number(name.slice(1)), { kind: 'refused' })) },
      },
    });
    const findings = judgeCluster(changeHost(evidence, { installation: { kind: 'k0s' } }));
    const problems = findings.filter(({ severity }) => severity === 'critical' || severity === 'warning');
    assert.deepEqual(
      problems.map(({ code }) => code),
      [isLost ? 'quorum-lost' : 'member-down'],
    );
    const commands = problems[0]?.commands?.map((each) => commandText(each, noCommandFlags)) ?? [];
    assert.equal(commands.join() === 'etcdscope recover', isLost);
  }
});
