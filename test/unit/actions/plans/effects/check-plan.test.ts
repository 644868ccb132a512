import assert from 'node:assert/strict';
import { LeaseTimeToLiveResponse } from '../../../../../proto/generated/etcdserverpb.js';
import { checkHostSteps, checkPlan } from '../../../../../source/actions/plans/effects/check-plan.js';
import { needsCluster } from '../../../../../source/actions/plans/effects/derive-checks.js';
import type { KeysEffect } from '../../../../../source/actions/plans/effects/effect.js';
import { canRun, type MaintenancePlan, type PlanStep } from '../../../../../source/actions/plans/plan.js';
import { cautionCheck, failCheck, passCheck } from '../../../../../source/actions/plans/plan-checks.js';
import { EtcdError } from '../../../../../source/etcd/client/errors.js';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import { renderPlain } from '../../../../../source/messages/render.js';
import type { QuotaEvidence } from '../../../../../source/triage/evidence/cluster/evidence.js';
import { emptyFolder } from '../../../../support/empty-folder.js';
import { writeExamplePage } from '../../../../support/etcd/example-page.js';
import {
  clusterOf,
  healthyPage,
  hostOf,
  memberOf,
  membersOf,
  notRead,
  observed,
  silentMember,
} from '../../../../support/triage/cluster-evidence.js';
import { examinedHost } from '../../../../support/triage/local.js';
import { test } from '../../../../support/untimed-test.js';
import { assertChecks, assertObjections } from './assert-checks.js';
import {
  checkAsPlan,
  checkAsStep,
  diskOf,
  planOf,
  portsOf,
  refuseWith,
  reportOf,
  sizedMember,
  stepWith,
  withDisks,
  writeOf,
} from './example-plans.js';
import { hostStepWith } from './host/example-hosts.js';

const proposal = stepWith({ kind: 'proposes' });
const noQuorum = clusterOf(membersOf(3), { quorumRead: notRead('no response') });

test('a plan without steps, or without a cluster, gets no checks of a cluster', async () => {
  for (const plan of [planOf([], { evidence: noQuorum }), planOf([proposal], { evidence: undefined })]) {
    assert.deepEqual(await checkPlan(plan, portsOf()), plan);
  }
});

test("the checks of the cluster precede the plan's own checks, and equal checks are shown once", async () => {
  const plan = planOf([proposal], { checks: [cautionCheck('its own'), passCheck('a leader')] });
  assertChecks(
    (await checkPlan(plan, portsOf())).checks,
    ['passed', /a leader/u],
    ['passed', /linearizable reads/u],
    ['caution', /its own/u],
  );
});

test('a refusal drops the commands for after the run, but keeps the remedy for a failed check of the plan', async () => {
  const findNext = async (change: Partial<MaintenancePlan>) =>
    (await checkPlan(planOf([proposal], { next: ['etcdscope status'], ...change }), portsOf())).next;
  assert.deepEqual(await findNext({}), ['etcdscope status']);
  assert.equal(await findNext({ evidence: noQuorum }), undefined);
  assert.deepEqual(await findNext({ evidence: noQuorum, checks: [failCheck('its own')] }), [
    'etcdscope status',
  ]);
});

test('a plan needs the state for its first step only, because that step may bring about the state for the next', async () => {
  const scene = { evidence: clusterOf([memberOf(1), memberOf(2), silentMember(3)]) };
  const comparison = stepWith({ kind: 'involves-all-members' });
  assertObjections(await checkAsPlan([proposal, comparison], scene));
  assertObjections(await checkAsPlan([comparison, proposal], scene), ['failed', /m3 does not respond/u]);
});

const harmful = stepWith({ kind: 'reads-revision-and-writes' });

test('a plan is refused for the harm of a later step, which is checked only in a state that allows the first', async () => {
  assertObjections(await checkAsPlan([proposal, harmful]), ['failed', /different data/u]);
  assertObjections(await checkAsPlan([proposal, harmful], { evidence: noQuorum }), [
    'failed',
    /no linearizable read/u,
  ]);
});

test('a run ends for a harm, but waits for a state or for etcd to respond', async () => {
  const isFinal = async (checking: ReturnType<typeof checkAsStep>) =>
    (await checking).filter(({ result }) => result === 'failed').map((check) => check.isFinal === true);
  const leased = stepWith(writeOf({}, { leases: [1n] }));
  assert.deepEqual(await isFinal(checkAsStep(harmful)), [true]);
  assert.deepEqual(await isFinal(checkAsPlan(harmful)), [false]);
  assert.deepEqual(await isFinal(checkAsStep(proposal, { evidence: noQuorum })), [false]);
  assert.deepEqual(await isFinal(checkAsStep(leased, { lease: { timeToLive: refuseWith('timeout') } })), [
    false,
  ]);
});

test("etcd's error follows the checks of the state, and cannot act on a terminal", async () => {
  const timeToLive = () => Promise.reject(new EtcdError('internal', 'bad\u001b[2J', ''));
  const checks = await checkAsPlan(stepWith(writeOf({}, { leases: [1n] })), { lease: { timeToLive } });
  assert.equal(checks[0]?.result, 'passed');
  assertObjections(checks, ['failed', /^bad[^\u001b]+$/u]);
});

