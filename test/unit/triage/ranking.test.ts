import assert from 'node:assert/strict';
import { test } from 'node:test';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import type { ClusterEvidence } from '../../../source/triage/evidence/cluster/evidence.js';
import { type Finding, nextText } from '../../../source/triage/result/finding.js';
import { isProblem, severityOrder } from '../../../source/triage/result/severity.js';
import type { Trait } from '../../../source/triage/result/traits.js';
import { joinJudgements } from '../../../source/triage/rules/join-judgements.js';
import { reportOk, toFinding } from '../../../source/triage/rules/rule.js';
import { masterWith } from '../../support/kubernetes/example-faults.js';
import {
  type FakeKubernetes,
  type FakeObject,
  lookAtFake,
} from '../../support/kubernetes/fake-kubernetes.js';
import { deploymentPod, newPod } from '../../support/kubernetes/installed-objects.js';
import {
  crashing,
  kubernetesWith,
  minuteMs,
  neverStarted,
  node,
  nowMs,
  pod,
} from '../../support/kubernetes/objects.js';
import { seededRandom, testSeed } from '../../support/seeded-random.js';
import {
  clusterOf,
  hostOf,
  membersOf,
  observed,
  probedAtMs,
  withMetrics,
} from '../../support/triage/cluster-evidence.js';
import { diagnoseEvidence } from '../../support/triage/diagnosis.js';
import { withLocal } from '../../support/triage/local.js';

const healthyEtcd = clusterOf(membersOf(3));
const files = masterWith({ '/proc/sys/kernel/hostname': 'master-1\n' });

async function rank(objects: readonly FakeObject[], etcd = healthyEtcd, more: Partial<FakeKubernetes> = {}) {
  const { findings, headline, consequences } = diagnoseEvidence(
    etcd,
    await lookAtFake(kubernetesWith(objects, more), nowMs),
  );
  assert.equal(headline, findings[0]);
  return findings
    .filter(({ severity }) => isProblem(severity))
    .map((each) => (consequences.includes(each) ? `→ ${each.code}` : `${each.severity} ${each.code}`));
}

const flannelOn = (nodeName: string) => pod('kube-flannel-ds-x2x7k', crashing('kube-flannel'), nodeName);

test('a network pod that crashes comes before the pods that get no sandbox on its node', async () => {
  const waiting = deploymentPod(
    'web',
    newPod({ nodeName: 'worker-1' }, neverStarted('ContainerCreating', ''), 5 * minuteMs),
    0,
  );
  const objects = [
    waiting,
    {
      apiVersion: 'v1',
      kind: 'Event',
      metadata: { name: 'web.1', namespace: 'shop' },
      involvedObject: { name: waiting.metadata.name },
      reason: 'FailedCreatePodSandBox',
      message:
        'Failed to create pod sandbox: failed to setup network for sandbox: plugin type="flannel" failed (add): open /run/flannel/subnet.env: no such file or directory',
    },
  ];
  assert.deepEqual(await rank([...objects, flannelOn('worker-1')]), [
    'warning system-pod-failing',
    '→ pods-not-started',
  ]);
  for (const other of [flannelOn('master-1'), pod('metrics-x2x7k', crashing('metrics'), 'worker-1')]) {
    assert.deepEqual(await rank([...objects, other]), [
      'warning pods-not-started',
      'warning system-pod-failing',
    ]);
  }
});

const notReady = (name: string, message: string) =>
  node(name, { status: 'False', reason: 'KubeletNotReady', message });

test('the network pod is critical if no node is ready without it, and explains no other reason', async () => {
  const names = ['master-1', 'worker-1'];
  const rankNodes = (message: string) =>
    rank(
      names.flatMap((name, index) => [
        notReady(name, message),
        pod(`cilium-abcd${index}`, crashing('agent'), name),
      ]),
    );
  assert.deepEqual(await rankNodes('container runtime network not ready: cni plugin not initialized'), [
    'critical system-pod-failing',
    '→ node-not-ready',
  ]);
  assert.deepEqual(await rankNodes('PLEG is not healthy'), [
    'critical node-not-ready',
    'warning system-pod-failing',
  ]);
});

const withSyncs = (...earlierSyncsMs: readonly number[]): ClusterEvidence =>
  withLocal({
    ...healthyEtcd,
    host: hostOf(),
    hostLog: {
      ...observed({ failedRuns: [], restarts: undefined, slowRequests: undefined, earlierSyncsMs }),
      readAtMs: probedAtMs,
    },
  });

