/** A member that cannot join, seen from its own host and from the others. */

import assert from 'node:assert/strict';
import { findMemberRemedy } from '../../../../source/actions/repair/remedies/member.js';
import { findNewClusterRemedy } from '../../../../source/actions/repair/remedies/new-cluster.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import type { ClusterEvidence, MemberEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import { findLocal } from '../../../../source/triage/evidence/host/own-member.js';
import type {
  OwnCalls,
  PeerResponse,
  PeerRow,
  PeerTable,
} from '../../../../source/triage/evidence/peers/evidence.js';
import { nextText } from '../../../../source/triage/result/finding.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import {
  causeOf,
  choosing,
  diagnosisOf,
  peerUrlOf,
  problemOf,
  staticPod,
  withData,
  withEtcd,
  withHost,
} from '../../../support/repair/diagnoses.js';
import { classify, toRefusal, toRemedy } from '../../../support/repair/outline.js';
import {
  clusterOf,
  hostOf,
  memberId,
  memberOf,
  observed,
  silentMember,
  unstartedMember,
  withStatus,
} from '../../../support/triage/cluster-evidence.js';
import { withLocal } from '../../../support/triage/local.js';
import { blockedRow, memberResponse, rowOf } from '../../../support/triage/peer-table.js';
import {
  aloneAndDown,
  downWithQuorum,
  staleDatabase,
  withStartCause,
} from '../../../support/triage/start-causes.js';
import { stepsText } from '../../../support/triage/steps-text.js';
import { test } from '../../../support/untimed-test.js';

function find(evidence: ClusterEvidence, wanted: string) {
  const finding = judgeCluster(evidence).find(({ code }) => code === wanted);
  return finding && { ...finding, steps: nextText(finding, noCommandFlags) };
}

function withPaths(evidence: ClusterEvidence, paths: Partial<PeerTable>): ClusterEvidence {
  const start = findLocal(evidence)?.start ?? findLocal(withStartCause(evidence))?.start;
  return withLocal({
    ...evidence,
    start: start && { ...start, peers: { rows: [], ...paths } },
  });
}

const block = (...ordinals: readonly number[]) => ({ rows: ordinals.map(blockedRow) });

const learnerOf = (ordinal: number): MemberEvidence => ({ ...unstartedMember(ordinal), isLearner: true });
const second = withStatus(2, { leader: memberId(2) });
const wiped = withStartCause(withData(downWithQuorum, undefined));
const joining = withStartCause(
  withEtcd({ ...wiped, members: [learnerOf(1), second] }, staticPod),
  causeOf('peers-unreachable', { concerns: 'configuration' }),
);
const rejected: OwnCalls = {
  advertised: '10.0.2.15',
  source: '10.0.0.9',
  isRejected: true,
  isReached: false,
};

const join = async (evidence: ClusterEvidence, joinUrl?: string) =>
  findMemberRemedy(problemOf('any', { link: 'member' }), diagnosisOf(evidence, choosing({ joinUrl })));

test('a master that joins with a wrong address is told to join with the address that works', async () => {
  for (const members of [joining.members, [second]]) {
    const evidence = withPaths({ ...joining, members }, { calls: rejected });
    const { title = '', steps = '' } = find(evidence, 'peers-unreachable') ?? {};
    assert.match(title, /m2 cannot reach .*10\.0\.2\.15/u);
    assert.match(steps, /--apiserver-advertise-address=10\.0\.0\.9.*kubeadm reset/u);
    assert.equal(steps.includes('member remove'), members.length > 1);
    assert.equal(find(evidence, 'empty-directory'), undefined);
    assert.equal(await join(evidence), undefined);
    assert.equal(classify(await join(evidence, peerUrlOf(2))), 'refusal');
  }
});

