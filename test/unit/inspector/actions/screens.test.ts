import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { findLimit } from '../../../../source/actions/plans/load/find-limit.js';
import { judgeFigures, type LoadFigures } from '../../../../source/actions/plans/load/load-figures.js';
import type { MaintenancePlan } from '../../../../source/actions/plans/plan.js';
import type { RunResult } from '../../../../source/actions/plans/run.js';
import type { JudgedLoad } from '../../../../source/actions/prepare/measure-load.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { eventually } from '../../../support/eventually.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { assertGolden, type Screen, withScreen } from '../../../support/inspector/harness.js';
import { silence } from '../../../support/inspector/troubled-cluster.js';

const sizes = [
  { columns: 80, rows: 24 },
  { columns: 120, rows: 40 },
] as const;

async function stateDirectory(t: TestContext): Promise<string> {
  const directory = await emptyFolder(t);
  return directory;
}

/** Waits in real time, because the audit log is a real file. The screen's time stands still meanwhile. */
async function settleUntil(screen: Screen, text: string): Promise<void> {
  await eventually(`the screen says ${text}`, async () => {
    await screen.settle();
    return screen.frame.includes(text);
  });
}

for (const size of sizes) {
  const name = `${size.columns}x${size.rows}`;

  test(`actions at ${name}: a read-only session shows a plan, and says how to run it`, async () => {
    const client = new FakeClient(demoCluster).refuseReplays().up();
    await withScreen({ client, ...size }, async (screen) => {
      await screen.press('6');
      await screen.press('down', 'down', 'return');
      await settleUntil(screen, 'plan only');
      assertGolden(screen, `actions-read-only-${name}`);
    });
  });

  test(`actions at ${name}: a new key asks for its name, value and TTL`, async () => {
    await withScreen(
      { client: new FakeClient(demoCluster).up(), ...size, writable: true },
      async (screen) => {
        await screen.press('1');
        await screen.press('N');
        for (const answer of ['/maintenance', 'on', 'soon']) {
          await screen.press('ctrl+u');
          await screen.type(answer);
          await screen.press('return');
        }
        assertGolden(screen, `keys-new-${name}`);
      },
    );
  });

  test(`actions at ${name}: the plan of a compaction, from its target to its confirmation`, async () => {
    const client = new FakeClient(demoCluster).refuseReplays().up();
    await withScreen({ client, ...size, writable: true }, async (screen) => {
      await screen.press('6');
      await screen.advance(1_000);
      assertGolden(screen, `actions-list-${name}`);
      await screen.press('down', 'return', 'ctrl+u');
      await screen.type('1763719200');
      await screen.press('return');
      assert.match(screen.frame, /1763719200 is the Unix time of 2025-11-2\d/);
      await screen.press('escape', 'return');
      assertGolden(screen, `actions-target-${name}`);
      await screen.press('return');
      await settleUntil(screen, 'Type prod-a to confirm');
      assertGolden(screen, `actions-compact-plan-${name}`);
    });
  });

  test(`actions at ${name}: a defragmentation is planned, confirmed and run, member after member`, async (t) => {
    const directory = await stateDirectory(t);
    const [single] = demoCluster.members;
    assert.ok(single);
    const cluster = { ...demoCluster, members: [single], leaderId: single.id };
    const client = new FakeClient(cluster).refuseReplays().up();
    const environment = { XDG_STATE_HOME: directory };
    await withScreen({ client, ...size, writable: true, environment }, async (screen) => {
      await screen.press('6');
      await screen.press('down', 'down', 'return');
      assertGolden(screen, `actions-defragment-plan-${name}`);
      await screen.press('pagedown');
      await screen.type('prod-a');
      await screen.press('return');
      await settleUntil(screen, '─ done');
      const lines = (await readFile(join(directory, 'etcdscope', 'audit.log'), 'utf8')).trimEnd().split('\n');
      assert.equal(lines.length, 2);
      await screen.press('escape', 'end');
      assert.match(screen.frame, /❯\d\d:\d\d:\d\d ✔ Defragment m1/u);
      assert.ok(screen.frame.includes('m1 freed 0 B'), screen.frame);
    });
  });

  test(`actions at ${name}: freeing space asks for the snapshot first, and shows what is left to do`, async (t) => {
    const directory = await stateDirectory(t);
    const client = new FakeClient(demoCluster).refuseReplays().up();
    await withScreen({ client, ...size, writable: true }, async (screen) => {
      await screen.press('6');
      await screen.advance(1_000);
      await screen.press('return');
      assertGolden(screen, `actions-snapshot-${name}`);
      await screen.press('ctrl+u');
      await screen.type(join(directory, 'before.db'));
      await screen.press('return');
      await settleUntil(screen, 'Type prod-a to confirm');
      assert.match(screen.frame, /Free space/);
    });
  });

  test(`actions at ${name}: a plan with a failed check says so and has nothing to type`, async () => {
    const client = new FakeClient(demoCluster).refuseReplays().up();
    silence(client, 'm3');
    await withScreen({ client, ...size, writable: true }, async (screen) => {
      await screen.press('6');
      await screen.press('down', 'down', 'return');
      assertGolden(screen, `actions-refused-${name}`);
    });
  });

  test(`actions at ${name}: a load test asks for its load, and says what limits the cluster`, async () => {
    const client = new FakeClient(demoCluster).refuseReplays().up();
    await withScreen({ client, ...size, writable: true }, async (screen) => {
      await screen.press('6');
      await screen.advance(1_000);
      await screen.type(':check-perf');
      await screen.press('return');
      await screen.press('ctrl+u');
      await screen.type('xxl');
      await screen.press('return');
      assertGolden(screen, `actions-load-${name}`);
      await screen.press('ctrl+u');
      await screen.type('m 30s');
      await screen.press('return');
      assertGolden(screen, `actions-load-plan-${name}`);
      // The test has begun, and does not end by itself.
      Object.assign(client, { openBulkConnection: () => new Promise(() => {}) });
      const { dialog } = screen.inspector.runtime.getState().actions;
      assert.ok(dialog?.kind === 'confirm');
      await screen.press('pagedown');
      await screen.type('prod-a');
      await screen.press('return');
      await settleUntil(screen, 'working,');
      await screen.press('ctrl+c');
      assert.match(screen.frame, /A load test is running\. If you leave now, it ends/);
      await screen.press('escape');
      const event = { type: 'run-ended', ...endSlowTest(dialog.plan) } as const;
      screen.inspector.runtime.dispatch({ to: 'actions', event });
      await screen.settle();
      assertGolden(screen, `actions-load-ended-${name}`);
    });
  });

  test(`actions at ${name}: a report is written without --write, and never replaces a file`, async (t) => {
    const directory = await stateDirectory(t);
    const client = new FakeClient(demoCluster).refuseReplays().up();
    await withScreen({ client, ...size, environment: { HOME: directory } }, async (screen) => {
      await screen.press('6');
      await screen.advance(1_000);
      await screen.type(':report');
      await screen.press('return');
      assertGolden(screen, `actions-report-file-${name}`);
      await screen.press('ctrl+u');
      await screen.type('~/help');
      await screen.press('return');
      await settleUntil(screen, 'Report ─ written');
      const page = await readFile(join(directory, 'help.md'), 'utf8');
      assert.match(page, /^# etcd cluster report/u);
      await screen.press('return');
      await screen.type(':report ~/help');
      await screen.press('return');
      await settleUntil(screen, 'exists already');
      const texts = [
        'Report written: /root/help.md and /root/help.json',
        'It holds 3 members. It holds no values.',
      ];
      await screen.press('ctrl+u');
      screen.inspector.runtime.dispatch({ to: 'actions', event: { type: 'report-written', texts } });
      await screen.settle();
      assertGolden(screen, `actions-report-written-${name}`);
    });
  });
}

/** The result of a test on a cluster with a slow disk. */
function endSlowTest(plan: MaintenancePlan): { readonly result: RunResult; readonly load: JudgedLoad } {
  const [step] = plan.steps;
  assert.ok(step?.kind === 'load-test');
  const figures: LoadFigures = {
    writes: 21_304,
    perSecond: 710,
    medianMs: 48,
    p99Ms: 310,
    slowestMs: 1_240,
    deviationMs: 66,
    failure: undefined,
    busy: 0.2,
  };
  const fast = { logMs: 3, logBeforeMs: 2, databaseMs: 9, roundTripMs: 1, processors: 0.6 };
  const speeds = [
    { name: 'm1', ...fast, elections: 0, idleMs: 1 },
    { name: 'm2', ...fast, logMs: 61, elections: 0, idleMs: 1 },
    { name: 'm3', ...fast, elections: 0, idleMs: 1 },
  ];
  const message = 'wrote 21,304 keys, 710 a second; all are removed again';
  return {
    load: {
      step,
      figures,
      checks: judgeFigures(figures, step),
      isPassed: false,
      limit: findLimit({ figures, members: speeds, path: undefined, isPassed: false }),
      speeds,
    },
    result: {
      outcome: 'done',
      message: `done: ${plan.title}`,
      steps: [{ outcome: 'done', message, sizes: [], durationMs: 30_400 }],
      auditPath: '/home/op/.local/state/etcdscope/audit.log',
    },
  };
}
