import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Gap } from '../../../source/host/probe-budget.js';
import { diagnose } from '../../../source/triage/diagnose.js';
import type { Chain } from '../../../source/triage/result/chain.js';
import { listConsequences } from '../../../source/triage/result/consequences.js';
import type { Finding } from '../../../source/triage/result/finding.js';
import { linkIds } from '../../../source/triage/result/links.js';
import { triageExitCode } from '../../../source/triage/result/outcome.js';
import { isProblem, worstSeverity } from '../../../source/triage/result/severity.js';
import { buildEtcdChain, judgeCluster } from '../../../source/triage/rules/judge-etcd.js';
import { judgeKubernetes } from '../../../source/triage/rules/kubernetes/judge.js';
import {
  apiServerLog,
  exampleFaults,
  masterWith,
  refused,
  stoppedKubernetes,
} from '../../support/kubernetes/example-faults.js';
import { judgeFake, lookAtFake } from '../../support/kubernetes/fake-kubernetes.js';
import { newPod } from '../../support/kubernetes/installed-objects.js';
import { kubernetesWith, lease, minuteMs, nowMs } from '../../support/kubernetes/objects.js';
import {
  clusterOf,
  hostOf,
  memberId,
  membersOf,
  observed,
  withMetrics,
} from '../../support/triage/cluster-evidence.js';
import { countRows, diagnoseEvidence, printLines } from '../../support/triage/diagnosis.js';
import { exampleClusters } from '../../support/triage/example-clusters.js';
import { blockedRow } from '../../support/triage/peer-table.js';

const clusters = Object.values(exampleClusters).flat();
const ofKubernetes = await Promise.all(
  Object.values(exampleFaults)
    .flat()
    .map((each) => lookAtFake(each, nowMs)),
);
const examples = [...clusters.flatMap(judgeCluster), ...ofKubernetes.flatMap(judgeKubernetes)];

const statesOf = (chain: Chain) => Object.fromEntries(chain.map(({ id, state }) => [id, state]));

function findCluster(code: string) {
  const evidence = clusters.find((each) => judgeCluster(each)[0]?.code === code);
  assert.ok(evidence !== undefined, code);
  return { evidence, findings: judgeCluster(evidence) };
}

test('a healthy verdict has a proof of consensus and no broken link', () => {
  const healthy = clusterOf(membersOf(3));
  const reasons = [
    'timeout',
    'unreachable',
    'no-leader',
    'not-permitted',
    'not-supported',
    'tls',
    'failed',
    'other-cluster',
  ] as const;
  const unread = reasons.map((reason) => ({
    ...healthy,
    quorumRead: { known: false, why: { reason, message: reason } } as const,
  }));
  const judged = [healthy, ...clusters, ...unread]
    .filter((evidence) => evidence.sqlStore === undefined && worstSeverity(judgeCluster(evidence)) === 'ok')
    .map((evidence) => statesOf(buildEtcdChain(evidence, judgeCluster(evidence))));
  assert.ok(judged.length > 0);
  for (const states of judged) {
    assert.equal(states['consensus'], 'proven');
    assert.ok(!Object.values(states).includes('broken'));
  }
});

test('away from the hosts, the links of a host are not checked, and raise no alarm', () => {
  const evidence = clusterOf(membersOf(3));
  const findings = judgeCluster(evidence);
  const { host, member } = statesOf(buildEtcdChain(evidence, findings));
  assert.deepEqual([host, member, triageExitCode(evidence, findings)], ['unchecked', 'unchecked', 0]);
  assert.equal(
    printLines(diagnoseEvidence(evidence)).filter((line) => line.startsWith('– not checked: host')).length,
    1,
  );
});

test('no example is healthy if a probe of a link did not finish, or this host was not read', () => {
  const kubernetes = { known: true, value: undefined } as const;
  const hostFiles = { known: false, why: { reason: 'timeout', message: 'late' } } as const;
  for (const etcd of clusters.filter(({ sqlStore }) => sqlStore === undefined)) {
    const late = diagnoseEvidence(etcd)
      .chain.filter(({ state }) => state === 'proven')
      .map(({ id }) =>
        diagnose({ etcd, kubernetes, gaps: [{ probe: 'a probe', hides: id as Gap['hides'] }] }, []),
      );
    const { host: _host, ...remote } = etcd;
    for (const each of [...late, diagnoseEvidence({ ...remote, hostFiles })]) {
      assert.doesNotMatch(printLines(each)[0] ?? '', /^●/u);
    }
  }
  assert.equal(printLines(diagnoseEvidence(clusterOf(membersOf(3))))[0], '● etcd is healthy');
});

test('a single member has no peers', () => {
  const evidence = clusterOf(membersOf(1));
  assert.equal(statesOf(buildEtcdChain(evidence, judgeCluster(evidence)))['peers'], 'not-applicable');
});

test('a closed firewall breaks the peers, and its consequences fold below it', () => {
  const { evidence, findings } = findCluster('peer-port-blocked');
  assert.equal(buildEtcdChain(evidence, findings).find(({ state }) => state === 'broken')?.id, 'peers');
  assert.equal(triageExitCode(evidence, findings), 2);
  const [folded, all] = [false, true].map((isAll) => printLines(diagnoseEvidence(evidence), { isAll })) as [
    string[],
    string[],
  ];
  const countHeadlines = (lines: string[]) => lines.filter((line) => line.startsWith('✖')).length;
  assert.deepEqual([countHeadlines(folded), countHeadlines(all)], [1, 2]);
  assert.ok(folded.length < 24, folded.join('\n'));
});

