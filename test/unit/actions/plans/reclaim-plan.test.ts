import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { DatedTarget } from '../../../../source/actions/plans/compact-target.js';
import {
  canRun,
  findStep,
  type MaintenancePlan,
  type PlanResult,
} from '../../../../source/actions/plans/plan.js';
import { planReclaim } from '../../../../source/actions/plans/reclaim-plan.js';
import { runPlan } from '../../../../source/actions/plans/run.js';
import type { SnapshotChoice } from '../../../../source/actions/plans/snapshot-first.js';
import { renderPlain } from '../../../../source/messages/render.js';
import type { ClusterEvidence, MemberStatus } from '../../../../source/triage/evidence/cluster/evidence.js';
import { assertPlanFits } from '../../../support/inspector/plan-dialog.js';
import { clusterOf, memberId, silentMember, withStatus } from '../../../support/triage/cluster-evidence.js';
import { fakePorts } from './fake-ports.js';

const quota = { kind: 'reported', bytes: 2e9 } as const;
const alarms = [{ memberId: memberId(2), alarm: 'NOSPACE' }];
/** An idle member does not count the pages that a compaction freed. */
const full = { quota, alarms, dbSize: 2e9, dbSizeInUse: 1.99e9 };
const defragmented = { quota, alarms, dbSize: 4e8, dbSizeInUse: 4e8 };

const three = (...changes: readonly Partial<MemberStatus>[]): ClusterEvidence =>
  clusterOf([1, 2, 3].map((ordinal) => withStatus(ordinal, changes[ordinal - 1] ?? changes[0] ?? {})));

const space = { freeBytes: 1e12, reservedBytes: 0, inodes: undefined, device: 1, isInMemory: false };
const save: SnapshotChoice = { kind: 'save', path: 'before.db', space };

interface Case {
  readonly oldest?: number;
  readonly target?: DatedTarget;
  readonly snapshot?: SnapshotChoice;
  readonly liveBytes?: number;
}

const newest = 29_253_467;

function plan(
  evidence: ClusterEvidence,
  { oldest = 1, target, snapshot = save, liveBytes }: Case = {},
): PlanResult {
  const facts = { evidence, contextName: 'prod-a', usage: [], liveBytes, snapshot };
  return planReclaim({ ...facts, oldestRevision: { known: true, value: oldest } }, target);
}

function planIn(planned: PlanResult): MaintenancePlan {
  assert.ok(planned.kind === 'plan', planned.kind);
  return planned.plan;
}

const stepsOf = (planned: PlanResult) =>
  planIn(planned).steps.map((step) =>
    step.kind === 'defragment' ? `${step.kind} ${step.member.name}` : step.kind,
  );

test('the dialog for three full members fits 80×24, with the pause and the loss', () => {
  assert.match(
    assertPlanFits(planIn(plan(three(full)))),
    /Drops 29,243,466 revisions.*no requests.*Cannot be undone/su,
  );
});

test('a full cluster needs every step, in the safe order, and the snapshot comes from a follower', () => {
  const planned = plan(three(full));
  assert.deepEqual(stepsOf(planned), [
    ...['save-snapshot', 'compact', 'defragment m2', 'defragment m3', 'move-leader', 'defragment m1'],
    ...['disarm', 'test-write'],
  ]);
  const [first] = planIn(planned).steps;
  assert.ok(first?.kind === 'save-snapshot' && first.member.name === 'm2');
  assert.ok(canRun(planIn(planned)));
});

test('after an interruption only the steps are planned that are left', () => {
  const oldest = newest - 10_000;
  const saved: SnapshotChoice = { kind: 'saved', path: 'before.db', ageMs: 60_000, revision: newest };
  assert.deepEqual(stepsOf(plan(three(full), { oldest, snapshot: saved })), [
    ...['defragment m2', 'defragment m3', 'move-leader', 'defragment m1', 'disarm', 'test-write'],
  ]);
  const rest = plan(three(full, defragmented, defragmented), { oldest, snapshot: saved });
  assert.deepEqual(stepsOf(rest), ['move-leader', 'defragment m1', 'disarm', 'test-write']);
  assert.match(
    renderPlain(planIn(rest).found?.at(-1) ?? ''),
    /old history is dropped, m2 and m3 are defragmented/,
  );
  assert.deepEqual(stepsOf(plan(three(defragmented), { oldest })), ['disarm', 'test-write']);
  const well = { ...defragmented, alarms: [] };
  assert.equal(plan(three(well), { oldest }).kind, 'needless');
  assert.deepEqual(
    planIn(plan(three({ ...full, alarms: [] })))
      .found?.map(renderPlain)
      .filter((text) => text.includes('Already')),
    [],
  );
});

test('an earlier snapshot is used only if it has all history that is dropped', () => {
  const saved = { kind: 'saved', path: 'before.db', ageMs: 60_000 } as const;
  const enough = plan(three(full), { snapshot: { ...saved, revision: newest - 1 } });
  assert.equal(stepsOf(enough)[0], 'compact');
  const refused = plan(three(full), { snapshot: { ...saved, revision: 1 } });
  assert.ok(refused.kind === 'refused' && refused.needsOtherFile);
  assert.match(
    renderPlain(refused.reason),
    /lacks history that is dropped: it ends at revision 1: name a new file/,
  );
});

