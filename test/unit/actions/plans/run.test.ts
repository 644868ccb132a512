import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { AuditError } from '../../../../source/actions/plans/audit.js';
import { planCompact } from '../../../../source/actions/plans/compact-plan.js';
import { planDefragment } from '../../../../source/actions/plans/defragment-plan.js';
import { type ClusterEffect, createKeys } from '../../../../source/actions/plans/effects/effect.js';
import { noWrites } from '../../../../source/actions/plans/effects/write-volume.js';
import type { MaintenancePlan, PlanResult, PlanStep } from '../../../../source/actions/plans/plan.js';
import { planReplacement } from '../../../../source/actions/plans/replacement-plan.js';
import { type RunEvent, runPlan } from '../../../../source/actions/plans/run.js';
import { PlanDroppedError } from '../../../../source/actions/plans/same-cluster.js';
import { EtcdError, UnknownOutcomeError } from '../../../../source/etcd/client/errors.js';
import type { ClusterEvidence, MemberStatus } from '../../../../source/triage/evidence/cluster/evidence.js';
import {
  clusterId,
  clusterOf,
  memberId,
  memberOf,
  silentMember,
  withStatus,
} from '../../../support/triage/cluster-evidence.js';
import { fakePorts } from './fake-ports.js';

function planIn(planned: PlanResult): MaintenancePlan {
  assert.ok(planned.kind === 'plan');
  return planned.plan;
}

const fragmented = { dbSize: 412e6, dbSizeInUse: 160e6 };
const compacted = { dbSize: 160e6, dbSizeInUse: 160e6 };

/** Three members led by `leader`. `change` applies to the status of each. */
function three(leader: number, change: Partial<MemberStatus> = fragmented): ClusterEvidence {
  return clusterOf([1, 2, 3].map((each) => withStatus(each, { ...change, leader: memberId(leader) })));
}

const defragmentPlan = (evidence: ClusterEvidence) =>
  planIn(planDefragment({ evidence, contextName: 'prod-a' }, 'all'));

const never = new AbortController().signal;
const ignore = (): void => {};

test('members are defragmented one after the other, leadership moves before the leader', async () => {
  const plan = defragmentPlan(three(1));
  // The first looks are those before m2, before m3 and before the move. After it m1 still leads for a moment,
  // then m2.
  const ports = fakePorts({ probes: [three(1), three(1), three(1), three(1), three(2)] });
  const result = await runPlan(plan, ports, never, ignore);
  assert.equal(result.message, 'done: Defragment 3 members');
  assert.equal(result.outcome, 'done');
  assert.deepEqual(ports.calls, [
    'audit',
    'defragment https://10.0.0.242:2379',
    'audit',
    'defragment https://10.0.0.243:2379',
    'audit',
    `move-leader https://10.0.0.241:2379 ${memberId(2)}`,
    'audit',
    'pause 1000',
    'defragment https://10.0.0.241:2379',
    'audit',
  ]);
});

test('the first step waits for a slow check of the history, which may drop the plan', async () => {
  const ports = fakePorts({ probes: [three(1)] });
  const stop = new AbortController();
  const checkHistory = async () => {
    await setImmediate();
    stop.abort(new PlanDroppedError({ kind: 'unknown', reason: 'compacted', seenRevision: 9, revision: 12 }));
  };
  const client = { ...ports.client, checkHistory };
  const result = await runPlan(defragmentPlan(three(1)), { ...ports, client }, stop.signal, ignore);
  assert.deepEqual([result.isUnproven, ports.calls], [true, ['audit', 'audit']]);
});

test('no step starts while the history cannot be checked', async () => {
  const ports = fakePorts({ probes: [three(1)] });
  const checkHistory = () => Promise.reject(new EtcdError('timeout', 'No response.', 'timeout'));
  const client = { ...ports.client, checkHistory };
  const result = await runPlan(defragmentPlan(three(1)), { ...ports, client }, never, ignore);
  assert.match(result.message, /^stopped before step 1: the history was not checked/u);
  assert.deepEqual(result.steps, []);
});

