import type { PlanStep } from '../../../../../source/actions/plans/plan.js';
import type {
  LeftOverMembers,
  MemberEvidence,
} from '../../../../../source/triage/evidence/cluster/evidence.js';
import { writeExamplePage } from '../../../../support/etcd/example-page.js';
import {
  clusterOf,
  healthyPage,
  hostOf,
  memberId,
  memberOf,
  membersOf,
  observed,
  silentMember,
  unstartedMember,
  withStatus,
} from '../../../../support/triage/cluster-evidence.js';
import { test } from '../../../../support/untimed-test.js';
import { assertObjections } from './assert-checks.js';
import { checkAsPlan, checkAsStep, connectedMember, learnerOf, planMember } from './example-plans.js';

const check = (step: PlanStep, ...members: readonly MemberEvidence[]) =>
  checkAsPlan(step, { evidence: clusterOf(members) });
const remove = (ordinal: number): PlanStep => ({ kind: 'remove-member', member: planMember(ordinal) });
const update = (ordinal: number): PlanStep => ({
  kind: 'update-member',
  member: planMember(ordinal),
  peerUrls: [],
});
const two = membersOf(2);

test('a voter is removed only if the remaining voters have a quorum', async () => {
  assertObjections(await check(remove(3), ...two, silentMember(3)));
  assertObjections(
    await check(remove(2), ...two, silentMember(3)),
    ['failed', /2 of 3 voters respond; removing m2 leaves 1 of 2; 2 are needed/u],
    ['caution', /m2 still responds/u],
  );
  assertObjections(
    await check(remove(2), ...two, withStatus(3, { leader: undefined })),
    ['failed', /leaves 1 of 2/u],
    ['caution', /m2 still responds/u],
  );
  assertObjections(await check(remove(1), memberOf(1), learnerOf(2)), [
    'failed',
    /m1 is the only voting member/u,
  ]);
  assertObjections(await check(remove(2), memberOf(1), learnerOf(2)));
  assertObjections(await check(remove(3), ...two));
});

test('a running voter is removed only if the remaining voters can be probed', async () => {
  const hidden = connectedMember(3, 'out-of-reach');
  assertObjections(
    await check(remove(2), ...two, hidden),
    ['failed', /cannot reach m3/u],
    ['caution', /m2 still responds/u],
  );
  assertObjections(await check(remove(4), ...two, hidden, silentMember(4)));
});

test('a removal warns if the silent member may not be lost', async () => {
  assertObjections(await check(remove(3), ...two, connectedMember(3, 'unreachable')), [
    'caution',
    /m3 runs: it has a peer connection/u,
  ]);
  assertObjections(await check(remove(3), ...two, silentMember(3, 'tls')), ['caution', /m3 may be healthy/u]);
});

test('a member that is left over from a restore is removed only once that cannot crash etcd', async () => {
  const checkLeftOver = (inV2Store: LeftOverMembers['inV2Store'], others: readonly MemberEvidence[]) => {
    const host = { ...hostOf(), leftOver: observed({ ids: [memberId(3)], inV2Store }) };
    return checkAsPlan(remove(3), { evidence: clusterOf([...others, silentMember(3)], { host }) });
  };
  assertObjections(await checkLeftOver('after-restart', membersOf(1)), [
    'failed',
    /m3 is left over .* would crash/u,
  ]);
  assertObjections(await checkLeftOver('now', membersOf(1)));
  assertObjections(await checkLeftOver('now', two), ['caution', /another member crashes/u]);
});

test('a learner is promoted only if it is known to have caught up', async () => {
  const promote = (third: MemberEvidence) =>
    check({ kind: 'promote-member', member: planMember(3) }, ...two, third);
  assertObjections(await promote(learnerOf(3, { raftIndex: 31_204_118 - 999 })));
  assertObjections(await promote(learnerOf(3, { raftIndex: 31_204_118 - 1_000 })), [
    'failed',
    /m3 is 1,000 entries behind/u,
  ]);
  assertObjections(await promote({ ...silentMember(3), isLearner: true }), [
    'failed',
    /progress of m3 is not known/u,
  ]);
  assertObjections(await promote({ ...silentMember(3, 'out-of-reach'), isLearner: true }), [
    'failed',
    /cannot reach m3/u,
  ]);
  assertObjections(await promote(memberOf(4)), ['failed', /progress of m3 is not known/u]);
  assertObjections(await promote(memberOf(3)));
});