test('before 3.6 no quota is reported: the large files are those that are left', () => {
  const unknown = { quota: { kind: 'not-reported' }, alarms } as const;
  const large = { ...unknown, dbSize: 8e9, dbSizeInUse: 8e9 };
  const small = { ...unknown, dbSize: 4e8, dbSizeInUse: 4e8 };
  const rest = plan(three(large, small, large), { oldest: newest - 10_000 });
  assert.deepEqual(stepsOf(rest).slice(1, 4), ['defragment m3', 'move-leader', 'defragment m1']);
});

test('a cluster that is not full is left alone for little, and its alarms too', () => {
  const well = { quota, dbSize: 4e8, dbSizeInUse: 3.9e8 };
  assert.equal(plan(three(well), { oldest: newest - 10_100, liveBytes: 2e8 }).kind, 'needless');
  const partly = plan(clusterOf([withStatus(1, well), withStatus(2, well), silentMember(3)]), {
    oldest: newest,
  });
  assert.match(renderPlain(partly.kind === 'needless' ? partly.reason : ''), /^m3 could not be checked/u);
  assert.deepEqual(stepsOf(plan(three(well, well, { ...well, dbSize: 9e8 }), { oldest: newest })), [
    ...['save-snapshot', 'defragment m3'],
  ]);
});

test('learners are left out; a silent voter, CORRUPT and a full disk keep the plan from running', () => {
  const [one, two, three_] = [1, 2, 3].map((each) => withStatus(each, full));
  assert.ok(one && two && three_);
  const learner = { ...withStatus(4, full), isLearner: true };
  assert.ok(!stepsOf(plan(clusterOf([one, two, three_, learner]))).includes('defragment m4'));
  const obstacles = (evidence: ClusterEvidence, snapshot = save) =>
    planIn(plan(evidence, { snapshot }))
      .checks.filter(({ result }) => result === 'failed')
      .map(({ text }) => renderPlain(text))
      .join();
  assert.match(obstacles(clusterOf([one, two, silentMember(3)])), /m3 does not respond/);
  const corrupt = { ...full, alarms: [...alarms, { memberId: 0n, alarm: 'CORRUPT' }] };
  assert.match(obstacles(three(corrupt)), /CORRUPT/);
});

test('only root may do it, and that is said before anything is confirmed', () => {
  const limits = { grants: [], inWords: 'ann may read nothing' };
  const oldestRevision = { known: true, value: 1 } as const;
  const facts = {
    evidence: three(full),
    contextName: 'prod-a',
    usage: [],
    snapshot: save,
    limits,
    oldestRevision,
  };
  const refused = planReclaim(facts, { kind: 'keep', revisions: 10 });
  assert.ok(
    refused.kind === 'refused' &&
      /only root may free space: ann may read nothing/.test(renderPlain(refused.reason)),
  );
});

test('a member that stays full ends the run at once and keeps the alarm', async () => {
  const planned = planIn(plan(three(defragmented), { oldest: newest - 10_000 }));
  const ports = fakePorts({ probes: [three(full)] });
  const result = await runPlan(planned, ports, new AbortController().signal, () => {});
  assert.equal(result.outcome, 'failed');
  assert.match(result.message, /m1 uses 100 % of its quota: delete keys .*\. Run it again to resume/);
  assert.deepEqual(ports.calls, ['audit', 'audit'], 'it neither waits nor disarms');
});

test('the plan warns when current values take most of the quota, and keeps its steps', () => {
  const [history, flood] = [plan(three(full), { liveBytes: 4e8 }), plan(three(full), { liveBytes: 1.44e9 })];
  assert.doesNotMatch(JSON.stringify(planIn(history).checks), /current values/u);
  assert.match(
    renderPlain(planIn(flood).checks.at(-1)?.text ?? ''),
    /alone take about 72\s% of the quota.*first delete/u,
  );
  assert.deepEqual(stepsOf(flood), stepsOf(history));
  assert.ok(canRun(planIn(flood)));
});

test('a short history is cut to a tenth if it takes much space, unless the operator says what to keep', () => {
  const keptBy = (status: Partial<MemberStatus>, more: Case) => {
    const planned = plan(three(status), { oldest: newest - 2_000, ...more });
    const step = planned.kind === 'plan' ? findStep(planned.plan, 'compact') : undefined;
    return step && newest - step.revision;
  };
  assert.equal(keptBy(full, { liveBytes: 1e9 }), 200);
  assert.equal(keptBy(full, { oldest: newest - 12_000 }), 1_200);
  assert.equal(keptBy(full, { oldest: 1 }), 10_000);
  assert.equal(keptBy({ ...full, alarms: [] }, { oldest: newest - 10_000 }), 1_000);
  assert.equal(keptBy({ ...defragmented, alarms: [] }, { liveBytes: 1e7 }), 200);
  assert.equal(keptBy({ ...defragmented, alarms: [] }, { liveBytes: 2e8 }), undefined);
  assert.equal(keptBy(full, { target: { kind: 'keep', revisions: 10_000 } }), undefined);
});