test('leadership that has moved by itself is not moved again', async () => {
  const plan = defragmentPlan(three(1));
  const ports = fakePorts({ probes: [three(1), three(1), three(3)] });
  const result = await runPlan(plan, ports, never, ignore);
  assert.equal(result.outcome, 'done');
  assert.equal(result.steps[2]?.message, 'm1 is not the leader any more');
  assert.ok(!ports.calls.some((call) => call.startsWith('move-leader')));
});

test('the space that a member freed is reported, and is in the audit log with user, place and action', async () => {
  const plan = planIn(planDefragment({ evidence: three(1), contextName: 'prod-a' }, new Set([memberId(3)])));
  const ports = fakePorts({
    probes: [three(1)],
    onDefragment: () => {
      ports.now = three(1, compacted);
    },
  });
  const result = await runPlan(plan, ports, never, ignore);
  assert.equal(result.steps[0]?.message, 'm3 freed 252 MB');
  assert.equal(result.auditPath, '/state/etcdscope/audit.log');
  const [confirmed, done] = ports.auditLines.map((line): unknown => JSON.parse(line));
  assert.deepEqual(confirmed, {
    time: '2026-11-21T10:42:07.000Z',
    user: 'root',
    sudo_user: 'alice',
    host: 'master-1',
    pid: 42,
    context: 'prod-a',
    cluster: 'cdf818194e3a8c32',
    action: 'confirm',
    outcome: 'confirmed',
    plan: 'Defragment m3',
    steps: 1,
  });
  assert.deepEqual(done, {
    time: '2026-11-21T10:42:07.000Z',
    user: 'root',
    sudo_user: 'alice',
    host: 'master-1',
    pid: 42,
    context: 'prod-a',
    cluster: 'cdf818194e3a8c32',
    action: 'defragment',
    member: 'm3',
    endpoint: 'https://10.0.0.243:2379',
    outcome: 'done',
    db_size_before: 412e6,
    db_size_after: 160e6,
    duration_ms: 0,
    message: 'm3 freed 252 MB',
  });
});

test('a member that comes back within 15 s of the confirmation is not replaced', async () => {
  const lost = silentMember(3);
  const away = clusterOf([memberOf(1), memberOf(2), lost]);
  const plan = planIn(planReplacement({ evidence: away, contextName: 'c', remembered: [] }, lost, undefined));
  for (let seconds = 0; seconds <= 16; seconds += 1) {
    const [first = three(1), ...later] = [...Array.from({ length: seconds }, () => away), three(1)];
    const { outcome, message, steps } = await runPlan(
      plan,
      fakePorts({ probes: [first, ...later] }),
      never,
      ignore,
    );
    assert.equal(outcome, 'failed');
    // The script refuses the removal, so a step in the result is an attempt at it.
    assert.equal(steps.length, seconds <= 15 ? 0 : 1, `back after ${seconds} s`);
    assert.match(message, seconds <= 15 ? /m3 runs again, .* stays a member$/u : /this\. Run it again/u);
  }
});

test('only a plain removal takes out a member that runs again', async () => {
  const lost = silentMember(3);
  const evidence = clusterOf([memberOf(1), memberOf(2), lost]);
  const plan = planIn(planReplacement({ evidence, contextName: 'c', remembered: [] }, lost, undefined));
  const countAttempts = async (action: MaintenancePlan['action']) =>
    (await runPlan({ ...plan, action }, fakePorts({ probes: [three(1)] }), never, ignore)).steps.length;
  assert.deepEqual([await countAttempts('rejoin'), await countAttempts('remove-member')], [0, 1]);
});

