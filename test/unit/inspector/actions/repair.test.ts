/** The real confirmation, runner and audit log of the commands, behind the inspector's dialogs. Only the steps are fakes. */

import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import { type TestContext, test } from 'node:test';
import { auditPath } from '../../../../source/actions/plans/audit-file.js';
import type { PlanCheck, PlanResult } from '../../../../source/actions/plans/plan.js';
import { failCheck } from '../../../../source/actions/plans/plan-checks.js';
import type { RunResult } from '../../../../source/actions/plans/run.js';
import { ScreenRepairs } from '../../../../source/commands/change/repair/on-screen.js';
import { printOutcome } from '../../../../source/commands/change/repair/outcome.js';
import { confirmAndRunPlan } from '../../../../source/commands/change/run-maintenance.js';
import type { CommandIo } from '../../../../source/commands/shared/command.js';
import { finishStep } from '../../../../source/inspector/app/finish-step.js';
import type { Clusters } from '../../../../source/inspector/contexts/effects/clusters.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { onExamined } from '../../../../source/messages/typed-command.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { eventually } from '../../../support/eventually.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { assertGolden, Screen } from '../../../support/inspector/harness.js';
import { readBuffered } from '../../../support/read-buffered.js';
import { hostOf } from '../../../support/triage/cluster-evidence.js';
import { showHost } from '../app/sessions.js';
import { createPlan } from './repair-plan.js';

async function openRepair(
  t: TestContext,
  {
    writable = true,
    isSource = true,
    checks = [] as readonly PlanCheck[],
    replanned = undefined as PlanResult | undefined,
    clusters = undefined as Clusters | undefined,
  } = {},
) {
  const env = { XDG_STATE_HOME: await emptyFolder(t) };
  const client = new FakeClient(demoCluster).up();
  const [started, commands, shell] = [[] as string[], [] as string[], new PassThrough()];
  const step = Promise.withResolvers<void>();
  const plan = createPlan(checks, (text) => {
    started.push(text);
    return step.promise;
  });
  const terminal: CommandIo = {
    stdin: shell,
    stdout: shell,
    stderr: shell,
    env,
    now: Date.now,
    signal: t.signal,
  };
  const runInstead = (argv: readonly string[], io = terminal) => {
    commands.push(argv.join(' '));
    const invocation = {
      operands: [],
      rest: [],
      io,
      flags: new Map(argv.map((word) => [word.slice(2), true])),
    };
    const again = {
      text: 'To continue it',
      commands: [onExamined('repair')],
      runsHere: 'repair',
    } as const;
    const end = (result: RunResult) =>
      printOutcome(
        { ...result, result, findings: [], next: result.outcome === 'done' ? [] : [again] },
        noCommandFlags,
        invocation,
      );
    const planAgain = async () => replanned ?? ({ kind: 'plan', plan } as const);
    return confirmAndRunPlan(
      client,
      { kind: 'plan', plan: { ...plan, planAgain } },
      { commandFlags: noCommandFlags },
      invocation,
      {
        end,
        fail: end,
      },
    );
  };
  const repairs = new ScreenRepairs({ io: terminal, runInstead });
  const screen = await Screen.open({
    client,
    writable,
    runRepair: repairs.run,
    ...(clusters && { clusters }),
  });
  t.after(() => screen.close());
  const see = (pattern: RegExp) =>
    eventually(`the screen has ${pattern}`, () => screen.settle().then(() => pattern.test(screen.frame)));
  await screen.press('5');
  await see(/Triage ─ \d+ checks/u);
  showHost(screen, { ...hostOf(), etcd: undefined, isSource });
  await screen.press(...(isSource ? ['R'] : ['6', 'down', 'down', 'down', 'down', 'return']));
  const confirm = async () => {
    await see(/Type m1 to confirm/u);
    await screen.press('m1', 'return');
    await see(/▸ Stop etcd.*○ Start etcd/su);
  };
  const path = auditPath(env, '');
  const readAudit = () =>
    (existsSync(path) ? readFileSync(path, 'utf8').trim().split('\n') : []).map(
      (line) => JSON.parse(line).outcome,
    );
  return {
    client,
    screen,
    see,
    confirm,
    started,
    commands,
    shell,
    repairs,
    readAudit,
    auditFile: path,
    endStep: step.resolve,
  };
}

