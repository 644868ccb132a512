import assert from 'node:assert/strict';
import { test } from 'node:test';
import { recoveryLines } from '../../../../source/actions/recovery/render-guide.js';
import type { HostEtcd, Installation } from '../../../../source/etcd/distributions/installation.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import type { ClusterEvidence, MemberEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import { printGuide } from '../../../support/printed-plans.js';
import { seededRandom, testSeed } from '../../../support/seeded-random.js';
import {
  clusterId,
  clusterOf,
  memberId,
  membersOf,
  silentMember,
  unstartedMember,
  withStatus,
} from '../../../support/triage/cluster-evidence.js';
import { type MemberHost, withLocal } from '../../../support/triage/local.js';
import { staleDatabase, withStartCause } from '../../../support/triage/start-causes.js';
import { stepsText } from '../../../support/triage/steps-text.js';

const quorumRead = { known: false, why: { reason: 'timeout', message: 'no response in 1,500 ms' } } as const;
const leaderless = { leader: undefined };
const guideFor = (evidence: ClusterEvidence) => printGuide(evidence, noCommandFlags);
const commandsOf = (evidence: ClusterEvidence) =>
  recoveryLines(guideFor(evidence)).filter((line) => line !== '' && !line.startsWith('#'));

const service: Installation = { kind: 'service', unit: 'etcd' };
const kubeadm: Installation = { kind: 'kubeadm', manifest: '/etc/kubernetes/manifests/etcd.yaml' };
const ownData = { clusterId, memberId: memberId(1), members: [] };

function hostOf(
  installation: Installation,
  stored: MemberHost['stored'] = { known: true, value: ownData },
): MemberHost {
  const etcd: HostEtcd = {
    installation,
    name: 'm1',
    peerUrls: ['https://10.0.0.241:2380'],
    clientUrls: ['https://127.0.0.1:2379'],
    metricsUrls: [],
    quotaBytes: undefined,
  };
  return { etcd, isSource: true, readAtMs: 0, stored };
}

test('two of five are left: the newer one is rescued, and all others join it', () => {
  const older = withStatus(1, { ...leaderless, revision: 29_253_460, raftIndex: 31_204_111, term: 99 });
  const lost = [3, 4, 5].map((each) => silentMember(each));
  const guide = guideFor(
    clusterOf([older, withStatus(2, leaderless), ...lost], { quorumRead, host: hostOf(service) }),
  );
  assert.equal(guide.quorum, 'lost');
  assert.equal(guide.title, 'the quorum is lost: 2 of 5 voting members respond, 3 are needed');
  assert.equal(guide.best, 'm2', 'a higher term is no newer data');
  assert.deepEqual(
    guide.ways[0]?.steps.map(({ text, lines }) => `${/m\d/u.exec(text)}: ${lines[0]}`),
    [
      ...['m3', 'm4', 'm5'].map((name) => `${name}: etcdscope triage`),
      'm2: etcdscope rescue',
      ...['m1', 'm3', 'm4', 'm5'].map((name) => `${name}: etcdscope rejoin https://10.0.0.242:2380`),
    ],
  );
  assert.match(guide.first[0] ?? '', /This host may be partitioned from the others/u);
});

test('a member is stopped only after a dry run, and started only after the rescue', () => {
  const members = [withStatus(1, leaderless), silentMember(2), silentMember(3)];
  assert.deepEqual(commandsOf(clusterOf(members, { quorumRead, host: hostOf(service) })).slice(2, 7), [
    'etcdscope rescue --dry-run && \\',
    'systemctl stop etcd && \\',
    'etcdscope rescue && \\',
    '(systemctl reset-failed etcd || true) && \\',
    'systemctl restart --no-block etcd',
  ]);
});

