import assert from 'node:assert/strict';
import {
  type RangeRequest,
  RangeResponse,
  StatusResponse,
} from '../../../../../proto/generated/etcdserverpb.js';
import { BatchChecks, CheckFailure } from '../../../../../source/actions/plans/effects/batch-checks.js';
import type { KeysEffect } from '../../../../../source/actions/plans/effects/effect.js';
import type { CallOptions } from '../../../../../source/etcd/client/api.js';
import { noCommandFlags } from '../../../../../source/messages/command-flags.js';
import { clusterOf, observed, silentMember } from '../../../../support/triage/cluster-evidence.js';
import { test } from '../../../../support/untimed-test.js';
import {
  diskOf,
  planMember,
  portsOf,
  refuseWith,
  reportOf,
  type Scene,
  sizedMember,
  withDisks,
  writeOf,
} from './example-plans.js';

/** A step on members with a quota of 1 GB. Unless the step is tiny, they must stay within 950 MB. */
function startStep(effect: KeysEffect = writeOf({ storedBytes: 500e6 }), scene: Scene = {}) {
  const { evidence = clusterOf([sizedMember(1, 100e6)]) } = scene;
  const cluster = {
    nowMs: 0,
    sizes: { dbSize: 100e6, dbSizeInUse: 100e6 },
    silent: [] as string[],
    silentUntilMs: Infinity,
  };
  let events: string[] = [];
  const status = async (options?: CallOptions) => {
    const { name } =
      [1, 2, 3].map(planMember).find(({ endpoint }) => endpoint === options?.endpoint) ?? assert.fail();
    assert.equal(options?.timeoutMs, 1_000);
    events.push(name);
    const isSilent = cluster.silent.includes(name) && cluster.nowMs < cluster.silentUntilMs;
    return isSilent ? refuseWith('timeout')() : StatusResponse.create(cluster.sizes);
  };
  const ports = portsOf(scene);
  const checks = new BatchChecks(effect, evidence, {
    ...ports,
    commandFlags: noCommandFlags,
    client: { ...ports.client, maintenance: { ...ports.client.maintenance, status } },
    nowMs: () => cluster.nowMs,
    pause: async (ms) => {
      events.push(`pause ${ms}`);
      cluster.nowMs += ms;
    },
  });
  /** Checks a batch after `laterMs`. Returns the members that were asked for their sizes, and the pauses. */
  const send = async (storedBytes: number, laterMs = 0, largestBytes = 0): Promise<string> => {
    events = [];
    cluster.nowMs += laterMs;
    await checks.check(writeOf({ storedBytes, largestBytes }).volume);
    return events.join(', ');
  };
  const fill = (dbSize: number, dbSizeInUse = dbSize): void => {
    cluster.sizes = { dbSize, dbSizeInUse };
  };
  return { cluster, send, fill };
}

const assertRefused = (sending: Promise<unknown>, facts: RegExp) =>
  assert.rejects(sending, (error) => {
    assert.ok(error instanceof CheckFailure, String(error));
    assert.match(`${error.name}: ${error.message}`, new RegExp(`^CheckFailure: .*${facts.source}`, 'u'));
    return true;
  });

function createHistory() {
  const history = { isCompacted: false, revisions: [] as (number | undefined)[] };
  const range = async ({ revision }: Partial<RangeRequest>) => {
    history.revisions.push(revision);
    return history.isCompacted && revision === 70 ? refuseWith('compacted')() : RangeResponse.create();
  };
  return { history, scene: { kv: { range } } };
}

test('a compaction stops a step whose old values are only in the history', async () => {
  const { history, scene } = createHistory();
  const { send } = startStep(writeOf({}, { wayBack: { revision: 70, isOnlyCopy: true } }), scene);
  await send(100);
  history.isCompacted = true;
  await assertRefused(send(100), /rev 70 was compacted/u);
  assert.deepEqual(history.revisions, [undefined, 70, 70], 'the key for the probe is searched once');
});

test('a step with another copy of the old values, or without an undo, reads no history', async () => {
  for (const wayBack of [{ revision: 70, isOnlyCopy: false }, 'none'] as const) {
    const { history, scene } = createHistory();
    await startStep(writeOf({}, { wayBack }), scene).send(100);
    assert.deepEqual(history.revisions, []);
  }
});

test('far from the limits, a step never pauses, and measures every 250 ms', async () => {
  const { send } = startStep();
  assert.deepEqual(
    [await send(1e6), await send(1e6, 249), await send(1e6, 1), await send(1e6, 249)],
    ['m1', '', 'm1', ''],
  );
});

test('a step stops once other clients have filled the quota', async () => {
  const { send, fill } = startStep();
  fill(940e6);
  assert.equal(await send(10e6), 'm1');
  fill(940e6 + 1);
  await assertRefused(send(10e6, 250), /m1 will use about 95 % of its quota/u);
});

