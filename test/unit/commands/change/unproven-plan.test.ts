import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import type { TestContext } from 'node:test';
import { confirmAndRunPlan } from '../../../../source/commands/change/run-maintenance.js';
import type { Command, Invocation } from '../../../../source/commands/shared/command.js';
import { runWithReplanning } from '../../../../source/commands/shared/replan.js';
import type { EtcdClient } from '../../../../source/etcd/client/api.js';
import type { Discontinuity } from '../../../../source/etcd/client/continuity/discontinuity.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { test } from '../../../support/untimed-test.js';
import { planOf } from '../../actions/plans/effects/example-plans.js';
import { createPorts, dataStep } from '../../actions/rescue/example-situations.js';

/** Runs a plan with `--yes`. At the given moment, a reconnection leaves unknown whether etcd was restored. */
async function runWithReconnection(t: TestContext, moment: 'before' | 'during') {
  const { environment: env, signal } = createPorts(await emptyFolder(t));
  let listener = (_: Discontinuity): void => {};
  const client = {
    onDiscontinuity: (given: typeof listener) => {
      listener = given;
    },
    close() {},
  } as unknown as EtcdClient;
  const reconnect = (now: typeof moment) =>
    now === moment && listener({ kind: 'unknown', reason: 'compacted', seenRevision: 5, revision: 9 });
  const perform = t.mock.fn(async () => {
    reconnect('during');
    return { outcome: 'done', message: 'done' } as const;
  });
  const step = { ...dataStep, perform, effects: [{ kind: 'ends-pod' }] } as const;
  const plan = planOf([step, step], { evidence: undefined });
  const run = t.mock.fn((invocation: Invocation) =>
    confirmAndRunPlan(client, { kind: 'plan', plan }, { commandFlags: noCommandFlags }, invocation, {
      begin: async () => void reconnect('before'),
      end: async () => 0,
    }),
  );
  const output = new PassThrough().resume();
  const said = await runWithReplanning({ run } as unknown as Command, {
    operands: [],
    rest: [],
    flags: new Map([['yes', true]]),
    io: { stdin: new PassThrough(), stdout: output, stderr: output, env, signal, now: Date.now },
  }).then(String, String);
  return { said, plans: run.mock.callCount(), steps: perform.mock.callCount() };
}

test('--yes neither begins a plan on a cluster that may have been restored, nor plans again', async (t) => {
  const { said, ...counts } = await runWithReconnection(t, 'before');
  assert.match(said, /made before a reconnection/u);
  assert.deepEqual(counts, { plans: 1, steps: 0 });
});

test('a plan that has begun continues', async (t) => {
  assert.deepEqual(await runWithReconnection(t, 'during'), { said: '0', plans: 1, steps: 2 });
});
