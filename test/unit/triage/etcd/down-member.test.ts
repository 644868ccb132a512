import assert from 'node:assert/strict';
import { test } from 'node:test';
import { recoveryLines } from '../../../../source/actions/recovery/render-guide.js';
import { noChoices } from '../../../../source/actions/repair/choices.js';
import { findServiceRemedy } from '../../../../source/actions/repair/remedies/services.js';
import type { HostEtcd } from '../../../../source/etcd/distributions/installation.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { commandText } from '../../../../source/messages/command-text.js';
import type { CauseId } from '../../../../source/triage/causes/catalogue.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { findReplacement } from '../../../../source/triage/evidence/data-directories/earlier-data.js';
import type { KubernetesEvidence } from '../../../../source/triage/evidence/kubernetes/evidence.js';
import type { StartCause } from '../../../../source/triage/evidence/start/cause.js';
import { nextText } from '../../../../source/triage/result/finding.js';
import { triageExitCode } from '../../../../source/triage/result/outcome.js';
import { listPartsToCompare } from '../../../../source/triage/rules/changes/failing-parts.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import { createHostTree } from '../../../support/hosts/host-tree.js';
import { printGuide } from '../../../support/printed-plans.js';
import {
  clusterId,
  clusterOf,
  hostOf,
  memberId,
  memberOf,
  probedAtMs,
  silentMember,
  withStatus,
} from '../../../support/triage/cluster-evidence.js';
import { type MemberHost, withLocal } from '../../../support/triage/local.js';
import {
  aloneAndDown,
  downWithQuorum,
  staleDatabase,
  withStartCause,
  wrongOwner,
} from '../../../support/triage/start-causes.js';

const failed = { known: false, why: { reason: 'unreachable', message: 'refused' } } as const;
const own = { clusterId, memberId: memberId(1), members: [] };

const directories: Readonly<Record<string, MemberHost['stored']>> = {
  intact: { known: true, value: own },
  empty: { known: true, value: undefined },
  unreadable: { known: false, why: { reason: 'failed', message: 'it cannot be read' } },
  foreign: { known: true, value: { ...own, clusterId: clusterId + 1n } },
  removed: { known: true, value: { ...own, memberId: memberId(9) } },
};

const leaderless = withStatus(2, { leader: undefined });
const clusters: Readonly<Record<string, ClusterEvidence>> = {
  quorum: clusterOf([
    silentMember(1),
    withStatus(2, { leader: memberId(2) }),
    withStatus(3, { leader: memberId(2) }),
  ]),
  minority: clusterOf([silentMember(1), leaderless, silentMember(3)], { quorumRead: failed }),
  silent: clusterOf(
    [1, 2, 3].map((n) => silentMember(n)),
    { quorumRead: failed, membership: failed, knownFrom: ['data'] },
  ),
  split: clusterOf([silentMember(1), leaderless, silentMember(3, 'other-cluster')], {
    quorumRead: failed,
    otherClusters: [
      {
        clusterId: 5n,
        memberNames: ['m3'],
        responses: [{ endpoint: 'https://m3:2379', revision: 9, insteadOf: memberId(3) }],
      },
    ],
  }),
};

const pod = { kind: 'kubeadm', manifest: '/etc/kubernetes/manifests/etcd.yaml' } as const;
const hosts: Readonly<Record<string, Partial<HostEtcd>>> = {
  service: {},
  pod: { installation: pod },
  parked: { installation: pod, parkedManifest: '/root/etcd.yaml' },
  forced: { forceNewClusterIn: ['/etc/default/etcd'] },
};

const listCommands = (evidence: ClusterEvidence): readonly string[] =>
  judgeCluster(evidence).flatMap(({ commands = [] }) =>
    commands.map((each) => commandText(each, noCommandFlags)),
  );

const isStart = (line: string): boolean => /^systemctl (?:re)?start /u.test(line);

const states = Object.keys(clusters).flatMap((cluster) =>
  Object.keys(directories).flatMap((data) =>
    Object.keys(hosts).flatMap((host) =>
      [false, true].map((isListening) => ({ cluster, data, host, isListening })),
    ),
  ),
);

