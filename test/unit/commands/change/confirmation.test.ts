import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import type { TestContext } from 'node:test';
import type { MaintenancePlan } from '../../../../source/actions/plans/plan.js';
import { cautionCheck, doubtCheck } from '../../../../source/actions/plans/plan-checks.js';
import type { RepairScreen } from '../../../../source/actions/repair/screen.js';
import { confirmAndRunPlan } from '../../../../source/commands/change/run-maintenance.js';
import type { Invocation } from '../../../../source/commands/shared/command.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { emptyFolder } from '../../../support/empty-folder.js';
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

/** Returns `ran` if the step of a plan for m1 has run, and otherwise the error. */
async function runWith(
  t: TestContext,
  doubts: number,
  { typed, onScreen, ...flags }: Answer,
): Promise<string> {
  const { client, environment: env, signal } = createPorts(await emptyFolder(t));
  const perform = t.mock.fn(async () => ({ outcome: 'done', message: 'done' }) as const);
  const plan: MaintenancePlan = {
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
    steps: [{ ...dataStep, perform }],
  };
  const stdin = Object.assign(new PassThrough(), { isTTY: typed !== undefined });
  stdin.write(`${typed ?? 'm1'}\n`);
  const error = await confirmAndRunPlan(
    client,
    { kind: 'plan', plan, planAgain: async () => ({ kind: 'plan', plan }) },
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
  ).then(String, String);
  return perform.mock.callCount() > 0 ? 'ran' : error;
}

test('--yes passes a warning, but not a single doubt', async (t) => {
  assert.equal(await runWith(t, 0, { yes: true }), 'ran');
  assert.match(await runWith(t, 1, { yes: true }), /--yes is not enough.*doubt 1.*--confirm m1/u);
  assert.match(await runWith(t, 2, { yes: true, typed: 'm1' }), /doubt 1; doubt 2/u);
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
