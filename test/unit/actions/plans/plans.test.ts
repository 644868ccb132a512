import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planCompact } from '../../../../source/actions/plans/compact-plan.js';
import { planDefragment } from '../../../../source/actions/plans/defragment-plan.js';
import { checkLeaderMove, checkMembership } from '../../../../source/actions/plans/membership-checks.js';
import {
  canRun,
  findStep,
  type MaintenancePlan,
  type PlanResult,
} from '../../../../source/actions/plans/plan.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { commandText } from '../../../../source/messages/command-text.js';
import { renderPlain } from '../../../../source/messages/render.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import {
  clusterOf,
  memberId,
  memberOf,
  membersOf,
  silentMember,
  withStatus,
} from '../../../support/triage/cluster-evidence.js';

const typed = ({ sameAs }: MaintenancePlan) => sameAs.map((command) => commandText(command, noCommandFlags));

function planIn(planned: PlanResult): MaintenancePlan {
  assert.equal(planned.kind, 'plan', renderPlain(planned.kind === 'refused' ? planned.reason : ''));
  assert.ok(planned.kind === 'plan');
  return planned.plan;
}

const defragment = (evidence: ClusterEvidence, members: 'all' | ReadonlySet<bigint> = 'all') =>
  planDefragment({ evidence, contextName: 'prod-a' }, members);

const compactAt = (evidence: ClusterEvidence, revision: number) =>
  planCompact(
    { evidence, oldestRevision: { known: true, value: 29_000_000 }, contextName: 'prod-a' },
    { kind: 'revision', revision },
  );

/** Enough free space to be worth a pause. */
const fragmented = { dbSize: 412e6, dbSizeInUse: 160e6 };

const failedIn = (plan: MaintenancePlan) =>
  plan.checks.filter(({ result }) => result === 'failed').map(({ text }) => renderPlain(text));

test('a compaction plan says what is dropped and what stays, and has the command to do it by hand', () => {
  const plan = planIn(compactAt(clusterOf(membersOf(3)), 29_243_467));
  assert.equal(plan.title, 'Compact at revision 29,243,467');
  assert.match(
    renderPlain(plan.happens[0] ?? ''),
    /from revision 29,000,000 to 29,243,466 is dropped: 243,467 revisions/,
  );
  assert.deepEqual(typed(plan), ['etcdctl --endpoints=https://10.0.0.241:2379 compact 29243467 --physical']);
  assert.equal(plan.confirmation, 'prod-a');
  assert.ok(canRun(plan));
});

test('compaction is refused for revisions outside the history, or if its beginning is not known', () => {
  assert.equal(compactAt(clusterOf(membersOf(3)), 29_000_000).kind, 'refused');
  assert.equal(compactAt(clusterOf([silentMember(1)]), 29_100_000).kind, 'refused');
  const unknown = planCompact(
    {
      evidence: clusterOf(membersOf(3)),
      oldestRevision: { known: false, why: { reason: 'not-permitted', message: 'permission denied' } },
      contextName: 'prod-a',
    },
    { kind: 'keep', revisions: 10 },
  );
  assert.ok(unknown.kind === 'refused' && /not known: permission denied/.test(renderPlain(unknown.reason)));
});

test('compaction does not run without a quorum, nor under a CORRUPT alarm', () => {
  const timeout = { known: false, why: { reason: 'timeout', message: 'no response' } } as const;
  const noQuorum = planIn(compactAt(clusterOf(membersOf(3), { quorumRead: timeout }), 29_243_467));
  assert.deepEqual(failedIn(noQuorum), ['no linearizable read: no response']);
  assert.ok(!canRun(noQuorum));
  const alarms = [{ memberId: memberId(2), alarm: 'CORRUPT' }];
  const corrupt = planIn(compactAt(clusterOf([withStatus(1, { alarms }), memberOf(2)]), 29_243_467));
  assert.ok(!canRun(corrupt));
});

test('defragmentation goes followers first, moves leadership away, and takes the old leader last', () => {
  const members = [1, 2, 3].map((ordinal) => withStatus(ordinal, fragmented));
  const plan = planIn(defragment(clusterOf(members)));
  const order = plan.steps.map((step) =>
    step.kind === 'defragment' ? step.member.name : step.kind === 'move-leader' ? `→${step.to.name}` : '',
  );
  assert.deepEqual(order, ['m2', 'm3', '→m2', 'm1']);
  assert.equal(plan.happens[0], 'm2, then m3, then the leader m1 after leadership moves to m2.');
  assert.ok(plan.happens.includes('Frees at least: m2 252 MB, m3 252 MB, m1 252 MB.'));
  assert.deepEqual(typed(plan), [
    'etcdctl --endpoints=https://10.0.0.242:2379 --command-timeout=60s defrag',
    'etcdctl --endpoints=https://10.0.0.243:2379 --command-timeout=60s defrag',
    'etcdctl --endpoints=https://10.0.0.241:2379 move-leader 8e9e05c52164694f',
    'etcdctl --endpoints=https://10.0.0.241:2379 --command-timeout=60s defrag',
  ]);
  assert.ok(canRun(plan));
});