test('a member that still runs is ended before the rescue, also if its manifest is parked', () => {
  const host = hostOf(kubeadm);
  const parkedManifest = '/etc/kubernetes/etcd.yaml.stopped';
  const etcd = {
    ...host.etcd,
    parkedManifest,
    settings: new Map([['data-dir', '/var/lib/etcd']]),
  } as HostEtcd;
  const members = [withStatus(1, leaderless), silentMember(2), silentMember(3)];
  const commands = commandsOf(clusterOf(members, { quorumRead, host: { ...host, etcd } }));
  assert.match(
    commands.join('\n'),
    /rescue --dry-run .*\n\(pkill .*--data-dir=\/var\/lib\/etcd.*\netcdscope rescue /u,
  );
});

test('nothing is recovered while a quorum works, or while enough members respond', () => {
  const works = guideFor(clusterOf(membersOf(3)));
  assert.deepEqual([works.quorum, works.ways], ['held', []]);
  const disagree = guideFor(
    clusterOf(
      [1, 2, 3].map((each) => withStatus(each, leaderless)),
      { quorumRead },
    ),
  );
  assert.deepEqual([disagree.quorum, disagree.ways], ['unknown', []]);
  assert.match(disagree.first.join(' '), /Do not recover anything yet/u);
});

test('a quorum is no all-clear while a voter is down, unstarted, unread or cut off', () => {
  const titleWith = (third: MemberEvidence) => guideFor(clusterOf([...membersOf(2), third])).title;
  assert.match(titleWith(withStatus(3, {})), /^nothing has to be recovered/u);
  assert.match(titleWith(silentMember(3)), /^m3 is down, but a quorum works/u);
  assert.match(titleWith(unstartedMember(3)), /^\S+243:2380 has not started, but/u);
  assert.match(titleWith(withStatus(3, leaderless)), /^m3 is cut off, but/u);
  for (const reason of ['not-asked', 'not-permitted', 'out-of-reach', 'tls'] as const) {
    assert.match(titleWith(silentMember(3, reason)), /^m3 could not be probed, but/u, reason);
  }
});

test('members that this host cannot know are the finding', () => {
  const host = hostOf(kubeadm, { known: true, value: undefined });
  const guide = guideFor(
    clusterOf([silentMember(1)], { quorumRead, host, knownFrom: ['configuration'], membership: quorumRead }),
  );
  assert.match(guide.title, /no data that names the members/u);
  assert.deepEqual(guide.ways, []);
});

test('a host with data of another cluster than the one that works is led to rejoin', () => {
  const host = hostOf(service, { known: true, value: { ...ownData, clusterId: 7n } });
  assert.deepEqual(commandsOf(clusterOf([silentMember(1), withStatus(2, {}), withStatus(3, {})], { host })), [
    'etcdscope rejoin',
  ]);
});

test('the guide for another cluster has no step for the member of this host', () => {
  const own = hostOf(service, { known: true, value: { clusterId: 7n, memberId: 8n, members: [] } });
  const etcd = { ...own.etcd, name: 'prod', peerUrls: ['https://10.9.9.9:2380'] } as HostEtcd;
  const host = { ...own, etcd, isSource: false };
  const healthy = [1, 2, 3].map((each) => withStatus(each, {}));
  assert.deepEqual(commandsOf(clusterOf(healthy, { host })), []);
  for (const first of [silentMember(1), withStatus(1, leaderless)]) {
    const guide = guideFor(clusterOf([first, silentMember(2), silentMember(3)], { host, quorumRead }));
    for (const { text } of guide.ways[0]?.steps ?? assert.fail()) {
      assert.match(text, /^On (?:the|one) host of/u);
    }
    assert.doesNotMatch(recoveryLines(guide).join('\n'), /^etcdscope/mu);
  }

  const removed = { ...host, stored: { known: true, value: { ...ownData, memberId: 8n } } } as const;
  assert.deepEqual(commandsOf(clusterOf(healthy, { host: removed })), ['etcdscope rejoin']);
});

test('in any state, only etcdscope and the service are run, and no rescue while a quorum may exist', () => {
  const seed = testSeed();
  const random = seededRandom(seed);
  for (let round = 0; round < 1_000; round += 1) {
    const states = Array.from({ length: random.pick([1, 2, 3, 5]) }, () =>
      random.pick([
        'led',
        'leaderless',
        'unreachable',
        'unreachable',
        'timeout',
        'tls',
        'not-permitted',
      ] as const),
    );
    const members = states.map((state, index) =>
      state === 'led' || state === 'leaderless'
        ? withStatus(index + 1, state === 'led' ? {} : leaderless)
        : silentMember(index + 1, state),
    );
    const works = random.chance(20);
    const host = hostOf(random.pick([service, kubeadm]), {
      known: true,
      value: random.chance(50) ? ownData : undefined,
    });
    const commands = commandsOf(clusterOf(members, { host, ...(works ? {} : { quorumRead }) }));
    const what = `TEST_SEED=${seed}, ${states}:\n${commands.join('\n')}`;
    for (const command of commands) {
      assert.match(
        command,
        /^(?:etcdscope (?:triage|rescue|rejoin)|\(?systemctl (?:(?:reset-failed|stop|restart --no-block) etcd|restart kubelet)\b|\(?pkill .* kube-apiserver |mv (?:-n )?\S+etcd\.yaml)/u,
        what,
      );
    }
    const running = states.filter((state) => state !== 'unreachable' && state !== 'timeout');
    if (works || states.includes('led') || 2 * running.length > states.length) {
      assert.doesNotMatch(commands.join('\n'), /rescue|stop /u, what);
    }
  }
});

test('on k3s, the guide has its reset, and no command of etcdscope', () => {
  const members = [withStatus(1, leaderless), silentMember(2), silentMember(3)];
  const text = commandsOf(clusterOf(members, { quorumRead, host: hostOf({ kind: 'k3s' }) })).join('\n');
  assert.match(text, /k3s server[^&]*--cluster-reset/u);
  assert.doesNotMatch(text, /force-new-cluster|etcdscope (?:rescue|rejoin|member)/u);
});

test('on k3s, data that cannot be salvaged is replaced by the newest backup, and is never reset as it is', () => {
  const host = hostOf({ kind: 'k3s' });
  const etcd = { ...host.etcd, dataDirectory: '/var/lib/etcd' } as HostEtcd;
  const down = clusterOf([silentMember(1)], {
    quorumRead,
    membership: quorumRead,
    knownFrom: ['data'],
    host: { ...host, etcd },
  });
  const backups = [1, 3, 2].map((savedAtMs) => ({
    path: `/backup${savedAtMs}`,
    newest: { path: `/backup${savedAtMs}/snapshot`, savedAtMs, state: 'not checked' as const },
    usualGapMs: undefined,
    problem: undefined,
  }));
  const findSource = (evidence: ClusterEvidence) =>
    /snapshot save (\S+) --file (\S+).*--cluster-reset-restore-path=\1 /su.exec(
      commandsOf(evidence).join('\n'),
    )?.[2];
  const damaged = {
    ...withStartCause(down, staleDatabase),
    salvageTrial: { outcome: 'failed', summary: '' } as const,
  };
  assert.equal(findSource({ ...damaged, backups }), '/backup3/snapshot');
  assert.equal(findSource(damaged), 'BACKUP');
  assert.equal(findSource({ ...down, backups }), undefined);
});

test('during the quorum restore of OpenShift, triage leaves force-new-cluster to the operator', () => {
  const host = hostOf({ kind: 'openshift' });
  const etcd = { ...host.etcd, forceNewClusterIn: ['/etc/kubernetes/manifests/etcd-pod.yaml'] } as HostEtcd;
  const findings = judgeCluster(clusterOf(membersOf(1), { host: { ...host, etcd } }));
  const next = stepsText(findings.find(({ code }) => code === 'force-new-cluster-set')?.next);
  assert.match(next, /oc adm wait-for-stable-cluster/u);
  assert.doesNotMatch(next, /remove/u);
});

test('after a move, nothing is rescued or joined at the old address', () => {
  const host = hostOf(kubeadm);
  const etcd = { ...host.etcd, dataDirectory: '/var/lib/etcd' } as HostEtcd;
  const silent = [1, 2, 3].map((each) => silentMember(each));
  const down = clusterOf(silent, {
    quorumRead,
    membership: quorumRead,
    knownFrom: ['data'],
    host: { ...host, etcd },
  });
  const lost = { id: 'address-missing', concerns: 'host', title: '', evidence: '' } as const;
  assert.deepEqual(commandsOf(withStartCause(down, lost)), ['etcdscope repair --dry-run']);

  const edited = { ...host, etcd: { ...etcd, peerUrls: ['https://10.0.0.51:2380'] } };
  const joins = commandsOf(withLocal({ ...down, host: edited })).filter((line) => line.includes('rejoin'));
  assert.deepEqual(joins, Array(2).fill('etcdscope rejoin https://10.0.0.51:2380'));
});