test('a new member learns how its --initial-cluster differs, and its empty directory is no fault', async () => {
  const listOf = (...ordinals: number[]) => ordinals.map((each) => `m${each}=${peerUrlOf(each)}`).join();
  const configure = (list: string, own = learnerOf(1), state = 'existing') =>
    withEtcd(
      { ...wiped, members: [own, second] },
      {
        settings: new Map([
          ['initial-cluster', list],
          ['initial-cluster-state', state],
        ]),
      },
    );
  const logged = causeOf('member-list', { concerns: 'configuration' });
  const early = configure(listOf(1, 2, 3));
  for (const evidence of [early, withStartCause(early, logged)]) {
    const finding = find(evidence, 'member-list');
    assert.equal(formatFacts(finding?.evidence), `only --initial-cluster has ${listOf(3)}`);
    assert.ok(finding?.steps.includes(`to ${listOf(1, 2)} `));
    assert.equal(find(evidence, 'empty-directory'), undefined);
    assert.equal(classify(await join(evidence)), 'remedy');
  }
  assert.equal(
    formatFacts(find(configure(listOf(1)), 'member-list')?.evidence),
    `only the member list has ${listOf(2)}`,
  );
  // A host name may resolve to the listed address.
  assert.equal(find(configure(`${listOf(1)},m2=https://m2:2380`), 'member-list'), undefined);
  // A start would end in a panic, or bootstrap a second cluster.
  for (const evidence of [configure(listOf(1), silentMember(1)), configure(listOf(1), learnerOf(1), 'new')]) {
    assert.ok(find(withStartCause(evidence, logged), 'empty-directory'));
  }
});

test('a member whose settings disagree about its peer URL is not joined at one of them', async () => {
  const details = { kind: 'other-peer-urls', listed: [peerUrlOf(1)], advertised: [peerUrlOf(9)] } as const;
  const cause = causeOf('initial-cluster', { concerns: 'configuration' });
  assert.equal(classify(await join(withStartCause(wiped, cause))), 'remedy');
  assert.equal(await join(withStartCause(wiped, { ...cause, details })), undefined);
});

test('a master that has run is not told to reset its host', () => {
  for (const evidence of [wiped, downWithQuorum]) {
    const finding = find(withPaths(withEtcd(evidence, staticPod), { calls: rejected }), 'peers-unreachable');
    assert.doesNotMatch(finding?.steps ?? 'reset', /reset|remove/u);
  }
});

test('a join is refused only if no voter can be called', async () => {
  assert.match(toRefusal(await join(withPaths(wiped, block(2, 3)))).reason, /m2 and m3/u);
  assert.equal(find(withPaths(joining, block(2)), 'empty-directory'), undefined);
  const unproven = [
    block(2),
    { rows: [2, 3].map((each) => rowOf(each, { kind: 'unknown-name', isFinal: false })) },
    { calls: { ...rejected, isRejected: false } },
  ];
  for (const paths of unproven) {
    assert.equal(classify(await join(withPaths(wiped, paths))), 'remedy');
  }
  assert.equal(classify(await join(withPaths(wiped, { calls: rejected }), 'https://other:2380')), 'remedy');
});

test('the plan of a join says what was not tested', async () => {
  const describe = async (paths: Partial<PeerTable>) =>
    String(toRemedy(await join(withPaths(wiped, paths))).cautions);
  assert.match(await describe({}), /^Not tested/u);
  assert.match(await describe({ rows: [rowOf(2)] }), /of m2\. Not tested: the way back/u);
  const calls = { ...rejected, isRejected: false };
  assert.match(await describe({ rows: [rowOf(2)], calls }), /10\.0\.2\.15 gets no response/u);
});

test('a learner is to be promoted only if its address may be right', () => {
  const stepsWith = (response: PeerResponse, more: Partial<PeerRow> = {}) => {
    const hostChecks = {
      services: observed({ running: [], causes: [] }),
      peers: { rows: [rowOf(learnerOf(2), response, more)] },
    };
    const evidence = clusterOf([memberOf(1), learnerOf(2)], { host: hostOf(), hostChecks });
    return find(evidence, 'member-never-started')?.steps ?? '';
  };
  assert.match(stepsWith({ kind: 'refused' }), /member promote/u);
  const refusal = { by: 'this-host', reason: 'address' } as const;
  const calls = { source: '10.0.0.9', isOtherSource: true, refusal, count: 1, line: '' };
  for (const steps of [stepsWith({ kind: 'silent' }), stepsWith({ kind: 'refused' }, { rejected: calls })]) {
    assert.match(steps, /^(?!.*promote).*member remove/u);
  }
});