test('the next member waits until the last one is healthy again, and no longer than a minute', async () => {
  const sick = clusterOf([withStatus(1, fragmented), silentMember(2), withStatus(3, fragmented)]);
  const recovers = fakePorts({ probes: [three(1), sick, sick, three(1), three(1), three(2)] });
  assert.equal((await runPlan(defragmentPlan(three(1)), recovers, never, ignore)).outcome, 'done');
  assert.deepEqual(recovers.calls.slice(0, 6), [
    'audit',
    'defragment https://10.0.0.242:2379',
    'audit',
    'pause 1000',
    'pause 1000',
    'defragment https://10.0.0.243:2379',
  ]);

  const stays = fakePorts({ probes: [three(1), sick] });
  const obstacles = new Set<string | undefined>();
  const result = await runPlan(defragmentPlan(three(1)), stays, never, (event) => {
    if (event.type === 'step-checking') {
      obstacles.add(event.obstacle);
    }
  });
  assert.deepEqual(
    [...obstacles],
    [undefined, 'm2 does not respond at https://10.0.0.242:2379: if it is down, start or replace it first'],
  );
  assert.equal(result.outcome, 'failed');
  assert.equal(
    result.message,
    'stopped before step 2: m2 does not respond at https://10.0.0.242:2379: if it is down, start or replace it first',
  );
  assert.equal(stays.calls.filter((call) => call.startsWith('defragment')).length, 1);
  assert.equal(stays.calls.filter((call) => call.startsWith('pause')).length, 60);
});

test('a stopped run finishes the current step and begins no other', async () => {
  const stop = new AbortController();
  const ports = fakePorts({ probes: [three(1)], onDefragment: () => stop.abort() });
  const result = await runPlan(defragmentPlan(three(1)), ports, stop.signal, ignore);
  assert.equal(result.outcome, 'stopped');
  assert.equal(result.message, 'stopped as asked, after 1 of 4 steps');
  assert.equal(result.steps.length, 1);
  assert.deepEqual(
    ports.auditLines.map((line) => JSON.parse(line).outcome),
    ['confirmed', 'done', 'failed'],
  );

  const early = new AbortController();
  const untouched = fakePorts({ probes: [three(1)] });
  const before = await runPlan(defragmentPlan(three(1)), untouched, early.signal, (event) => {
    if (event.type === 'step-checking') {
      early.abort();
    }
  });
  assert.equal(before.message, 'stopped as asked, before anything was done');
});

test('a step that fails ends the run, and the failure is audited', async () => {
  const ports = fakePorts({
    probes: [three(1)],
    onDefragment: (endpoint) => {
      throw new EtcdError('timeout', `defragment at ${endpoint} got no response`, '', endpoint);
    },
  });
  const result = await runPlan(defragmentPlan(three(1)), ports, never, ignore);
  assert.equal(result.outcome, 'failed');
  assert.match(result.message, /10\.0\.0\.242:2379 got no response/);
  assert.equal(result.steps.length, 1);
  const last: unknown = JSON.parse(ports.auditLines.at(-1) ?? '');
  assert.ok(typeof last === 'object' && last !== null && 'outcome' in last && last.outcome === 'failed');
});

test('a request that may have been applied is audited as unknown, and not as failed', async () => {
  const onDefragment = () => {
    throw new UnknownOutcomeError('timeout', 'no response', '');
  };
  const ports = fakePorts({ probes: [three(1)], onDefragment });
  await runPlan(defragmentPlan(three(1)), ports, never, ignore);
  assert.deepEqual(
    ports.auditLines.map((line) => JSON.parse(line).outcome),
    ['confirmed', 'unknown'],
  );
});

test('nothing is done when the audit log cannot be written', async () => {
  const auditError = new AuditError('the audit log /state/etcdscope/audit.log cannot be written');
  const ports = fakePorts({ probes: [three(1)], auditError });
  const result = await runPlan(defragmentPlan(three(1)), ports, never, ignore);
  assert.equal(result.outcome, 'failed');
  assert.match(result.message, /cannot be written/);
  assert.deepEqual(ports.calls, []);
});

test('a step that was done but cannot be audited is reported as such, and ends the run', async () => {
  const ports = fakePorts({ probes: [three(1)] });
  const { append } = ports.audit;
  const audit = {
    ...ports.audit,
    append: (line: string) =>
      line.includes('confirmed') ? append(line) : Promise.reject(new AuditError('the audit log is full')),
  };
  const result = await runPlan(defragmentPlan(three(1)), { ...ports, audit }, never, ignore);
  assert.equal(result.outcome, 'failed');
  assert.equal(result.message, 'm2 freed 0 B, but the audit log is full');
  assert.equal(result.steps.length, 1);
  assert.equal(ports.calls.filter((call) => call.startsWith('defragment')).length, 1);
});

