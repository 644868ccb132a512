import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import type { TestContext } from 'node:test';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import {
  type MaintenancePlan,
  type PlanDraft,
  type PlanResult,
  refusePlan,
} from '../../../../source/actions/plans/plan.js';
import { cautionCheck, doubtCheck, unreadCheck } from '../../../../source/actions/plans/plan-checks.js';
import type { RepairScreen } from '../../../../source/actions/repair/screen.js';
import { confirmPlan } from '../../../../source/commands/change/confirmation.js';
import { confirmAndRunPlan } from '../../../../source/commands/change/run-maintenance.js';
import type { Invocation } from '../../../../source/commands/shared/command.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { readBuffered } from '../../../support/read-buffered.js';
import { test } from '../../../support/untimed-test.js';
import { createPorts, dataStep } from '../../actions/rescue/example-situations.js';

interface Answer {
  readonly yes?: true;
  readonly confirm?: string;
  /** The line that is typed at the prompt. Without it, there is no terminal. */
  readonly typed?: string;
  /** The name that is typed into the inspector's dialog. */
  readonly onScreen?: string;
}

const createScreen = (name: string): RepairScreen => ({
  askName: async () => name,
  askPassword: async () => '',
  showPlan() {},
  showProgress() {},
  showNote() {},
  showOutcome() {},
});

interface Wait {
  /** Makes the second plan from the first. */
  readonly planAgain?: (plan: PlanDraft) => PlanResult<PlanDraft>;
  /** True if the run waits for a lock after its confirmation. */
  readonly hasLock?: boolean;
  /** The age of the plan's checks. */
  readonly ageMs?: number;
}

/** Returns `ran` if the step of a plan for m1 has run, and otherwise the error. */
async function runWith(
  t: TestContext,
  doubts: number,
  { typed, onScreen, ...flags }: Answer,
  { planAgain = (plan) => ({ kind: 'plan', plan }), hasLock = false, ageMs = 0 }: Wait = {},
): Promise<string> {
  const { client, environment: env, signal } = createPorts(await emptyFolder(t));
  const perform = t.mock.fn(async () => ({ outcome: 'done', message: 'done' }) as const);
  const plan: PlanDraft = {
    action: 'rescue',
    title: 'Rescue m1',
    happens: [],
    sameAs: [],
    checks: [
      cautionCheck('a warning'),
      ...Array.from({ length: doubts }, (_, at) => doubtCheck('clock', `doubt ${at + 1}`)),
    ],
    undo: '',
    confirmation: 'm1',
    clusterId: 0n,
    evidence: undefined,
    checkedAtMs: Date.now() - ageMs,
    steps: [{ ...dataStep, perform }],
  };
  const stdin = Object.assign(new PassThrough(), { isTTY: typed !== undefined });
  stdin.write(`${typed ?? 'm1'}\n`);
  const error = await confirmAndRunPlan(
    client,
    { kind: 'plan', plan: { ...plan, planAgain: async () => planAgain(plan) } },
    { commandFlags: noCommandFlags },
    {
      operands: [],
      rest: [],
      flags: new Map(Object.entries(flags)) as Invocation['flags'],
      io: {
        stdin,
        stdout: new PassThrough().resume(),
        stderr: new PassThrough().resume(),
        env,
        signal,
        now: Date.now,
        ...(onScreen !== undefined && { screen: createScreen(onScreen) }),
      },
    },
    { waitForTurn: hasLock ? async () => {} : undefined, end: async () => 0 },
  ).then(String, String);
  return perform.mock.callCount() > 0 ? 'ran' : error;
}

test('--yes passes a warning, but not a single doubt', async (t) => {
  assert.equal(await runWith(t, 0, { yes: true }), 'ran');
  assert.match(await runWith(t, 1, { yes: true }), /--yes is not enough.*doubt 1.*--confirm m1/u);
  assert.match(await runWith(t, 2, { yes: true, typed: 'm1' }), /doubt 1; doubt 2/u);
});