test('a member is added only while no other member is being added', async () => {
  const add = (third: MemberEvidence) =>
    check({ kind: 'add-member', member: { name: 'm4', peerUrls: memberOf(4).peerUrls } }, ...two, third);
  assertObjections(await add(memberOf(3)));
  assertObjections(await add(learnerOf(3)), [
    'failed',
    /m3 is being added: promote or remove it.* etcdscope member promote \w+$/u,
  ]);
  assertObjections(await add({ ...unstartedMember(3), isLearner: true }), [
    'failed',
    /243:2380 is being added: start or remove it/u,
  ]);
  assertObjections(await add({ ...unstartedMember(4), isLearner: true }));
  assertObjections(await add(silentMember(3)), [
    'caution',
    /m3 does not respond: if it is down, etcd adds no member/u,
  ]);
});

test("a voter's URL changes only if the other voters keep the quorum while it restarts", async () => {
  assertObjections(await check(update(2), ...membersOf(3)));
  assertObjections(await check(update(2), ...two, silentMember(3)), [
    'failed',
    /1 of 3 voters respond without m2, 2 are needed/u,
  ]);
  assertObjections(await check(update(2), ...two, connectedMember(3, 'out-of-reach')), [
    'failed',
    /cannot reach m3/u,
  ]);
  assertObjections(await check(update(3), ...two, silentMember(3)));
  assertObjections(await check(update(1), memberOf(1)), [
    'caution',
    /only voting member: the cluster stops/u,
  ]);
});

test('a silent voter counts as down only if a peer has no connection to it', async () => {
  const refusal = ['failed', /m2 does not respond here, but may be running, and 1 of 3 voters/u] as const;
  for (const reason of ['not-asked', 'tls', 'timeout', 'unreachable', 'out-of-reach'] as const) {
    assertObjections(await check(update(2), memberOf(1), silentMember(2, reason), silentMember(3)), refusal);
  }
  const unprobed = silentMember(3, 'tls');
  assertObjections(await check(update(2), memberOf(1), connectedMember(2, 'unreachable', false), unprobed));
  const checkWithPeers = (lost: number) =>
    checkAsPlan(update(2), {
      evidence: clusterOf([memberOf(1), silentMember(2), unprobed]),
      metricsPage: async () => writeExamplePage({ ...healthyPage(1), cutOff: [memberId(lost).toString(16)] }),
    });
  assertObjections(await checkWithPeers(2));
  assertObjections(await checkWithPeers(3), refusal);
});

test('a learner is not promoted if its unapplied entries cannot explain its revision', async () => {
  const voters = [1, 2, 3].map((ordinal) =>
    withStatus(ordinal, { revision: 500, raftIndex: 100, appliedIndex: 100 }),
  );
  const check = (revision: number) =>
    checkAsStep(
      { kind: 'promote-member', member: planMember(4) },
      { evidence: clusterOf([...voters, learnerOf(4, { revision, raftIndex: 100, appliedIndex: 95 })]) },
    );
  assertObjections(await check(495));
  assertObjections(await check(494), ['failed', /m4 lacks data.*494.*500/u]);
});

test('adding a remote member warns of a loopback peer URL', async () => {
  const local = { ...memberOf(1), peerUrls: ['http://localhost:2380'] };
  const add = (url: string) => check({ kind: 'add-member', member: { name: 'm2', peerUrls: [url] } }, local);
  assertObjections(await add('http://10.9.0.2:2380'), ['caution', /m1 has a loopback.*member update/u]);
  assertObjections(await add('http://127.0.0.1:2382'));
});