test('in no state of this host’s member does triage print a command that can lose the cluster', () => {
  for (const state of states) {
    const { cluster, data, host, isListening } = state;
    const evidence = withLocal({
      ...(clusters[cluster] ?? assert.fail()),
      host: { ...hostOf(hosts[host]), stored: directories[data], isListening },
    });
    const lines = listCommands(evidence);
    const about = `${JSON.stringify(state)}: ${lines.join('; ')}`;
    const isRefused = data === 'foreign' || data === 'removed';
    // While no member responds, nothing shows that the data is refused, and the member that runs waits for a quorum.
    const canStart =
      cluster === 'silent' ? (data === 'intact' || isRefused) && !isListening : data === 'intact';
    assert.equal(lines.some(isStart), canStart && host !== 'forced' && cluster !== 'split', about);
    assert.equal(lines.at(-1) === 'etcdscope recover', cluster !== 'quorum', about);
    assert.equal(lines.includes('etcdscope recover'), cluster !== 'quorum', about);
    assert.equal(
      lines.includes('etcdscope rejoin'),
      cluster === 'quorum' && (isRefused || data === 'empty'),
      about,
    );
    assert.doesNotMatch(lines.join('\n'), /member (replace|remove)/u, about);
    assert.notEqual(triageExitCode(evidence, judgeCluster(evidence)), 0, about);
  }
});

const logged = (id: CauseId) =>
  ({ id, concerns: 'membership', title: id, evidence: 'a line of its log' }) as const;
const torn = { ...staleDatabase, id: 'torn-wal', concerns: 'self-repair' } as const;
const unmounted = {
  ...wrongOwner,
  id: 'unmounted-directory',
  details: { kind: 'absent-mounts', mounts: [] },
} as const;
const examinations: readonly (readonly StartCause[])[] = [
  [staleDatabase],
  [wrongOwner],
  [staleDatabase, wrongOwner],
  [torn],
  [torn, staleDatabase],
  [unmounted, logged('empty-directory')],
  [logged('other-cluster')],
  [logged('removed-member')],
  [],
];

test('whatever this host shows, a member gets one remedy, and none that the quorum forbids', () => {
  for (const { state, causes } of states.flatMap((state) =>
    examinations.map((causes) => ({ state, causes })),
  )) {
    const { cluster, data, host, isListening } = state;
    const evidence = withStartCause(
      withLocal({
        ...(clusters[cluster] ?? assert.fail()),
        host: { ...hostOf(hosts[host]), stored: directories[data], isListening },
      }),
      ...causes,
    );
    const findings = judgeCluster(evidence);
    const lines = listCommands(evidence);
    const guide = recoveryLines(printGuide(evidence, noCommandFlags));
    const about = `${JSON.stringify(state)} ${causes.map(({ id }) => id)}: ${lines.join('; ')}`;
    const isRejoined = lines.includes('etcdscope rejoin');
    assert.ok(lines.filter(isStart).length + Number(isRejoined) <= 1, about);
    assert.ok(!lines.includes('etcdscope rescue'), about);
    assert.ok(!isRejoined || (cluster === 'quorum' && !causes.includes(unmounted)), about);
    if (causes.includes(staleDatabase) || data === 'empty' || host === 'forced' || cluster === 'split') {
      assert.ok(!lines.some(isStart), about);
    }
    if (causes.includes(staleDatabase) && data !== 'empty') {
      assert.equal(isRejoined, cluster === 'quorum', about);
      assert.ok(!guide.some((line) => line.includes('start the member of this host on its data')), about);
    }
    // The cluster lists this member with these ids, whatever an old line of the log says.
    if (cluster === 'quorum' && data === 'intact' && !causes.includes(staleDatabase)) {
      assert.ok(!isRejoined, about);
    }
    if (causes.includes(wrongOwner)) {
      const isStoppedFirst = /^(?:systemctl stop etcd|mv \S+ \S+\.stopped)$/u.test(lines[0] ?? '');
      const isDamaged = findings.some(({ cause }) => cause === 'stale-database');
      assert.ok(isStoppedFirst || !isDamaged || host === 'parked', about);
      assert.equal(lines[Number(isStoppedFirst)], 'chown -R etcd: /var/lib/etcd', about);
      assert.equal(triageExitCode(evidence, findings), 2, about);
    }
  }
});

test('the only member is rescued if its data is damaged, and started if it is not', () => {
  assert.deepEqual(listCommands(withStartCause(aloneAndDown, staleDatabase)), ['etcdscope rescue']);
  const start = ['systemctl reset-failed etcd || true', 'systemctl restart --no-block etcd'];
  assert.deepEqual(listCommands(withStartCause(aloneAndDown, torn)), start);
  assert.deepEqual(listCommands(withStartCause(aloneAndDown, wrongOwner)), [
    'chown -R etcd: /var/lib/etcd',
    ...start,
  ]);
  const unexplained = withStartCause(aloneAndDown);
  assert.equal(triageExitCode(unexplained, judgeCluster(unexplained)), 3);
});