test('the keys that several steps create must fit together', async () => {
  const evidence = withDisks([sizedMember(1, 600e6)], diskOf(1e12));
  const check = (change: Partial<KeysEffect>) =>
    checkAsPlan(
      [stepWith(writeOf({ storedBytes: 180e6 })), stepWith(writeOf({ storedBytes: 180e6 }, change))],
      { evidence },
    );
  const together = await check({});
  assertChecks(
    together.filter(({ text }) => renderPlain(text).includes('quota')),
    ['failed', /96 % of its quota/u],
  );
  assertObjections(await check({ kind: 'deletes-keys' }));
  assertObjections(await check({ wayBack: { revision: 5, isOnlyCopy: false } }));
});

test('the leases of all steps are checked, each once', async () => {
  const asked: unknown[] = [];
  const timeToLive = async ({ id }: { id?: bigint }) => {
    asked.push(id);
    return LeaseTimeToLiveResponse.create({ ttl: id === 2n ? -1 : 60 });
  };
  const steps = [1n, 2n].map((id) => stepWith(writeOf({}, { leases: [id] })));
  assertObjections(await checkAsPlan(steps, { lease: { timeToLive } }), ['failed', /lease 0+2 /u]);
  assert.deepEqual(asked, [1n, 2n]);
});

test('the metrics are read only for a write, and only if a member does not report its quota', async () => {
  const check = async (step: PlanStep, quota: QuotaEvidence) => {
    let isRead = false;
    const metricsPage = async () => {
      isRead = true;
      return writeExamplePage({ ...healthyPage(2), values: { etcd_server_quota_backend_bytes: 100e6 } });
    };
    const evidence = clusterOf([sizedMember(1, 99e6), sizedMember(2, 99e6, { quota })]);
    return { checks: await checkAsPlan(step, { evidence, metricsPage }), isRead };
  };
  const write = stepWith({ kind: 'proposes' }, writeOf({ storedBytes: 1e6 }));
  for (const quota of [{ kind: 'not-reported' }, { kind: 'configured', bytes: 8e9, isOwn: false }] as const) {
    assertObjections((await check(write, quota)).checks, ['failed', /m2 will use about 100 % of its quota/u]);
    assert.equal((await check(proposal, quota)).isRead, false);
  }
  assert.equal((await check(write, { kind: 'none' })).isRead, false);
});

test("a plan reads this host's disk if its probe has not", async () => {
  const readHost = async () =>
    reportOf({ examineHost: async () => examinedHost({ ...hostOf(), disks: observed([diskOf(7)]) }) });
  assertObjections(await checkAsPlan(stepWith(writeOf({ storedBytes: 100 })), { readHost }), [
    'failed',
    /has 7 B free/u,
  ]);
});

test('a file is refused if its disk cannot take it, and needs no quorum', async (t) => {
  const path = `${await emptyFolder(t)}/backup.db`;
  const check = (bytes: number) =>
    checkAsPlan(stepWith({ kind: 'writes-file', path, bytes }), { evidence: noQuorum });
  assertChecks(await check(500), ['passed', /space for a file of 500 B/u]);
  assertChecks(await check(Number.MAX_SAFE_INTEGER), [
    'failed',
    /backup\.db cannot be written: it needs .* free/u,
  ]);
});

const host = { files: machineHostFiles('/nonexistent'), environment: {}, etcd: undefined };
const restore = (problem: string) =>
  ({ kind: 'replaces-data', keys: { result: 'unreadable', details: [problem] } }) as const;

test("the checks of a host follow the plan's own checks, need no cluster, and are made once", async () => {
  const replacement: PlanStep = {
    signature: '',
    kind: 'replace-data',
    effects: [restore('key3'), { kind: 'creates-cluster' }],
    details: {},
    perform: () => assert.fail(),
  };
  const steps = [hostStepWith(restore('key2')), proposal, replacement];
  const plan = await checkPlan(
    planOf(steps, { host, evidence: undefined, checks: [passCheck('its own')] }),
    portsOf(),
  );
  assertChecks(
    plan.checks,
    ['passed', /its own/u],
    ['doubt unreadable-values', /key2/u],
    ['doubt unreadable-values', /key3/u],
  );
  assert.equal(plan.host, undefined);
  assert.ok(canRun(plan));
  assertChecks((await checkHostSteps(planOf(steps), portsOf())).checks);
});

test('a plan on a host and a cluster gets the checks of both', async () => {
  const steps = [proposal, hostStepWith(restore('key2'))];
  const { checks } = await checkPlan(planOf(steps, { host, evidence: noQuorum }), portsOf());
  assertObjections(checks, ['failed', /no linearizable read/u], ['doubt unreadable-values', /key2/u]);
});

test('a step on a host runs without a probe of the cluster, and every other step has one', async () => {
  const onHost = [{ kind: 'changes-host' }, { kind: 'ends-pod' }, { kind: 'restarts-api-server' }] as const;
  assert.equal(needsCluster(onHost), false);
  assertChecks(await checkAsPlan(hostStepWith(...onHost), { evidence: noQuorum }));
  for (const effect of [
    { kind: 'proposes' },
    { kind: 'only-waits' },
    { kind: 'reads-revision-and-writes' },
    { kind: 'writes-file', path: 'a.db', bytes: 1 },
  ] as const) {
    assert.equal(needsCluster([...onHost, effect]), true, effect.kind);
  }
  assertChecks(await checkAsPlan(stepWith({ kind: 'only-waits' }), { evidence: noQuorum }));
});