test('a read-only session shows a dry run, and plans again once changes are allowed', async (t) => {
  const { screen, see, confirm, commands, shell, readAudit, endStep } = await openRepair(t, {
    writable: false,
  });
  await see(/plan only.*:write.*- {4}- --nmae=m1.*\+ {4}- --name=m1.*Steps/su);
  await screen.press('m1', 'return');
  assert.deepEqual([commands, readAudit()], [['repair --dry-run'], []]);
  await screen.press('w', 'prod-a', 'return');
  await confirm();
  endStep();
  await see(/Repair ─ done.*✔ Stop etcd.*✔ Start etcd.*Audit log/su);
  assert.deepEqual(commands, ['repair --dry-run', 'repair']);
  assert.deepEqual(readAudit(), ['confirmed', 'done', 'done']);
  assert.equal(shell.read(), null, 'the command has written over the frame');
});

test('another name starts nothing, and a closed plan does not block the next one', async (t) => {
  const { screen, see, started, readAudit } = await openRepair(t);
  await see(/Type m1 to confirm/u);
  await screen.press('prod-a', 'return');
  await see(/this is not m1/u);
  await screen.press('escape', 'R');
  await see(/Type m1 to confirm/u);
  assert.deepEqual([started, readAudit()], [[], []]);
});

test('a plan with a failed check stays open, and cannot be confirmed', async (t) => {
  const { screen, see, started } = await openRepair(t, { checks: [failCheck('the quorum would be lost')] });
  await see(/cannot be started now.*quorum would be lost/su);
  await screen.press('m1', 'return');
  assert.match(screen.frame, /cannot be started now/u);
  assert.deepEqual(started, []);
});

test('a plan that no longer holds after its confirmation starts nothing, and the dialog says why', async (t) => {
  const replanned = { kind: 'needless', reason: 'the cluster serves again' } as const;
  const { screen, see, started, readAudit } = await openRepair(t, { replanned });
  await see(/Type m1 to confirm/u);
  await screen.press('m1', 'return');
  await see(/nothing was done.*serves again/isu);
  assert.deepEqual([started, readAudit()], [[], []]);
});

test('the session of another cluster does not start a repair of this host', async (t) => {
  const { see, commands } = await openRepair(t, { isSource: false });
  await see(/only on the etcd of this host/u);
  assert.deepEqual(commands, []);
});

test('a step blocks q and :ctx, and esc stops after it', async (t) => {
  const { screen, see, confirm, started, endStep } = await openRepair(t);
  await confirm();
  await screen.press(':', 'ctx', 'return', 'q');
  assert.match(screen.frame, /step 1 of 2/u);
  await screen.press('escape');
  endStep();
  await see(/Repair ─ stopped.*To continue it, press R/su);
  assert.deepEqual([started, screen.ended], [['Stop etcd'], undefined]);
});

test('ctrl+c asks, and quits once the step is in the audit log', async (t) => {
  const { screen, see, confirm, readAudit, endStep } = await openRepair(t);
  await confirm();
  await screen.press('ctrl+c');
  await see(/A repair is running.*wait in the shell/su);
  await screen.press('return');
  assert.equal(screen.ended, undefined);
  endStep();
  await eventually('the inspector has quit', () => screen.ended !== undefined);
  assert.deepEqual(readAudit().slice(0, 2), ['confirmed', 'done']);
});