test("the prompt says that it asks for the cluster's name only if one of several members has that name", async () => {
  const readPrompt = async (confirmation: string, names = ['m1', 'm2']) => {
    const members = names.map((name) => ({ name }));
    const plan = { action: 'move-leader', confirmation, evidence: { members } };
    const io = {
      stdin: Object.assign(new PassThrough(), { isTTY: true }),
      stderr: new PassThrough(),
      signal: new AbortController().signal,
    };
    io.stdin.write(`${confirmation}\n`);
    await confirmPlan(plan as unknown as MaintenancePlan, io as unknown as Invocation['io']);
    return String(readBuffered(io.stderr));
  };
  assert.match(await readPrompt('m1'), /The cluster's name is m1\. Type m1 to confirm: $/u);
  assert.doesNotMatch(await readPrompt('m1', ['m1']), /cluster's name/u);
  assert.doesNotMatch(await readPrompt('prod'), /cluster's name/u);
});

test('only the right name passes a doubt', async (t) => {
  for (const answer of [{ confirm: 'm1' }, { confirm: 'm1', yes: true }, { typed: ' m1 ' }] as const) {
    assert.equal(await runWith(t, 1, answer), 'ran');
  }
  for (const answer of [
    { confirm: 'm2' },
    { confirm: 'm2', yes: true },
    { typed: 'yes' },
    { typed: '' },
  ] as const) {
    assert.match(await runWith(t, 0, answer), /not confirmed/u);
    assert.match(await runWith(t, 1, answer), /not confirmed/u);
  }
});

test('the inspector needs the right name too, and its terminal is not read', async (t) => {
  assert.equal(await runWith(t, 1, { onScreen: 'm1' }), 'ran');
  assert.match(await runWith(t, 0, { onScreen: 'm2', typed: 'm1' }), /not confirmed/u);
});

test('a pipe cannot confirm, and the error names the flag that can', async (t) => {
  assert.match(await runWith(t, 0, {}), /add --yes$/u);
  assert.match(await runWith(t, 1, {}), /add --confirm m1$/u);
});

test('a plan with host steps is made again after a prompt or a lock, and does not run if that refuses', async (t) => {
  const planAgain = () => refusePlan('a quorum works');
  const refused = /nothing was done.*a quorum works/u;
  assert.match(await runWith(t, 0, { typed: 'm1' }, { planAgain }), refused);
  assert.match(await runWith(t, 0, { onScreen: 'm1' }, { planAgain }), refused);
  assert.match(await runWith(t, 0, { yes: true }, { planAgain, hasLock: true }), refused);
  assert.match(await runWith(t, 0, { yes: true }, { planAgain, ageMs: 60_000 }), refused);
  assert.equal(await runWith(t, 0, { yes: true }, { planAgain }), 'ran');
});

test('nothing runs if the second plan fails', async (t) => {
  const failWith = (error: Error) => ({
    planAgain: () => {
      throw error;
    },
  });
  const typed = { typed: 'm1' };
  assert.match(
    await runWith(t, 0, typed, failWith(new ExpectedError('no leader'))),
    /nothing was done.*no leader/u,
  );
  assert.match(await runWith(t, 0, typed, failWith(new TypeError('a bug'))), /^TypeError/u);
});

test('incomplete evidence in the second plan stops only a run that nobody has confirmed by name', async (t) => {
  const checks = [unreadCheck('incomplete-evidence', 'a probe timed out')];
  const wait: Wait = { planAgain: (plan) => ({ kind: 'plan', plan: { ...plan, checks } }), hasLock: true };
  assert.equal(await runWith(t, 0, { typed: 'm1' }, wait), 'ran');
  assert.equal(await runWith(t, 0, { confirm: 'm1' }, wait), 'ran');
  assert.match(await runWith(t, 0, { yes: true }, wait), /--yes is not enough/u);
});