test('stalled fdatasyncs come before a controller that has lost its lease, and before no other', async () => {
  const down = { program: 'kube-scheduler', state: 'down', observation: '', startedAtMs: undefined } as const;
  const rankWith = (etcd: ClusterEvidence, lostLeaseAtMs?: number) =>
    rank([], etcd, { files, observed: { components: [{ ...down, lostLeaseAtMs }] } });
  const stalled = withSyncs(14_000, 14_000);
  assert.deepEqual(await rankWith(stalled, nowMs - 30_000), ['critical slow-disk', '→ scheduler-down']);
  assert.deepEqual(await rankWith(stalled), ['critical scheduler-down', 'warning slow-disk']);
  // A process that was frozen once, and syncs that fail no request.
  for (const etcd of [withSyncs(14_000), withSyncs(2_000, 2_000)]) {
    assert.deepEqual(await rankWith(etcd, nowMs - 30_000), ['critical scheduler-down']);
  }
});

test('a node that is not ready comes before a disk that is slow only by its figures since the start', async () => {
  const walFsync = [[0.7, 1_000]] as const;
  const startedAtSeconds = probedAtMs / 1000 - 3_600;
  const rankWith = (before?: Parameters<typeof withMetrics>[2]) =>
    rank(
      [notReady('worker-1', 'PLEG is not healthy')],
      clusterOf([withMetrics(1, { walFsync, startedAtSeconds }, before), ...membersOf(3).slice(1)]),
    );
  assert.deepEqual(await rankWith(), ['warning node-not-ready', 'warning slow-disk']);
  assert.deepEqual(await rankWith({ ms: 60_000, page: { walFsync: [[0.7, 900]], startedAtSeconds } }), [
    'warning slow-disk',
    'warning node-not-ready',
  ]);
});

test('a master under DiskPressure names its file system', async () => {
  const conditions = [
    { type: 'Ready', status: 'True' },
    { type: 'DiskPressure', status: 'True' },
  ];
  const full = { ...node('master-1'), status: { conditions } };
  const evidence = await lookAtFake(kubernetesWith([full], { files }), nowMs);
  const diskShortage = {
    ...{ directory: '/var/lib/kubelet', threshold: 'nodefs.available<10%', resource: 'disk space' as const },
    ...{ free: 7, total: 100 },
  };
  const { headline = assert.fail() } = diagnoseEvidence(healthyEtcd, { ...evidence, diskShortage });
  assert.deepEqual([headline.code, headline.link], ['node-pressure', 'host']);
  assert.match(nextText(headline, noCommandFlags), /df -h \/var\/lib\/kubelet/u);
});

test('in any list, the worst comes first, a cause before its consequence, and a failure before a statistic', () => {
  const seed = testSeed();
  const random = seededRandom(seed);
  const pairs = [
    ['about-pod-network', 'follows-pod-network'],
    ['about-disk-stall', 'follows-disk-stall'],
  ] as const;
  const roles: readonly (readonly Trait[])[] = [[], ['statistic'], ...pairs.flat().map((trait) => [trait])];
  const makeFinding = (title: string): Finding => {
    const [traits, severity] = [random.pick(roles), random.pick(severityOrder)];
    const link = traits.includes('statistic') ? 'none' : random.pick(['none', 'host', 'essentials'] as const);
    return toFinding({ id: 'metrics' }, { ...reportOk(title), code: 'slow-disk', severity, traits, link });
  };
  for (let round = 0; round < 1_000; round++) {
    const given = Array.from({ length: random.below(8) }, (_, index) => makeFinding(String(index)));
    const { findings } = joinJudgements({ findings: given, chain: [] }, undefined);
    const message = `TEST_SEED=${seed}, round ${round}`;
    assert.deepEqual(
      findings.map(({ title }) => title).toSorted(),
      given.map(({ title }) => title),
      message,
    );
    const problems = findings.filter(({ severity }) => isProblem(severity));
    assert.deepEqual(problems, findings.slice(0, problems.length), message);
    const hasOutage = (list: readonly Finding[]) => list.some(({ severity }) => severity === 'critical');
    assert.equal(hasOutage(findings), hasOutage(given), message);
    for (const [index, earlier] of problems.entries()) {
      for (const later of problems.slice(index + 1)) {
        const isWorse = later.severity === 'critical' && earlier.severity === 'warning';
        const isCause = pairs.some(
          ([about, follows]) => later.traits?.includes(about) && earlier.traits?.includes(follows),
        );
        const isPresent =
          earlier.traits?.includes('statistic') && later.link && later.severity === earlier.severity;
        assert.ok(!isWorse && !isCause && !isPresent, message);
      }
    }
  }
});
