import assert from 'node:assert/strict';
import { test } from 'node:test';
import { actionItems } from '../../../../source/inspector/actions/list.js';
import { reduceActions } from '../../../../source/inspector/actions/reduce.js';
import { initialActions } from '../../../../source/inspector/actions/state.js';
import { initialMembers, reduceMembers } from '../../../../source/inspector/members/reduce.js';
import {
  initialTriage,
  isOpen,
  reduceTriage,
  type TriageEvent,
  type TriageState,
  triageHealth,
} from '../../../../source/inspector/triage/reduce.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { judge } from '../../../../source/triage/judge.js';
import { isPassed } from '../../../../source/triage/result/passed-checks.js';
import { buildEtcdChain, judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import {
  clusterOf,
  memberId,
  memberOf,
  membersOf,
  silentMember,
  withStatus,
} from '../../../support/triage/cluster-evidence.js';

const problemsIn = (findings: TriageState['findings']) => findings.filter((finding) => !isPassed(finding));

function after(events: readonly TriageEvent[], from: TriageState = initialTriage): TriageState {
  return events.reduce((state, event) => reduceTriage(state, event).state, from);
}

const judged = (evidence: ClusterEvidence): TriageEvent => ({
  type: 'cluster-judged',
  judge,
  evidence,
  findings: judgeCluster(evidence),
  chain: buildEtcdChain(evidence, judgeCluster(evidence)),
  gaps: [],
});

const degraded = clusterOf([memberOf(1), memberOf(2), silentMember(3)]);

test('problems start open, unknown findings start closed, and each can be switched', () => {
  const noHandshake = { known: false, why: { reason: 'timeout', message: 'no handshake' } } as const;
  const older = withStatus(2, { version: '3.5.32' });
  const evidence = clusterOf([memberOf(1), older, memberOf(3, { certificate: noHandshake })]);
  const state = after([judged(evidence)]);
  const open = problemsIn(state.findings).map((finding) => [finding.severity, isOpen(state, finding)]);
  assert.deepEqual(open, [
    ['warning', true],
    ['unknown', false],
  ]);
  const [first] = problemsIn(state.findings);
  assert.ok(first);
  const closed = after([{ type: 'finding-toggled' }], state);
  assert.equal(isOpen(closed, first), false);
  assert.equal(isOpen(after([{ type: 'finding-toggled' }], closed), first), true);
});

test('a finding that is closed stays closed in the next look, though its figures changed', () => {
  const closed = after([judged(degraded), { type: 'finding-toggled' }, judged(degraded)]);
  const [first] = problemsIn(closed.findings);
  assert.ok(first);
  assert.equal(isOpen(closed, first), false);
});

const upgrading = clusterOf([memberOf(1), withStatus(2, { version: '3.7.4' }), silentMember(3)]);
const alarms = [{ memberId: memberId(1), alarm: 'NOSPACE' }];
const worse = clusterOf([withStatus(1, { alarms }), withStatus(2, { version: '3.7.4' }), silentMember(3)]);

test('a cursor that was moved stays on its finding when a worse one comes above it', () => {
  const state = after([judged(upgrading), { type: 'cursor-moved', by: 1 }]);
  assert.equal(problemsIn(state.findings)[state.cursor]?.rule, 'versions');
  const next = after([judged(worse)], state);
  assert.equal(problemsIn(next.findings)[next.cursor]?.rule, 'versions');
  assert.equal(problemsIn(next.findings)[0]?.rule, 'alarms');
});

test('findings of one rule about one subject are selected and closed one by one', () => {
  const [problem] = judgeCluster(degraded);
  assert.ok(problem);
  const look = (): TriageEvent => ({
    type: 'cluster-judged',
    judge,
    evidence: degraded,
    chain: [],
    gaps: [],
    findings: ['a', 'b', 'c'].map((title) => ({ ...problem, title })),
  });
  const state = after([look(), { type: 'cursor-moved', by: 1 }, { type: 'finding-toggled' }, look()]);
  assert.equal(state.cursor, 1);
  assert.deepEqual(
    state.findings.map((finding) => isOpen(state, finding)),
    [true, false, true],
  );
});

test('a cursor that was not moved, or went back to the worst finding, stays on the worst', () => {
  const untouched = after([judged(upgrading), judged(worse)]);
  assert.equal(problemsIn(untouched.findings)[untouched.cursor]?.rule, 'alarms');
  const back = after([judged(upgrading), { type: 'cursor-moved', by: 1 }, { type: 'cursor-moved', by: -9 }]);
  const next = after([judged(worse)], back);
  assert.equal(problemsIn(next.findings)[next.cursor]?.rule, 'alarms');
});

test('a finding that was closed opens again when it gets worse', () => {
  const behind = (entries: number) =>
    clusterOf([memberOf(1), memberOf(2), withStatus(3, { raftIndex: 31_204_118 - entries })]);
  const closed = after([judged(behind(2_000)), { type: 'finding-toggled' }, judged(behind(3_000))]);
  const [warning] = problemsIn(closed.findings);
  assert.ok(warning?.severity === 'warning' && !isOpen(closed, warning));
  const worsened = after([judged(behind(9_000))], closed);
  const [critical] = problemsIn(worsened.findings);
  assert.ok(critical?.severity === 'critical' && isOpen(worsened, critical));
});

test('after the last problem the cursor goes to the ok findings, and no further', () => {
  const state = after([judged(degraded), { type: 'cursor-moved', by: 99 }]);
  assert.equal(state.cursor, problemsIn(state.findings).length);
  assert.equal(after([{ type: 'cursor-moved', by: -99 }], state).cursor, 0);
  assert.equal(after([judged(clusterOf(membersOf(3)))], state).cursor, 0);
});

test('a new look and the change to the actions are intents for others', () => {
  assert.deepEqual(reduceTriage(initialTriage, { type: 'check-again' }).intents, [
    { type: 'refresh-members' },
  ]);
  assert.deepEqual(reduceTriage(initialTriage, { type: 'show-actions' }).intents, [
    { type: 'focus', pane: 'actions' },
    { type: 'suggest-action', commands: [] },
  ]);
  const alarms = [{ memberId: memberId(1), alarm: 'NOSPACE' }];
  const quota = { kind: 'reported', bytes: 2e9 } as const;
  const status = { alarms, quota, dbSize: 2e9, dbSizeInUse: 2e9 };
  const full = after([judged(clusterOf([1, 2, 3].map((each) => withStatus(each, status))))]);
  const intent = reduceTriage(full, { type: 'show-actions' }).intents.at(-1);
  assert.ok(intent?.type === 'suggest-action');
  const { state } = reduceActions({ ...initialActions, cursor: 2 }, intent);
  assert.equal(actionItems[state.cursor]?.id, 'reclaim', 'the action that the finding advises');
});

test('health is unknown until the checks have run, then the worst severity', () => {
  assert.equal(triageHealth(initialTriage), 'unknown');
  assert.equal(triageHealth(after([judged(clusterOf(membersOf(3)))])), 'ok');
  assert.equal(triageHealth(after([judged(degraded)])), 'warning');
});

test('comparing data: the cost is offered first, then it runs, and its result is judged with every later look', () => {
  const evidence = clusterOf(membersOf(3));
  const offered = after([judged(evidence), { type: 'comparison-wanted' }]);
  assert.equal(offered.comparison.kind, 'offered');
  const left = reduceTriage(offered, { type: 'comparison-left' });
  assert.deepEqual([left.state.comparison.kind, left.effects], ['none', []]);

  const running = reduceTriage(offered, { type: 'comparison-wanted' });
  assert.deepEqual(running.effects, [{ type: 'compare-data', evidence }]);
  assert.deepEqual(reduceTriage(running.state, { type: 'comparison-left' }).effects, [
    { type: 'stop-comparing' },
  ]);
  const hash = (ordinal: number, value: number) => ({
    id: memberId(ordinal),
    version: '3.6.16',
    hash: { known: true, value: { hash: value, compactRevision: 7 } } as const,
  });
  const dataCheck = { comparedAtMs: 0, revision: 9, members: [hash(1, 1), hash(2, 1), hash(3, 2)] };
  const ended = reduceTriage(running.state, { type: 'comparison-ended', dataCheck });
  assert.deepEqual(ended.intents, [{ type: 'data-compared', dataCheck }]);

  const looked = { type: 'probed', judge, evidence, gaps: [], nowMs: 0 } as const;
  const first = reduceMembers(initialMembers, looked).state;
  const compared = reduceMembers(first, { type: 'data-compared', dataCheck }).state;
  const later = reduceMembers(compared, looked).state;
  for (const { findings } of [compared, later]) {
    assert.equal(findings.find(({ rule }) => rule === 'data')?.severity, 'critical');
  }
  const replaced = clusterOf([memberOf(1), memberOf(2), memberOf(4)]);
  const afterwards = reduceMembers(later, { ...looked, evidence: replaced }).state;
  assert.equal(afterwards.evidence?.dataCheck, undefined);
});