test('leadership goes to the follower with the most complete log; a learner neither leads nor is defragmented', () => {
  const members = [
    withStatus(1, fragmented),
    withStatus(2, { ...fragmented, raftIndex: 31_204_110 }),
    withStatus(3, fragmented),
    { ...withStatus(4, { ...fragmented, isLearner: true }), isLearner: true },
  ];
  const plan = planIn(defragment(clusterOf(members)));
  const move = findStep(plan, 'move-leader');
  assert.equal(move?.to.name, 'm3');
  const names = plan.steps.flatMap((step) => (step.kind === 'defragment' ? step.member.name : []));
  assert.deepEqual(names, ['m2', 'm3', 'm1']);
  const learner = defragment(clusterOf(members), new Set([memberId(4)]));
  assert.ok(learner.kind === 'refused' && /m4 is a learner/.test(renderPlain(learner.reason)));
});

test('one member of three can be chosen; a member that does not respond cannot', () => {
  const members = [1, 2, 3].map((ordinal) => withStatus(ordinal, fragmented));
  const plan = planIn(defragment(clusterOf(members), new Set([memberId(3)])));
  assert.equal(plan.title, 'Defragment m3');
  assert.equal(plan.steps.length, 1);
  const silent = clusterOf([memberOf(1), memberOf(2), silentMember(3)]);
  assert.equal(defragment(silent, new Set([memberId(3)])).kind, 'refused');
  assert.equal(defragment(silent, new Set([memberId(1), memberId(3)])).kind, 'refused');
});

test('defragmentation does not run while a member is silent, lags, or holds different data', () => {
  const refusals = (evidence: ClusterEvidence) => failedIn(planIn(defragment(evidence)));
  assert.deepEqual(refusals(clusterOf([memberOf(1), memberOf(2), silentMember(3)])), [
    'm3 does not respond at https://10.0.0.243:2379: if it is down, start or replace it first',
    'no member can be spared now',
  ]);
  const late = withStatus(3, { raftIndex: 31_204_118 - 2_000 });
  assert.match(
    renderPlain(refusals(clusterOf([memberOf(1), memberOf(2), late]))[0] ?? ''),
    /m3 is 2,000 entries behind/,
  );
  const alarms = [{ memberId: memberId(2), alarm: 'CORRUPT' }];
  assert.match(
    renderPlain(refusals(clusterOf([withStatus(1, { alarms }), memberOf(2), memberOf(3)]))[0] ?? ''),
    /CORRUPT/,
  );
});

test('a member without contact to the leader keeps no quorum for the others', () => {
  const evidence = clusterOf([memberOf(1), memberOf(2), withStatus(3, { leader: undefined })]);
  assert.deepEqual(failedIn(planIn(defragment(evidence))), [
    'm3 has no contact with the leader',
    'no member can be spared now',
  ]);
  const removal = checkMembership(evidence, {
    kind: 'remove-member',
    member: { id: memberId(2), name: 'm2', endpoint: '' },
  });
  assert.ok(
    removal.some(
      ({ result, text }) => result === 'failed' && /leaves 1 of 2; 2 are needed/.test(renderPlain(text)),
    ),
  );
  const to = { id: memberId(3), name: 'm3', endpoint: '' };
  assert.ok(checkLeaderMove(evidence, to).some(({ text }) => text === 'm3 has no contact with the leader'));
});

test('NOSPACE does not prevent defragmentation, which is needed to end it', () => {
  const alarms = [{ memberId: memberId(1), alarm: 'NOSPACE' }];
  const plan = planIn(defragment(clusterOf([1, 2, 3].map((each) => withStatus(each, { alarms })))));
  assert.ok(canRun(plan));
});

test('a single member may be defragmented, and the plan says that the whole cluster stops', () => {
  const plan = planIn(defragment(clusterOf([withStatus(1, fragmented)])));
  assert.ok(canRun(plan));
  assert.deepEqual(
    plan.checks.filter(({ result }) => result === 'caution').map(({ text }) => renderPlain(text)),
    ['the whole cluster stops during the defragmentation'],
  );
  assert.equal(plan.steps.length, 1);
});

test('the plan warns of a version that a crash during defragmentation can corrupt', () => {
  const members = [1, 2, 3].map((ordinal) => withStatus(ordinal, { ...fragmented, version: '3.5.4' }));
  const plan = planIn(defragment(clusterOf(members)));
  assert.ok(
    plan.checks.some(
      ({ result, text }) =>
        result === 'caution' && /in 3\.5\.4 .*; fixed in 3\.5\.23/.test(renderPlain(text)),
    ),
  );
});

test('a confirmation asks for a name that no other cluster has', () => {
  const nameOf = (contextName: string, evidence = clusterOf(membersOf(3))) =>
    planIn(planDefragment({ evidence, contextName }, 'all')).confirmation;
  assert.equal(nameOf('prod-a'), 'prod-a');
  assert.equal(nameOf('10.0.0.241:2379'), '10.0.0.241:2379');
  // Every master reaches its own etcd at these addresses.
  for (const address of ['127.0.0.1:2379', 'localhost:2379', '[::1]:2379', ' ']) {
    assert.equal(nameOf(address), 'm1', address);
  }
  assert.equal(nameOf('127.0.0.1:22379'), 'm1:22379');
  assert.equal(nameOf('127.0.0.1:2379', clusterOf([memberOf(1, { name: 'default' })])), 'cdf818194e3a8c32');
});

test('endpoints from the cluster cannot act on a terminal', () => {
  const evil = memberOf(1, { endpoint: 'https://x\u001b[2J:2379', name: 'm\u202e1' });
  const plan = planIn(defragment(clusterOf([evil])));
  const shown = [plan.title, ...plan.happens.map(renderPlain), ...typed(plan)].join('');
  assert.doesNotMatch(shown, /[\u001b\u202e]/);
});