test('batches that the sizes may lack count twice, until a pause lets etcd commit them', async () => {
  const { send, fill } = startStep();
  fill(900e6);
  const events = [];
  for (let batch = 0; batch < 7; batch += 1) {
    events.push(await send(10e6));
  }
  assert.deepEqual(events, ['m1', '', '', 'pause 300, m1', '', '', 'pause 300, m1']);
});

test('the measurement after the pause decides', async () => {
  const { send, fill } = startStep();
  fill(925e6);
  await send(10e6);
  fill(950e6);
  await assertRefused(send(10e6), /96 % of its quota/u);
});

test('a batch counts as measured 300 ms after the next batch has begun', async () => {
  for (const [laterMs, events] of [
    [299, 'm1, pause 300, m1'],
    [300, 'm1'],
  ] as const) {
    const { send, fill } = startStep();
    fill(910e6);
    await send(10e6);
    await send(10e6);
    assert.equal(await send(10e6, laterMs), events);
  }
});

test('the last batch counts however long ago it began, because it may have been applied only now', async () => {
  const { send, fill } = startStep();
  fill(925e6);
  await send(10e6);
  assert.equal(await send(10e6, 60_000), 'm1, pause 300, m1');
});

test('free pages count only after a pause, and only if the member reports them', async () => {
  const { send, fill } = startStep();
  fill(945e6, 100e6);
  assert.equal(await send(10e6), 'm1, pause 300, m1');
  fill(945e6, 0);
  await assertRefused(send(10e6), /quota/u);
});

test('the reserve follows the planned volume, or the written volume if that is larger', async () => {
  const copy = startStep(writeOf({ storedBytes: 10 }));
  copy.fill(960e6);
  await copy.send(200e3);
  await assertRefused(copy.send(200e3), /96 % of its quota/u);
  const large = startStep();
  large.fill(960e6);
  await assertRefused(large.send(10), /96 % of its quota/u);
});

test('a step stops once the disk is full, and opens the host only once', async () => {
  let [freeBytes, openings] = [1e9, 0];
  const readHost = async () => {
    openings += 1;
    return reportOf({ readDisks: async () => observed([diskOf(freeBytes)]) });
  };
  const { send } = startStep(undefined, {
    evidence: withDisks([sizedMember(1, 100e6)], diskOf(1e9)),
    readHost,
  });
  await send(1e6);
  freeBytes = 500;
  await assertRefused(send(1e6, 250), /\/var\/lib\/etcd has 500 B free/u);
  assert.equal(openings, 1);
});

test('a large value that only may fill the quota does not stop a step', async () => {
  const { send, fill } = startStep(writeOf({ storedBytes: 20e6 }));
  fill(910e6);
  assert.equal(await send(20e6, 0, 20e6), 'm1');
});

test('batches count until a member has reported its size', async () => {
  const { cluster, send, fill } = startStep();
  fill(925e6);
  await send(10e6);
  cluster.silent = ['m1'];
  await assertRefused(send(10e6), /of its quota/u);
  cluster.silent = [];
  assert.equal(await send(10e6), 'pause 300, m1');
});

test('near the quota, a step waits until a silent member reports its size', async () => {
  const { cluster, send, fill } = startStep();
  fill(925e6);
  await send(10e6);
  Object.assign(cluster, { silent: ['m1'], silentUntilMs: cluster.nowMs + 600 });
  assert.equal(await send(10e6), 'pause 300, m1, pause 300, m1');
});

const twoOfThree = { evidence: clusterOf([sizedMember(1, 100e6), sizedMember(2, 100e6), silentMember(3)]) };

test('a member that falls silent is asked only every 10 s', async () => {
  const { cluster, send } = startStep(undefined, twoOfThree);
  cluster.silent = ['m2'];
  cluster.nowMs = 50_000;
  assert.deepEqual([await send(1), await send(1, 9_749), await send(1, 250)], ['m1, m2', 'm1', 'm1']);
  cluster.silent = [];
  assert.deepEqual([await send(1, 250), await send(1, 250)], ['m1, m2', 'm1, m2']);
  cluster.silent = ['m2'];
  assert.deepEqual([await send(1, 250), await send(1, 10_000)], ['m1, m2', 'm1, m2']);
});

test('while all members are silent, each measurement asks them all', async () => {
  const { cluster, send } = startStep(undefined, twoOfThree);
  cluster.silent = ['m1', 'm2'];
  await send(1);
  cluster.silent = ['m2'];
  assert.deepEqual([await send(1, 250), await send(1, 250)], ['m1, m2', 'm1']);
});

test('a member that is silent or has no endpoint keeps its last sizes', async () => {
  for (const member of [sizedMember(1, 945e6), { ...sizedMember(1, 945e6), endpoint: undefined }]) {
    const { cluster, send } = startStep(undefined, { evidence: clusterOf([member]) });
    cluster.silent = ['m1'];
    await assertRefused(send(20e6), /of its quota/u);
  }
});