test('triage and recover print the commands with which repair starts the member', async (t) => {
  const tree = await createHostTree();
  t.after(tree.remove);
  await tree.write({ '/etc/kubernetes/manifests/other.yaml': '' });
  for (const name of ['service', 'pod', 'parked']) {
    const host = { ...hostOf(hosts[name]), stored: directories['intact'], isListening: false };
    const etcd = withStartCause(withLocal({ ...(clusters['minority'] ?? assert.fail()), host }), torn);
    const findings = judgeCluster(etcd);
    const remedy = await findServiceRemedy(
      findings.find(({ cause }) => cause === 'torn-wal'),
      {
        etcd,
        kubernetes: undefined,
        findings,
        choices: noChoices,
        host: machineHostFiles(tree.root),
        environment: {},
        directory: '',
      },
    );
    assert.ok(remedy !== undefined && 'steps' in remedy, name);
    const run = remedy.steps.map(({ command }) => commandText(command, noCommandFlags)).join('\n');
    for (const lines of [listCommands(etcd), recoveryLines(printGuide(etcd, noCommandFlags))]) {
      const printed = lines.join('\n').replaceAll(' || true', '');
      assert.ok(printed.includes(run), `${name}: ${run} is not in ${printed}`);
    }
  }
});

test('an unknown cause suggests no restart that would force a new cluster', () => {
  const unknown = { id: 'unknown-failure', concerns: 'unknown', title: '', evidence: '' } as const;
  const adviseOn = (name: string): string => {
    const host = { ...hostOf(hosts[name]), stored: directories['intact'], isListening: true };
    const findings = judgeCluster(withStartCause(withLocal({ ...downWithQuorum, host }), unknown));
    return nextText(findings.find(({ code }) => code === unknown.id) ?? assert.fail(), noCommandFlags);
  };
  assert.match(adviseOn('service'), /systemctl restart/u);
  assert.doesNotMatch(adviseOn('forced'), /systemctl restart/u);
});

test('a start limit is reset once, and no start follows a repair', () => {
  assert.deepEqual(
    listCommands(
      withStartCause(aloneAndDown, {
        ...wrongOwner,
        id: 'start-limit',
        concerns: 'host',
        details: { kind: 'start-limit', unit: 'etcd' },
      }),
    ),
    ['systemctl reset-failed etcd', 'systemctl restart --no-block etcd'],
  );
  const mismatch = {
    ...wrongOwner,
    id: 'key-mismatch',
    details: { kind: 'no-key', role: 'peer', canKubeadmSign: true },
  } as const;
  assert.deepEqual(listCommands(withStartCause(aloneAndDown, mismatch)), ['etcdscope repair']);
});

test('a leader whose database is ahead of its log is reported, but not for a write between probe and reading', () => {
  const judge = (raftIndex: number, readAtMs: number) =>
    listCommands(
      clusterOf([withStatus(1, { raftIndex })], { host: { ...hostOf(), indexAheadOfLog: 155, readAtMs } }),
    );
  assert.deepEqual(judge(131, probedAtMs - 200), ['systemctl stop etcd', 'etcdscope triage']);
  assert.deepEqual(judge(155, probedAtMs - 200), []);
  assert.deepEqual(judge(131, probedAtMs), []);
});

test('members that only the configuration names are reported as not known', () => {
  const host = { ...hostOf(), stored: directories['empty'] };
  const evidence = clusterOf([silentMember(1)], {
    quorumRead: failed,
    membership: failed,
    knownFrom: ['configuration'],
    host,
  });
  const findings = judgeCluster(evidence);
  assert.equal(findings[0]?.code, 'members-unknown');
  assert.equal(triageExitCode(evidence, findings), 3);
});

test('a peer URL on localhost is reported only where this host’s files have another', () => {
  const peerUrls = ['http://localhost:2380'];
  const suggest = (host: MemberHost) => listCommands(clusterOf([memberOf(1, { peerUrls })], { host }));
  assert.deepEqual(suggest(hostOf()), [
    `etcdscope member update ${memberId(1).toString(16).padStart(16, '0')} --peer-urls=${memberOf(1).peerUrls}`,
  ]);
  assert.deepEqual(suggest(hostOf({ peerUrls })), []);
});