test('nothing is done to another cluster, nor to a member that has become leader', async () => {
  const plan = defragmentPlan(three(1));
  const other = fakePorts({ probes: [{ ...three(1), clusterId: clusterId + 1n }] });
  const elsewhere = await runPlan(plan, other, never, ignore);
  assert.match(elsewhere.message, /another cluster responds/);
  assert.ok(!other.calls.some((call) => call.startsWith('defragment')));

  const silent = fakePorts({ probes: [{ ...three(1), clusterId: undefined }] });
  const unheard = await runPlan(plan, silent, never, ignore);
  assert.match(unheard.message, /no member responds/);
  assert.ok(!silent.calls.some((call) => call.startsWith('defragment')));

  const moved = fakePorts({ probes: [three(2)] });
  const result = await runPlan(plan, moved, never, ignore);
  assert.match(result.message, /m2 is the leader now: plan again/);
  assert.ok(!moved.calls.some((call) => call.startsWith('defragment')));
});

test('a run takes no further step once another cluster responds', async () => {
  const ports = fakePorts({ probes: [three(1), { ...three(1), clusterId: clusterId + 1n }] });
  const { outcome, steps } = await runPlan(defragmentPlan(three(1)), ports, never, ignore);
  assert.deepEqual([outcome, steps.map((step) => step.outcome)], ['failed', ['done']]);
});

test('nothing is done when the endpoint of a member now reaches another one', async () => {
  const evidence = clusterOf([memberOf(1, { ...withStatus(1, fragmented), id: memberId(1) })]);
  const plan = defragmentPlan(evidence);
  const replaced = clusterOf([memberOf(1, withStatus(1, { ...fragmented, memberId: memberId(7) }))]);
  const ports = fakePorts({ probes: [replaced] });
  const result = await runPlan(plan, ports, never, ignore);
  assert.equal(result.outcome, 'failed');
  assert.match(result.message, /now reaches member .*nothing was done to it/);
  assert.ok(!ports.calls.some((call) => call.startsWith('defragment')));
});

test('a plan whose checks do not pass is not run', async () => {
  const plan = defragmentPlan(clusterOf([withStatus(1, {}), withStatus(2, {}), silentMember(3)]));
  const ports = fakePorts({ probes: [three(1)] });
  assert.equal((await runPlan(plan, ports, never, ignore)).outcome, 'failed');
  assert.deepEqual(ports.calls, []);
});

test('compaction waits until the work is done, and reports its progress', async () => {
  const planned = planCompact(
    { evidence: three(1), oldestRevision: { known: true, value: 29_000_000 }, contextName: 'prod-a' },
    { kind: 'revision', revision: 29_243_467 },
  );
  const ports = fakePorts({ probes: [three(1)] });
  const events: RunEvent['type'][] = [];
  const result = await runPlan(planIn(planned), ports, never, ({ type }) => events.push(type));
  assert.equal(result.outcome, 'done');
  assert.ok(ports.calls.includes('compact 29243467 physical'));
  assert.deepEqual(events, ['step-checking', 'step-started', 'step-ended']);
  assert.equal(result.steps[0]?.sizes.length, 3);
});

test('read-only ports refuse every kind of step but a snapshot, before any request or audit line', async () => {
  // The compiler demands a line for each new kind.
  const kinds: Record<Exclude<PlanStep['kind'], 'save-snapshot'>, true> = {
    compact: true,
    defragment: true,
    'move-leader': true,
    disarm: true,
    'test-write': true,
    'compare-data': true,
    'remove-member': true,
    'promote-member': true,
    'add-member': true,
    'update-member': true,
    'await-member': true,
    'change-access': true,
    'revoke-leases': true,
    request: true,
    write: true,
    'change-keys': true,
    'copy-keys': true,
    'load-test': true,
    'replace-data': true,
    'host-command': true,
  };
  for (const kind of Object.keys(kinds)) {
    const steps = [{ kind: 'save-snapshot' }, { kind }] as PlanStep[];
    const ports = fakePorts({ probes: [three(1)] });
    const plan = {
      ...defragmentPlan(three(1)),
      action: 'snapshot',
      steps,
      planAgain: () => assert.fail(),
    } as const;
    const result = await runPlan(plan, { ...ports, isReadOnly: true }, never, ignore);
    assert.match(result.message, /read-only.*:write/u, kind);
    assert.deepEqual([result.outcome, result.steps, ports.calls], ['failed', [], []], kind);
  }
});