test('a voter that never started explains a member that does not respond, if the quorum needs it', async () => {
  const unnamed = { ...silentMember(3), name: '' };
  const waiting = (...others: readonly MemberEvidence[]) =>
    withHost({ ...aloneAndDown, members: [silentMember(1), ...others] }, { isListening: true });
  const [headline] = judgeCluster(waiting(unnamed));
  assert.deepEqual([headline?.code, headline?.severity], ['member-never-started', 'critical']);
  assert.ok(headline?.title.includes(peerUrlOf(3)));
  const refusal = toRefusal(await findNewClusterRemedy(headline, diagnosisOf(waiting(unnamed))));
  assert.match(stepsText(refusal.options[0]?.text), /--initial-cluster-state=existing/u);
  assert.equal(find(waiting(silentMember(2), unnamed), 'member-never-started'), undefined);
  assert.equal(find(waiting(silentMember(2)), 'member-never-started'), undefined);
});

test('a voter that never started is the headline also if the other member returns its status', () => {
  const quorumRead = { known: false, why: { reason: 'no-leader', message: 'no leader' } } as const;
  const members = [withStatus(1, { leader: undefined }), unstartedMember(2)];
  const evidence = clusterOf(members, { quorumRead });
  for (const each of [evidence, withLocal({ ...evidence, host: hostOf() })]) {
    const critical = judgeCluster(each).filter(({ severity }) => severity === 'critical');
    assert.deepEqual(
      critical.map(({ code }) => code),
      ['member-never-started', 'quorum-lost'],
    );
  }
});

test('a voter without a name has started if reads work that need its vote', () => {
  const needed = judgeCluster(clusterOf([withStatus(1, {}), unstartedMember(2)]));
  assert.ok(needed.every(({ code }) => code !== 'member-never-started'));
  assert.ok(needed.some(({ severity, subject }) => severity === 'unknown' && subject === peerUrlOf(2)));
  const spare = clusterOf([withStatus(1, {}), withStatus(2, {}), unstartedMember(3)]);
  assert.ok(find(spare, 'member-never-started'));
});

test('with a damaged database, a member without a name may have started', async () => {
  const members = [silentMember(1), ...[2, 3].map((ordinal) => ({ ...silentMember(ordinal), name: '' }))];
  const evidence = withStartCause({ ...aloneAndDown, members }, staleDatabase);
  assert.equal(find(evidence, 'member-never-started'), undefined);
  const { options } = toRefusal(await findNewClusterRemedy(judgeCluster(evidence)[0], diagnosisOf(evidence)));
  assert.equal(options[0]?.commands[0]?.words.at(-1), 'repair');
});

test('a proxy between the peers is named with its place, and all members are exempted', () => {
  const proxy = {
    name: 'HTTPS_PROXY',
    address: 'proxy:3128',
    exemptions: 'no_proxy',
    place: '/etc/etcd.env:3',
  };
  const paths = {
    rows: [2, 3].map((each) =>
      rowOf(each, memberResponse, { dialError: { line: 'proxyconnect tcp: refused', proxy } }),
    ),
  };
  const finding = find(withPaths(downWithQuorum, paths), 'peer-dial-fails');
  assert.match(formatFacts(finding?.evidence), /HTTPS_PROXY=proxy:3128 .*\/etc\/etcd\.env:3/u);
  assert.match(finding?.steps ?? '', /10\.0\.0\.241,10\.0\.0\.242,10\.0\.0\.243 to no_proxy.*daemon-reload/u);
});

test('a new member that nobody has added has one finding, whose step joins it', async () => {
  const configure = (...ordinals: readonly number[]) => {
    const settings = new Map([
      ['initial-cluster', ordinals.map((each) => `m${each}=${peerUrlOf(each)}`).join()],
      ['initial-cluster-state', 'existing'],
    ]);
    const logged = causeOf('member-list', { concerns: 'configuration' });
    return withStartCause(withEtcd({ ...wiped, members: [second] }, { settings }), logged);
  };
  const evidence = configure(1, 2);
  const { title = '', steps = '' } = find(evidence, 'empty-directory') ?? {};
  assert.equal(find(evidence, 'member-list'), undefined);
  assert.match(title, /not in the member list/u);
  assert.match(steps, /join the member to the cluster.*etcdscope rejoin/su);
  assert.doesNotMatch(steps, /cluster again|mounted/u);
  assert.equal(toRemedy(await join(evidence)).title, 'Join m1 to the cluster');
  // The list is wrong even after the member is added.
  assert.ok(find(configure(1, 2, 3), 'member-list'));
});
