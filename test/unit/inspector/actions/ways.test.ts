import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { RunRepair } from '../../../../source/actions/repair/screen.js';
import { onExamined, onOtherHost } from '../../../../source/messages/typed-command.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { eventually } from '../../../support/eventually.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { assertGolden, Screen } from '../../../support/inspector/harness.js';
import { hostOf } from '../../../support/triage/cluster-evidence.js';
import { showHost } from '../app/sessions.js';
import { createPlan } from './repair-plan.js';

const refusal = {
  outcome: 'refused',
  message: 'nothing was done',
  reason: 'the quorum is lost',
  next: [
    { text: 'On the other hosts: start the member', commands: [onOtherHost('repair')] },
    { text: 'Here: continue alone', commands: [onExamined('repair', '--new-cluster')] },
    { text: 'Here: go back', commands: [onExamined('repair', '--from', 'BACKUP')] },
  ],
} as const;

/** The command refuses without a choice, and shows a plan with one. */
async function open(t: TestContext, writable = true) {
  const commands: string[][] = [];
  const runRepair: RunRepair = async (flags, screen) => {
    commands.push([...flags]);
    if (flags.every((flag) => flag === '--dry-run')) {
      screen.showOutcome(refusal);
    } else if (flags.join() === '--from=open.db') {
      const checks = [
        { result: 'failed', text: 'authentication was on', acceptedBy: '--drop-auth' },
      ] as const;
      screen.showPlan({ ...createPlan([], async () => {}), checks });
    } else {
      screen.showPlan(createPlan([], async () => {}));
    }
  };
  const root = await emptyFolder(t);
  const environment = { ETCDSCOPE_ROOT: root, XDG_STATE_HOME: root };
  const screen = await Screen.open({
    client: new FakeClient(demoCluster).up(),
    writable,
    runRepair,
    environment,
  });
  t.after(() => screen.close());
  const see = (pattern: RegExp) =>
    eventually(`the screen has ${pattern}`, () => screen.settle().then(() => pattern.test(screen.frame)));
  await screen.press('5');
  await see(/Triage ─ \d+ checks/u);
  showHost(screen, { ...hostOf(), etcd: undefined, isSource: true });
  const list = () => screen.press('R').then(() => see(/choose a way/u));
  return { screen, see, list, commands };
}

test('return chooses no way by itself, :write keeps the choice, and esc leads back to the list', async (t) => {
  const { screen, see, list, commands } = await open(t, false);
  await list();
  await screen.press('return', 'return');
  assert.deepEqual(commands, [['--dry-run']]);
  await screen.press('down', 'return');
  await see(/plan only/u);
  await screen.press('w', 'prod-a', 'return');
  await see(/Type m1 to confirm/u);
  assert.deepEqual(commands.slice(1), [['--new-cluster', '--dry-run'], ['--new-cluster']]);
  await screen.press('escape');
  await see(/❯ Continue alone/u);
  await screen.press('escape');
  await list();
  assert.doesNotMatch(screen.frame, /❯ Continue alone/u);
});

test('a typed file is the value of --from, whatever it looks like', async (t) => {
  const { screen, see, list, commands } = await open(t);
  await list();
  await screen.press('down', 'down', 'return', 'return', '--yes', 'return');
  await see(/Type m1 to confirm/u);
  assert.deepEqual(commands, [[], ['--from=--yes']]);
});

test('a loss that a flag accepts is a further choice, which return alone does not make', async (t) => {
  const { screen, see, list, commands } = await open(t);
  await list();
  await screen.press('down', 'down', 'return', 'open.db', 'return');
  await see(/Authentication was on.*Accept this loss/su);
  await screen.press('return', 'down', 'return');
  await see(/Type m1 to confirm/u);
  assert.deepEqual(commands, [[], ['--from=open.db'], ['--from=open.db', '--drop-auth']]);
});

test(':repair takes the flags of a choice, and no flag that skips the confirmation', async (t) => {
  const { screen, see, commands } = await open(t);
  await screen.press(':', 'repair --new-cluster --yes', 'return');
  await see(/--yes is a flag of the command line, and has no meaning here/u);
  await screen.press('escape', ':', "repair --from '/a b.db' --allow-other-cluster", 'return');
  await see(/Type m1 to confirm/u);
  assert.deepEqual(commands, [['--from=/a b.db', '--allow-other-cluster']]);
});

for (const [columns, rows] of [
  [80, 24],
  [120, 40],
] as const) {
  test(`the ways and the field of a file at ${columns}x${rows}`, async (t) => {
    const { screen, list } = await open(t);
    await screen.resize(columns, rows);
    await list();
    assertGolden(screen, `actions-ways-${columns}x${rows}`);
    await screen.press('down', 'down', 'return');
    assertGolden(screen, `actions-way-field-${columns}x${rows}`);
  });
}