/** The codes of the problems that are shown in full, and the codes that fold below the first problem. */
function foldCodes(findings: readonly Finding[]) {
  const folded = listConsequences(findings[0], findings);
  const shown = findings.filter((each) => isProblem(each.severity) && !folded.includes(each));
  return [shown, folded].map((each) => each.map(({ code }) => code));
}

test('the missing connection to a peer folds below the broken path to that peer, but not to another peer', () => {
  const judgeCut = (from: number, to: number) => {
    const page = { cutOff: [memberId(to).toString(16)] };
    const members = [1, 2, 3, 4, 5].map((each) =>
      each === from ? withMetrics(each, page, { ms: 10_000, page }) : withMetrics(each),
    );
    const hostChecks = { services: observed({ running: [], causes: [] }), peers: { rows: [blockedRow(2)] } };
    return foldCodes(judgeCluster(clusterOf(members, { host: hostOf(), hostChecks })));
  };
  assert.deepEqual(judgeCut(1, 2), [['peer-port-blocked'], ['peers-disconnected']]);
  assert.deepEqual(judgeCut(1, 3), [['peer-port-blocked', 'peers-disconnected'], []]);
});

test('a fault of Kubernetes is shown once, and its symptoms fold below it', async () => {
  const [stoppedKubelet] = exampleFaults['host-services'];
  const silentNode = kubernetesWith([lease('kube-node-lease', 'master-1', 10 * minuteMs)]);
  const own = { ...stoppedKubelet?.files, '/proc/sys/kernel/hostname': 'master-1' };
  assert.deepEqual(foldCodes(await judgeFake({ ...stoppedKubelet, ...silentNode, files: own }, nowMs)), [
    ['host-kubelet-down'],
    ['node-not-reporting'],
  ]);

  const noScheduler = kubernetesWith([lease('kube-system', 'kube-scheduler', 10 * minuteMs), newPod()]);
  assert.deepEqual(foldCodes(await judgeFake(noScheduler, nowMs)), [
    ['scheduler-down'],
    ['pods-not-scheduled'],
  ]);

  const authority = '/etc/kubernetes/pki/ca.crt';
  const files = masterWith({
    [authority]: undefined,
    ...apiServerLog(`Error: open ${authority}: no such file or directory`),
  });
  assert.deepEqual(foldCodes(await judgeFake({ ...stoppedKubernetes, files, readiness: refused }, nowMs)), [
    ['manifest-file-missing'],
    ['api-server-cannot-read-file', 'api-server-stopped'],
  ]);
});

test('a dead scheduler is no consequence of a damaged value, nor of a webhook that lets leases pass', () => {
  const find = (code: string) =>
    examples.find((each) => each.code === code && each.severity === 'critical') ?? assert.fail(code);
  for (const cause of [find('damaged-value'), find('webhook-bad-ca-bundle')]) {
    assert.deepEqual(foldCodes([cause, find('scheduler-down')]), [[cause.code, 'scheduler-down'], []]);
  }
});

test('a risk breaks no link', () => {
  const risks = ['quota-almost-full', 'backup-too-old', 'served-certificate-expiring', 'even-member-count'];
  const found = examples.filter(({ code }) => risks.includes(code));
  assert.deepEqual(new Set(found.map(({ code, link }) => link ?? code)), new Set(risks));
});

test('the joined chain has each link once, and a link that either part finds broken is broken', () => {
  const kubernetes = ofKubernetes.find((each) => judgeKubernetes(each)[0]?.code === 'host-kubelet-down');
  const { chain } = diagnoseEvidence(clusterOf(membersOf(3)), kubernetes);
  assert.deepEqual(
    chain.map(({ id }) => id),
    linkIds,
  );
  assert.equal(statesOf(chain)['host'], 'broken');
});

const diagnoses = [
  ...clusters.map((each) => diagnoseEvidence(each)),
  ...ofKubernetes.map((each) => diagnoseEvidence(each.etcd ?? clusterOf(membersOf(3)), each)),
];

test('each example fits 80×24 with the command and the prompt, and its headline comes first', () => {
  for (const diagnosis of diagnoses) {
    const lines = printLines(diagnosis);
    const { headline } = diagnosis;
    const [first = ''] = lines;
    assert.ok(countRows(lines) <= 22, lines.join('\n'));
    // A step that waits for the operator is printed in full, in addition to the six rows of a healthy cluster.
    const idle = printLines({
      ...diagnosis,
      findings: diagnosis.findings.filter(({ awaitsOperator }) => !awaitsOperator),
    });
    assert.ok(!first.endsWith('healthy') || countRows(idle) <= 6, idle.join('\n'));
    assert.ok(
      headline === undefined
        ? /(?:healthy|partly checked)$/u.test(first)
        : first.includes(headline.title.slice(0, 20)),
      first,
    );
  }
});

test('of the critical faults of etcd, the headline is at the first broken link', () => {
  for (const { ofEtcd, headline } of diagnoses) {
    const first = ofEtcd.chain.find(({ finding }) => finding?.severity === 'critical');
    assert.equal(first?.id ?? headline?.link, headline?.link, headline?.code);
  }
});

test('a split brain is the headline although the kubelet seems to fail, and never a consequence', () => {
  const { evidence, findings } = findCluster('second-cluster');
  const kubernetes = ofKubernetes.find((each) => judgeKubernetes(each)[0]?.code === 'host-kubelet-down');
  const diagnosis = diagnoseEvidence(evidence, kubernetes);
  assert.equal(diagnosis.headline?.code, 'second-cluster');
  const kubelet = diagnosis.findings.find(({ code }) => code === 'host-kubelet-down');
  assert.ok(!listConsequences(kubelet, findings).some(({ code }) => code === 'second-cluster'));
});