test('a peer URL on localhost is not blamed on the edit that finished a restore', () => {
  const etcd = clusterOf([memberOf(1, { peerUrls: ['http://localhost:2380'] })], { host: hostOf() });
  const finding = judgeCluster(etcd).find(({ code }) => code === 'loopback-peer-url') ?? assert.fail();
  const kubernetes = { host: { kind: 'kubeadm' } } as KubernetesEvidence;
  assert.deepEqual(listPartsToCompare(finding, { etcd, kubernetes }), []);
});

test('a linearizable read shows the loss of one revision, unless that was seen after the read began', () => {
  const evidence = clusterOf([withStatus(1, { revision: 60 })], {
    quorumRead: { known: true, value: { latencyMs: 1, revision: 61 } },
  });
  assert.equal(findReplacement(evidence, { clusterId, revision: 62, seenAtMs: probedAtMs - 1 }), 'older');
  assert.equal(findReplacement(evidence, { clusterId, revision: 61, seenAtMs: probedAtMs - 1 }), undefined);
  assert.equal(findReplacement(evidence, { clusterId, revision: 62, seenAtMs: probedAtMs + 1 }), undefined);
});

test('the guide names no added member when the only one that is down is this host’s, with a known cause', () => {
  const host = { ...hostOf(), stored: directories['intact'], isListening: false };
  const evidence = clusterOf([silentMember(1), leaderless], { quorumRead: failed, host });
  const first = printGuide(withStartCause(evidence, wrongOwner), noCommandFlags).first.join('\n');
  assert.match(first, /^This host’s member is down: /u);
  assert.doesNotMatch(first, /was added/u);
});

const learner = { ...withStatus(4, { isLearner: true, leader: memberId(2) }), isLearner: true };

test('a learner that blocks the join of this host’s member is shown with its promotion', () => {
  const evidence = { ...downWithQuorum, members: [...downWithQuorum.members, learner] };
  const findSeverity = (cause: StartCause) =>
    judgeCluster(withStartCause(evidence, cause)).find(({ code }) => code === 'learner-ready')?.severity;
  assert.deepEqual([staleDatabase, wrongOwner].map(findSeverity), ['warning', 'ok']);
});

test('a learner also blocks the join for a user who may not read keys', () => {
  const quorumRead = {
    known: false,
    why: { reason: 'not-permitted', message: 'permission denied' },
  } as const;
  const evidence = { ...downWithQuorum, members: [...downWithQuorum.members, learner], quorumRead };
  const findings = judgeCluster(withStartCause(evidence, staleDatabase));
  assert.equal(findings.find(({ code }) => code === 'learner-ready')?.severity, 'warning');
});

test('the guide continues with a running learner only if the data of this host is damaged', () => {
  const evidence = { ...aloneAndDown, members: [...[1, 2, 3].map((n) => silentMember(n)), learner] };
  const guide = (cause: StartCause) =>
    recoveryLines(printGuide(withStartCause(evidence, cause), noCommandFlags)).join('\n');
  assert.match(guide(staleDatabase), /continue with m4 alone/u);
  assert.match(guide(wrongOwner), /continue with m1 alone/u);
  const stopped = { ...evidence, members: evidence.members.with(3, { ...silentMember(4), isLearner: true }) };
  const lines = recoveryLines(printGuide(withStartCause(stopped, staleDatabase), noCommandFlags));
  assert.match(lines.join('\n'), /host of m4, if it still exists: see whether.*rescue/su);
});

test('where a distribution manages etcd, triage advises the member commands, because rejoin refuses', () => {
  const without = clusterOf([2, 3].map((n) => withStatus(n, { leader: memberId(2) })));
  const advise = (cluster: ClusterEvidence, data: string, change: Partial<HostEtcd> = {}) => {
    const host = { ...hostOf({ installation: { kind: 'k3s' }, ...change }), stored: directories[data] };
    return listCommands(withLocal({ ...cluster, host })).join('\n');
  };
  for (const data of ['empty', 'foreign', 'removed']) {
    assert.match(advise(clusters['quorum'] ?? assert.fail(), data), /^etcdscope member replace \w+$/u);
    assert.equal(advise(without, data), `etcdscope member add m1 ${memberOf(1).peerUrls[0]} --wait`);
  }
  const settings = new Map([['listen-peer-urls', 'https://127.0.0.1:2380,https://10.9.9.9:2380']]);
  assert.equal(
    advise(without, 'removed', { peerUrls: [], settings }),
    'etcdscope member add m1 https://10.9.9.9:2380 --wait',
  );
  assert.equal(advise(without, 'removed', { peerUrls: [] }), '');
});