test('a plan that is dropped between two steps fails with both revisions', async () => {
  const stop = new AbortController();
  const drop = () => stop.abort(new PlanDroppedError({ kind: 'broken', seenRevision: 90, revision: 80 }));
  const ports = fakePorts({ probes: [three(1)] });
  const result = await runPlan(
    defragmentPlan(three(1)),
    ports,
    stop.signal,
    ({ type }) => type === 'step-ended' && drop(),
  );
  assert.equal(result.outcome, 'failed');
  assert.match(result.message, /before step 2: .*from 90 to 80/u);
  assert.equal(ports.calls.filter((call) => call.startsWith('defragment')).length, 1);
});

test('a step that fails because its plan was dropped says why', async () => {
  const stop = new AbortController();
  const onDefragment = () => {
    stop.abort(new PlanDroppedError({ kind: 'broken', seenRevision: 90, revision: 80 }));
    throw stop.signal.reason;
  };
  const ports = fakePorts({ probes: [three(1)], onDefragment });
  const result = await runPlan(defragmentPlan(three(1)), ports, stop.signal, () => {});
  assert.equal(result.outcome, 'failed');
  assert.match(result.message, /^stopped: .*from 90 to 80/u);
});

test('the freed space counts what the test write has added to the files', async () => {
  const base = defragmentPlan(three(1));
  const [first] = base.steps;
  assert.ok(first?.kind === 'defragment');
  const steps = [first, { kind: 'test-write', members: [first.member] }] as const;
  const ports = fakePorts({
    probes: [three(1)],
    onDefragment: () => {
      ports.now = three(1, compacted);
    },
  });
  Object.assign(ports.client.lease, { grant: async () => ({ id: 1n }), revoke: async () => ({}) });
  Object.assign(ports.client.kv, {
    put: async () => {
      ports.now = three(1, { dbSize: 172e6, dbSizeInUse: 166e6 });
    },
  });
  const result = await runPlan({ ...base, action: 'reclaim', steps }, ports, never, ignore);
  assert.match(result.steps[0]?.message ?? '', /freed 252 MB$/u);
  assert.equal(result.message, 'done: freed 240 MB on 1 member (252 MB minus the growth during the run)');
});

test('only a change of keys waits briefly for a member that its plan has just waited for', async () => {
  const silent = silentMember(3, 'timeout');
  const degraded = clusterOf([memberOf(1), memberOf(2), silent]);
  const leaderless = clusterOf([memberOf(1), silentMember(2), silent], {
    quorumRead: { known: false, why: { reason: 'timeout', message: 'no response' } },
  });
  const listBrief = async (effect: ClusterEffect, waitMs: number, first = degraded) => {
    const ports = fakePorts({ probes: [first, degraded] });
    const brief: unknown[] = [];
    const collect = (endpoints?: readonly string[]) => {
      brief.push(endpoints);
      return ports.collect();
    };
    const perform = async () => ({ outcome: 'done', message: '' }) as const;
    const steps = [{ kind: 'request', action: 'txn', effects: [effect], perform }] as const;
    const plan = { ...defragmentPlan(three(1)), evidence: degraded, steps, planAgain: undefined };
    await ports.pause(waitMs);
    assert.equal((await runPlan(plan, { ...ports, collect }, never, ignore)).outcome, 'done');
    return brief;
  };
  assert.deepEqual(await listBrief(createKeys(noWrites), 0), [[silent.endpoint]]);
  assert.deepEqual(await listBrief(createKeys(noWrites), 0, leaderless), [[silent.endpoint], []]);
  assert.deepEqual(await listBrief(createKeys(noWrites), 60_000), [[]]);
  assert.deepEqual(await listBrief({ kind: 'proposes' }, 0), [[]]);
});
