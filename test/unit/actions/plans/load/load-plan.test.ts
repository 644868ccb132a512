import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  findLimit,
  type MeasuredLoad,
  type MemberSpeed,
  type WritePath,
} from '../../../../../source/actions/plans/load/find-limit.js';
import {
  judgeFigures,
  type LoadFigures,
  measureTimes,
} from '../../../../../source/actions/plans/load/load-figures.js';
import type { LoadOptions } from '../../../../../source/actions/plans/load/load-options.js';
import { type ExistingKeys, planLoad } from '../../../../../source/actions/plans/load/load-plan.js';
import { loadSizes } from '../../../../../source/actions/plans/load/load-size.js';
import { failedChecks } from '../../../../../source/actions/plans/plan.js';
import { renderPlain } from '../../../../../source/messages/render.js';
import type { ClusterEvidence } from '../../../../../source/triage/evidence/cluster/evidence.js';
import {
  clusterOf,
  memberId,
  memberOf,
  membersOf,
  silentMember,
  withStatus,
} from '../../../../support/triage/cluster-evidence.js';
import { listRefusals } from '../fake-ports.js';

const options: LoadOptions = { load: 's', durationMs: 60_000, prefix: '/test/' };
const none: ExistingKeys = { count: 0, leftSeconds: undefined };

const plan = (evidence: ClusterEvidence, change: Partial<LoadOptions> = {}, existing = none) =>
  planLoad({ evidence, contextName: 'prod', existing }, { ...options, ...change });

function refusalsOf(evidence: ClusterEvidence, change: Partial<LoadOptions> = {}) {
  const planned = plan(evidence, change);
  assert.ok(planned.kind === 'plan', planned.kind);
  return listRefusals(planned.plan);
}

test('a load test is refused on a cluster that it could harm', async () => {
  assert.deepEqual(await refusalsOf(clusterOf(membersOf(3))), []);
  const alarm = (name: string) =>
    clusterOf(
      [1, 2, 3].map((each) => withStatus(each, { alarms: [{ memberId: memberId(2), alarm: name }] })),
    );
  const cases: readonly (readonly [RegExp, ClusterEvidence, Partial<LoadOptions>?])[] = [
    [/NOSPACE/u, alarm('NOSPACE')],
    [/CORRUPT/u, alarm('CORRUPT')],
    [/m3 does not respond/u, clusterOf([memberOf(1), memberOf(2), silentMember(3)])],
    [/no leader/u, clusterOf([1, 2, 3].map((each) => withStatus(each, { leader: undefined })))],
    [/m1 will use about .* of its quota/u, clusterOf(membersOf(1)), { load: 'xl' }],
    [/m2 will use/u, clusterOf([memberOf(1), withStatus(2, { dbSize: 1.9e9, dbSizeInUse: 1.9e9 })])],
  ];
  for (const [expected, evidence, change] of cases) {
    assert.match((await refusalsOf(evidence, change)).join('; '), expected);
  }
});

test('a load test leaves keys alone that are there already', () => {
  const foreign = plan(clusterOf(membersOf(1)), {}, { count: 2, leftSeconds: undefined });
  assert.ok(
    foreign.kind === 'refused' &&
      /2 keys below \/test\/ already; give another --prefix/u.test(renderPlain(foreign.reason)),
  );
  const left = plan(clusterOf(membersOf(1)), {}, { count: 900, leftSeconds: 42 });
  assert.ok(
    left.kind === 'refused' &&
      /removes its keys by itself; try again in 42 s/u.test(renderPlain(left.reason)),
  );
});

const figures = (change: Partial<LoadFigures> = {}): LoadFigures => ({
  writes: 9_000,
  perSecond: 150,
  medianMs: 20,
  p99Ms: 40,
  slowestMs: 90,
  deviationMs: 8,
  failure: undefined,
  busy: 0.1,
  ...change,
});

test('a load passes as in etcdctl check perf', () => {
  const failing = (change: Partial<LoadFigures>) =>
    failedChecks(judgeFigures(figures(change), loadSizes.s)).length;
  assert.equal(failing({}), 0);
  assert.equal(failing({ perSecond: 135 }), 1);
  assert.equal(failing({ perSecond: 135.1, slowestMs: 500, deviationMs: 100 }), 0);
  assert.equal(failing({ slowestMs: 501 }), 1);
  assert.equal(failing({ deviationMs: 101 }), 1);
  assert.equal(failing({ failure: 'no space' }), 1);
});

test('times are summed up', () => {
  const { perSecond, medianMs, slowestMs, deviationMs } = measureTimes(
    Float64Array.of(9, 2, 4, 4, 4, 5, 5, 7),
    2_000,
  );
  assert.deepEqual(
    { perSecond, medianMs, slowestMs, deviationMs },
    { perSecond: 4, medianMs: 5, slowestMs: 9, deviationMs: 2 },
  );
  assert.equal(measureTimes(new Float64Array(0), 0).slowestMs, 0);
});

test('the limit is what a write waited for', () => {
  const fast: MemberSpeed = {
    name: 'm1',
    logMs: 2,
    logBeforeMs: 1,
    elections: 0,
    databaseMs: 5,
    roundTripMs: 1,
    processors: 1.8,
    idleMs: 1,
  };
  const slow = figures({ perSecond: 90 });
  const near: WritePath = { logMs: 1, roundTripMs: 1, nearest: undefined };
  const cases: readonly (readonly [
    part: string,
    load: Partial<MeasuredLoad>,
    member?: Partial<MemberSpeed>,
  ])[] = [
    ['none', { isPassed: true }],
    ['disk', { isPassed: true }, { logMs: 12 }],
    ['disk', {}, { databaseMs: 30 }],
    ['network', { path: { ...near, roundTripMs: 15 } }, { databaseMs: 30 }],
    ['disk', { path: { ...near, logMs: 20, roundTripMs: 15 } }, { logMs: 40 }],
    ['way', {}, { idleMs: 15 }],
    ['processors', {}],
    ['unknown', { path: undefined }, { logMs: undefined, databaseMs: undefined, roundTripMs: undefined }],
    ['this-host', { figures: { ...slow, busy: 0.95 } }, { logMs: 12 }],
  ];
  const find = (load: Partial<MeasuredLoad>, member: Partial<MemberSpeed> = {}) =>
    findLimit({ figures: slow, members: [{ ...fast, ...member }], path: near, isPassed: false, ...load });
  for (const [part, load, member] of cases) {
    const limit = find(load, member);
    assert.equal(limit.part, part, limit.text);
    assert.equal(limit.help.length > 0, part !== 'none');
  }
  const unmeasured = find({ isPassed: true }, { logMs: undefined, databaseMs: undefined });
  assert.match(
    unmeasured.text,
    /disks are not known/u,
    'a fast test says nothing about what was not measured',
  );
  const far = find({ path: { ...near, roundTripMs: 133, nearest: { name: 'm2', roundTripMs: 2 } } });
  assert.match(renderPlain(far.help[0] ?? ''), /let m2 lead/u);
  assert.match(far.help.map(renderPlain).join(), /--heartbeat-interval=140 and --election-timeout=1400/u);
  const unstable = find({ isPassed: true }, { elections: 2 });
  assert.match(unstable.help.map(renderPlain).join(), /lost its leader 2 times .* --election-timeout/u);
});
