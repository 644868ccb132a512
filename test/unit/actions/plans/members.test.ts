import assert from 'node:assert/strict';
import { test } from 'node:test';
import { changeMembership } from '../../../../source/actions/plans/cluster-steps.js';
import {
  type MembershipFacts,
  planAddition,
  planLeaderMove,
  planRemoval,
  planUpdate,
} from '../../../../source/actions/plans/membership-plan.js';
import { parseNewMember } from '../../../../source/actions/plans/new-member.js';
import { findRememberedMembers } from '../../../../source/actions/plans/new-member-log.js';
import { canRun, failedChecks, type PlanResult } from '../../../../source/actions/plans/plan.js';
import { planInterrupted, planReplacement } from '../../../../source/actions/plans/replacement-plan.js';
import type { CallOptions } from '../../../../source/etcd/client/api.js';
import type { Installation } from '../../../../source/etcd/distributions/installation.js';
import { renderPlain } from '../../../../source/messages/render.js';
import type { MemberEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { printScript } from '../../../support/printed-plans.js';
import {
  clusterId,
  clusterOf,
  memberId,
  memberOf,
  membersOf,
  probedAtMs,
  silentMember,
  unstartedMember,
  withStatus,
} from '../../../support/triage/cluster-evidence.js';

function factsOf(
  members: readonly MemberEvidence[],
  more: Partial<MembershipFacts> = {},
  installation?: Installation,
): MembershipFacts {
  const etcd = installation && {
    installation,
    name: 'm1',
    peerUrls: [],
    clientUrls: [],
    metricsUrls: [],
    quotaBytes: undefined,
    settings: new Map(),
  };
  const host = etcd && { etcd, isSource: true, readAtMs: probedAtMs };
  return { evidence: clusterOf(members, { host }), contextName: 'prod-a', remembered: [], ...more };
}

function planIn(planned: PlanResult | undefined) {
  assert.ok(planned?.kind === 'plan', planned?.kind === undefined ? 'no plan' : explain(planned));
  return planned.plan;
}

const explain = (planned: PlanResult): string => (planned.kind === 'plan' ? '' : renderPlain(planned.reason));

const kindsIn = (planned: PlanResult | undefined) => planIn(planned).steps.map(({ kind }) => kind);
const failuresIn = (planned: PlanResult) => failedChecks(planIn(planned).checks).map(({ text }) => text);

test('a replacement says what is left of the quorum, and ends with a member that votes', () => {
  const lost = silentMember(3);
  const planned = planReplacement(factsOf([memberOf(1), memberOf(2), lost]), lost, undefined);
  const plan = planIn(planned);
  assert.ok(canRun(plan));
  assert.deepEqual(kindsIn(planned), ['remove-member', 'add-member', 'await-member', 'promote-member']);
  assert.ok(
    plan.checks.some(
      ({ text }) => text === '2 of 3 voters respond; removing m3 leaves 2 of 2; then none may fail',
    ),
  );
  assert.match(printScript(plan.start).join('\n'), /--name=m3/u);
});

test('a member that responds, but has no contact with the leader, does not count for the quorum', () => {
  const cutOff = withStatus(4, { leader: undefined, term: 37 });
  const lost = silentMember(5);
  const facts = factsOf([...membersOf(3), cutOff, lost]);
  const texts = planIn(planReplacement(facts, lost, undefined)).checks.map(({ text }) => text);
  assert.ok(
    texts.includes('3 of 5 voters respond; removing m5 leaves 3 of 4; then none may fail'),
    texts.map(renderPlain).join(),
  );
  assert.deepEqual(failuresIn(planLeaderMove(facts, cutOff)), ['m4 has no contact with the leader']);
});

test('with another member down, a lost one is not replaced: etcd would not accept the new one', () => {
  const members = [...membersOf(3), silentMember(4), silentMember(5)];
  const [, , , , lost] = members;
  assert.ok(lost);
  assert.deepEqual(failuresIn(planReplacement(factsOf(members), lost, undefined)), [
    'm4 does not respond either, and etcd adds no member then: bring it back or remove it first',
  ]);
  assert.deepEqual(failuresIn(planRemoval(factsOf(members), lost)), []);
});

test('kubeadm, k3s and RKE2 add the member themselves when the host joins', () => {
  const lost = silentMember(3);
  const installations = [
    [{ kind: 'kubeadm', manifest: '/etc/kubernetes/manifests/etcd.yaml' }, /kubeadm token create/u],
    [{ kind: 'k3s' }, /server: https:\/\/10\.0\.0\.241:6443/u],
    [{ kind: 'rke2', dataDirectory: '/var/lib/rancher/rke2' }, /server: https:\/\/10\.0\.0\.241:9345/u],
  ] as const;
  for (const [installation, join] of installations) {
    const facts = factsOf([memberOf(1), memberOf(2), lost], {}, installation);
    const planned = planReplacement(facts, lost, undefined);
    assert.deepEqual(kindsIn(planned), ['remove-member', 'await-member', 'promote-member']);
    assert.match(printScript(planIn(planned).start).join('\n'), join);
  }
});

test('an interrupted replacement continues from what the cluster shows', () => {
  const member = { name: 'm3', peerUrls: memberOf(3).peerUrls };
  const remembered = [{ member, old: { id: memberId(3), name: 'm3' }, clientUrls: [] }];
  const two = membersOf(2);
  const removed = planInterrupted(factsOf(two, { remembered }), 'm3', undefined);
  assert.deepEqual(kindsIn(removed), ['add-member', 'await-member', 'promote-member']);
  assert.deepEqual(planIn(removed).found, ['m3 is removed already. m3 is not added yet.']);
  const added = { ...unstartedMember(3), isLearner: true };
  const waiting = planInterrupted(factsOf([...two, added], { remembered }), 'm3', undefined);
  assert.deepEqual(kindsIn(waiting), ['await-member', 'promote-member']);
  const learner = { ...withStatus(3, { isLearner: true }), isLearner: true };
  assert.deepEqual(kindsIn(planReplacement(factsOf([...two, learner]), learner, undefined)), [
    'await-member',
    'promote-member',
  ]);
  assert.equal(planInterrupted(factsOf(membersOf(3), { remembered }), 'm3', undefined)?.kind, 'needless');
  assert.equal(planInterrupted(factsOf(two), 'm3', undefined), undefined, 'nothing is known about m3');
  assert.equal(kindsIn(planInterrupted(factsOf(two), 'm3', member))[0], 'add-member');
});

test('an addition that waits continues with the learner that an earlier run has added', () => {
  const added = { ...unstartedMember(4), isLearner: true };
  const member = { name: 'm4', peerUrls: added.peerUrls };
  const facts = factsOf([...membersOf(3), added]);
  assert.deepEqual(kindsIn(planAddition(facts, member, true)), ['await-member', 'promote-member']);
  assert.equal(planAddition(facts, member).kind, 'refused');
  assert.equal(planAddition(factsOf(membersOf(4)), member, true).kind, 'needless');
});

test('the audit log remembers replacements of this cluster, also when its last line was cut', () => {
  const line = (cluster: bigint, name: string) =>
    JSON.stringify({ cluster: cluster.toString(16), replaced: 'm3', replaced_id: 'a1', name, peer_url: 'u' });
  const log = [line(clusterId, 'm3'), line(clusterId + 1n, 'other'), line(clusterId, 'm4'), '{"cluster":"'];
  assert.deepEqual(
    findRememberedMembers(log.join('\n'), clusterId).map(({ member, old }) => [member.name, old?.id]),
    [
      ['m4', 0xa1n],
      ['m3', 0xa1n],
    ],
  );
});

test('the leader hands over before it is removed', () => {
  const members = membersOf(3);
  const [leader] = members;
  assert.ok(leader);
  assert.deepEqual(kindsIn(planRemoval(factsOf(members), leader)), ['move-leader', 'remove-member']);
  const lost = silentMember(3);
  const others = [memberOf(1), memberOf(2), lost];
  assert.deepEqual(kindsIn(planRemoval(factsOf(others), lost)), ['remove-member']);
});

test('a member is not asked to remove itself, because it would stop before it responds', async () => {
  const members = membersOf(3);
  for (const member of members) {
    const planned = planRemoval(factsOf(members), member);
    const step = planned.kind === 'plan' ? planned.plan.steps.at(-1) : undefined;
    assert.ok(step?.kind === 'remove-member');
    let asked: string | undefined;
    const memberRemove = (_: bigint, options?: CallOptions) => {
      asked = options?.endpoint;
      return Promise.resolve({ header: undefined, members: [] });
    };
    await changeMembership(step, {
      client: { cluster: { ...new FakeClient(demoCluster).cluster, memberRemove } },
      collect: () => assert.fail(),
      pause: () => Promise.resolve(),
    });
    assert.ok(
      members.some((other) => other !== member && other.endpoint === asked),
      `${asked} was asked`,
    );
  }
});

test('leadership moves only to a voting member that responds and has the whole log', () => {
  const late = withStatus(3, { raftIndex: 31_204_118 - 2_000 });
  const move = (target: MemberEvidence) =>
    failuresIn(planLeaderMove(factsOf([memberOf(1), memberOf(2), target]), target));
  assert.deepEqual(move(memberOf(3)), []);
  assert.match(renderPlain(move(late)[0] ?? ''), /m3 is 2,000 entries behind the leader/u);
  assert.match(renderPlain(move(silentMember(3))[0] ?? ''), /m3 does not respond/u);
  assert.match(renderPlain(move({ ...memberOf(3), isLearner: true })[0] ?? ''), /m3 is a learner/u);
});

test('a member moves to another URL only if the others can do without it meanwhile', () => {
  const second = memberOf(2);
  const update = (members: readonly MemberEvidence[], member: MemberEvidence) =>
    failuresIn(planUpdate(factsOf(members), member, ['https://10.0.0.99:2380']));
  assert.deepEqual(update([memberOf(1), second, memberOf(3)], second), []);
  assert.equal(update([memberOf(1), second, silentMember(3)], second).length, 1);
  const lost = silentMember(3);
  assert.deepEqual(update([memberOf(1), second, lost], lost), [], 'a lost member can only win by it');
});

test('a new member is typed as its name and its peer URL', () => {
  assert.deepEqual(parseNewMember(' m4  https://10.0.0.4:2380 '), {
    name: 'm4',
    peerUrls: ['https://10.0.0.4:2380'],
  });
  for (const text of [
    '',
    'm4',
    'https://10.0.0.4:2380',
    'm4 10.0.0.4',
    'm,4 https://a:1',
    'a https://b:1 c',
  ]) {
    assert.equal(parseNewMember(text), undefined, text);
  }
});

test('a removal says how to disable the member on its host', () => {
  const advise = (installation?: Installation) =>
    planIn(planRemoval(factsOf(membersOf(3), {}, installation), memberOf(3)))
      .happens.map(renderPlain)
      .join();
  assert.match(advise({ kind: 'service', unit: 'etcd' }), /host of m3.*systemctl disable --now etcd/u);
  assert.match(advise(), /host of m3.*disable its unit/u);
});

test('a removal promises no tolerance that the cluster does not have', () => {
  const describeRemoval = (members: readonly MemberEvidence[]) =>
    members.slice(0, 1).flatMap((first) => planIn(planRemoval(factsOf(members), first)).happens.at(-2));
  assert.deepEqual(describeRemoval(membersOf(1)), ['The cluster then has no voting member.']);
  assert.deepEqual(describeRemoval([...membersOf(4), silentMember(5)]), [
    'The cluster then has 4 voting members and survives 1 failure, but 1 does not respond now.',
  ]);
});
