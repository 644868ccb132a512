import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type PlanDraft, type PlanResult, refusePlan } from '../../../../source/actions/plans/plan.js';
import { recheckPlan } from '../../../../source/actions/plans/plan-change.js';
import {
  cautionCheck,
  doubtCheck,
  failCheck,
  unreadCheck,
} from '../../../../source/actions/plans/plan-checks.js';
import { runPlan } from '../../../../source/actions/plans/run.js';
import type { RemedyStep } from '../../../../source/actions/repair/remedy.js';
import { adoptRemovals, planRepair } from '../../../../source/actions/repair/repair-plan.js';
import type { RepairPorts } from '../../../../source/actions/repair/run-step.js';
import { renderPlain } from '../../../../source/messages/render.js';
import { hostCommand, onExamined } from '../../../../source/messages/typed-command.js';
import { diagnosisOf, healthy, journalOf } from '../../../support/repair/diagnoses.js';
import { storedCommand } from '../../../support/repair/stored-command.js';
import { fakePorts } from './fake-ports.js';

const stop: RemedyStep = { text: 'Stop', command: storedCommand('systemctl', 'stop', 'etcd'), etcd: 'stops' };
const rescue: RemedyStep = { text: 'Rescue', command: onExamined('rescue') };
const start: RemedyStep = { text: 'Start', command: storedCommand('systemctl', 'restart', 'etcd') };
const remove = (id: string): RemedyStep => ({
  text: `Remove m${id}`,
  command: onExamined('member', 'remove', id),
});
const install = (text: string): RemedyStep => ({
  text: 'Write the manifest',
  command: storedCommand('cp', '/repair/etcd.yaml', '/manifests/etcd.yaml'),
  writes: { path: '/repair/etcd.yaml', text, sameAs: hostCommand('true') },
});

/** @param source the signature of the new data in the plan of `rescue` */
function planOf(steps: readonly RemedyStep[], change: Partial<PlanDraft> = {}, source = 'own data') {
  const nested = { checks: [], happens: [], steps: [{ kind: 'replace-data', signature: source }] };
  const preview = { step: rescue, planned: { kind: 'plan', plan: nested } as unknown as PlanResult };
  const repair = { journal: journalOf(steps), isResumed: false, steps, preview };
  const plan = { ...planRepair(repair, diagnosisOf(healthy), [], {} as RepairPorts), ...change };
  return { kind: 'plan', plan } as const;
}

const steps = [stop, rescue, start];
const confirmed = planOf(steps);

/** The last result repeats. */
async function findChange({ plan }: typeof confirmed, ...results: readonly PlanResult<PlanDraft>[]) {
  let attempt = 0;
  const recheck = await recheckPlan(
    { ...plan, planAgain: () => assert.fail() },
    async () => results[attempt++] ?? results.at(-1) ?? assert.fail(),
  );
  return recheck.kind === 'changed' ? renderPlain(recheck.change) : undefined;
}

test('a plan runs if it is made again with other warnings, other restarts, or evidence that timed out', async () => {
  for (const again of [
    confirmed,
    planOf([stop, rescue]),
    planOf([stop, rescue, { text: 'End the API server', command: storedCommand('pkill', 'api') }, start]),
    planOf(steps, { checks: [cautionCheck('m2 is unreachable')] }),
    planOf(steps, { checks: [unreadCheck('unread-data', 'not read in time')] }),
  ]) {
    assert.equal(await findChange(confirmed, again), undefined);
  }
  const doubted = planOf(steps, { checks: [doubtCheck('newer-data', 'a copy from 5s ago')] });
  const later = planOf(steps, { checks: [doubtCheck('newer-data', 'a copy from 9s ago')] });
  assert.equal(await findChange(doubted, later), undefined);
});

test('a plan does not run after a new failure, a new doubt or another step, and the reason names it', async () => {
  for (const [before, again, reason] of [
    [confirmed, planOf(steps, { checks: [failCheck('m2 runs')] }), /m2 runs/u],
    [confirmed, planOf(steps, { checks: [doubtCheck('other-operator', 'kubeadm runs')] }), /kubeadm/u],
    [confirmed, refusePlan('a quorum works'), /a quorum works/u],
    [confirmed, planOf(steps, { title: 'Join m1' }), /Join m1/u],
    [confirmed, planOf([remove('2'), ...steps]), /now have the step “Remove m2”/u],
    [planOf([remove('2'), ...steps]), confirmed, /no longer have the step “Remove m2”/u],
    [planOf([remove('2'), remove('3')]), planOf([remove('2'), remove('4')]), /“Remove m4”/u],
    [planOf([remove('2'), stop]), planOf([stop, remove('2')]), /order/u],
    [planOf([stop, rescue]), planOf([rescue, stop]), /order/u],
    [confirmed, planOf(steps, {}, 'another backup'), /“Rescue”/u],
    [planOf([install('token: one')]), planOf([install('token: two')]), /^(?!.*token).*“Write the manifest”/u],
  ] as const) {
    assert.match((await findChange(before, again)) ?? '', reason);
  }
});

test('a difference that one probe has caused does not count, but a cluster that has served counts at once', async () => {
  const timedOut = planOf(steps, { checks: [failCheck('no linearizable read: timeout')] });
  assert.equal(await findChange(confirmed, timedOut, refusePlan('no leader'), confirmed), undefined);
  assert.equal(
    await findChange(confirmed, { kind: 'needless', reason: 'it serves' }, confirmed),
    'it serves',
  );
});

test('a rejoin is not held up by another member that joins meanwhile', async () => {
  const joining = (voters: string) => planOf(steps, { action: 'rejoin', title: `Join m3 to ${voters}` });
  assert.equal(await findChange(joining('m1'), joining('m1 and m2')), undefined);
});

test('the runner removes members in the order of the new plan, and the journal has that order', async () => {
  const ran: string[] = [];
  const ports = {
    runCommand: async ({ text }: RemedyStep) => void ran.push(text),
    record: async () => {},
    nowMs: Date.now,
  } as unknown as RepairPorts;
  const planWith = (planned: readonly RemedyStep[]) => {
    const repair = { journal: journalOf(planned), isResumed: false, steps: planned, preview: undefined };
    return { ...planRepair(repair, diagnosisOf(healthy), [], ports), host: undefined };
  };
  const before = [remove('2'), remove('3'), rescue];
  // The operator has not seen the restart, so it must not run.
  const now = [remove('3'), remove('2'), rescue, start];
  const planAgain = async () => ({ kind: 'plan', plan: planWith(now) }) as const;
  const runPorts = fakePorts({ probes: [healthy] });
  const result = await runPlan(
    { ...planWith(before), planAgain },
    runPorts,
    new AbortController().signal,
    () => {},
  );
  const expected = ['Remove m3', 'Remove m2', 'Rescue'];
  assert.deepEqual([result.outcome, ran], ['done', expected]);
  const { remedy } = adoptRemovals(journalOf(before), journalOf(now).remedy);
  assert.deepEqual(
    remedy.steps.map(({ text }) => text),
    expected,
  );
});