test('the audit log tells a hang-up from a stop that the operator has asked for', async (t) => {
  const { screen, confirm, auditFile, endStep } = await openRepair(t);
  await confirm();
  const finishing = finishStep(screen.inspector.runtime, new EventEmitter());
  await screen.settle();
  endStep();
  await finishing;
  const audit = readFileSync(auditFile, 'utf8');
  assert.match(audit, /terminal was closed, after 1 of 2 steps/u);
  assert.doesNotMatch(audit, /as asked/u);
});

test('an inspector that ends during a step waits for it, and tells the shell how to continue', async (t) => {
  const { screen, confirm, started, shell, repairs, readAudit, endStep } = await openRepair(t);
  await confirm();
  await screen.inspector.close();
  const finishing = repairs.finish();
  endStep();
  await finishing;
  assert.deepEqual([started, readAudit().slice(0, 2)], [['Stop etcd'], ['confirmed', 'done']]);
  assert.match(String(readBuffered(shell)), /after 1 of 2 steps.*To continue it:\s+etcdscope repair/su);
});

for (const [columns, rows] of [
  [80, 24],
  [120, 40],
] as const) {
  test(`a refusal has its options, and c copies one at a time, at ${columns}x${rows}`, async (t) => {
    const { screen, see } = await openRepair(t);
    await screen.resize(columns, rows);
    await see(/Type m1 to confirm/u);
    const next = [
      { text: 'To keep the data of this host', commands: [onExamined('repair', '--new-cluster')] },
      { text: 'To go back to the backup', commands: [onExamined('repair', '--from', '/backup.db')] },
    ];
    const outcome = { outcome: 'refused', message: 'nothing was done: the quorum is lost', next } as const;
    const { runtime } = screen.inspector;
    runtime.dispatch({ to: 'actions', event: { type: 'repair-ended', outcome } });
    await screen.advance(1_000);
    assertGolden(screen, `actions-repair-refused-${columns}x${rows}`);
    await screen.press('c', 'c');
    assert.equal(
      runtime.getState().ui.copied?.text,
      '# To go back to the backup\netcdscope repair --from /backup.db\n',
    );
  });
}

const foreign = { clusterId: 2n, ownId: 1n, endpoints: ['http://127.0.0.1:2379'], isAlone: false };

// The other members may still run the earlier cluster, so that the session's client is ready.
for (const [moment, isFollowed] of [
  ['during the repair', true],
  ['just after its result is closed', true],
  ['before its plan', false],
  ['a minute after the repair', false],
] as const) {
  test(`a cluster id that appears ${moment} is ${isFollowed ? '' : 'not '}followed`, async (t) => {
    const opened: (readonly string[] | undefined)[] = [];
    const clusters: Clusters = {
      list: async () => ({ choices: [], problems: [] }),
      open: async (_id, _ask, _signal, _login, appearedAt) => {
        opened.push(appearedAt);
        const client = new FakeClient(demoCluster).up();
        return { client, contextName: 'renewed', source: '', notes: [], commandFlags: noCommandFlags };
      },
    };
    const { client, screen, see, confirm, endStep } = await openRepair(t, { clusters });
    const appear = () => client.connect({ kind: 'ready', endpoint: 'http://10.0.0.2:2379', foreign });
    if (moment === 'before its plan') {
      await see(/Type m1 to confirm/u);
      appear();
      await screen.press('escape');
      showHost(screen, { ...hostOf(), etcd: undefined, isSource: true });
      await screen.press('R');
    }
    await confirm();
    if (moment === 'during the repair') {
      appear();
    }
    endStep();
    await see(/Repair ─ done/u);
    assert.equal(opened.length, 0, 'the result has the commands for the other hosts');
    await screen.press('return');
    await screen.advance(moment === 'a minute after the repair' ? 60_000 : 2_000);
    appear();
    await see(isFollowed ? /Switched to the new cluster at renewed/u : /^(?!.*Repair ─ done)/su);
    assert.deepEqual(opened, isFollowed ? [foreign.endpoints] : []);
  });
}
