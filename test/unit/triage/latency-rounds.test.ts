import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { setImmediate, setTimeout } from 'node:timers/promises';
import { collectEvidenceRepeatedly } from '../../../source/triage/collect/collect-repeatedly.js';
import { judgeCluster } from '../../../source/triage/rules/judge-etcd.js';
import { demoCluster } from '../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../support/inspector/fake-client.js';
import { nowMs } from '../../support/kubernetes/objects.js';
import { SimulatedClock } from '../../support/ports/simulated-clock.js';
import { test } from '../../support/untimed-test.js';

const metricsMs = 300;

/** Collects on a simulated clock. Only the metrics take time, and the status of m3 as `delayMs` says. */
async function collect(t: TestContext, delayMs: (atMs: number) => number) {
  const clock = new SimulatedClock(nowMs);
  const pause = (ms: number) => new Promise<void>((resolve) => clock.startTimer(ms, resolve));
  const client = new FakeClient(demoCluster).up();
  t.mock.method(client, 'metricsPage', (url: string) =>
    pause(metricsMs).then(() => client.store.metricsPage(url)),
  );
  t.mock.method(client.maintenance, 'status', async ({ endpoint = '' }) => {
    await pause(endpoint === client.endpoints[2] ? delayMs(clock.monotonicMs()) : 0);
    return client.store.status(endpoint);
  });
  let isDone = false;
  const collecting = collectEvidenceRepeatedly({
    client,
    signal: t.signal,
    nowMs: () => clock.wallMs(),
    pause,
  });
  const finished = collecting.finally(() => {
    isDone = true;
  });
  for (await setImmediate(); !isDone; await setImmediate()) {
    if (clock.pendingTimers > 0) {
      clock.fireNext(Infinity);
    } else {
      // A request waits for its real timeout.
      await setTimeout(10);
    }
  }
  const evidence = await finished;
  return {
    roundsAtMs: (evidence.latencyRounds ?? []).map(({ atMs }) => atMs - nowMs),
    probes: evidence.history.probes,
    isSlow: judgeCluster(evidence).some(({ code }) => code === 'slow-member'),
  };
}

const listSecond = (fromMs: number) => Array.from({ length: 20 }, (_, round) => fromMs + 50 * round);

test('the second of latency rounds includes the time of the first metrics, if all members are fast', async (t) => {
  assert.deepEqual(await collect(t, () => 0), { roundsAtMs: listSecond(0), probes: 3, isSlow: false });
});

test('a member that is slow only while it collects its metrics gets a whole second afterwards', async (t) => {
  const result = await collect(t, (atMs) => (atMs === 100 ? 150 : 0));
  assert.deepEqual(result, { roundsAtMs: listSecond(metricsMs), probes: 3, isSlow: false });
});

test('a member that stalls once a second is found, whenever its stalls begin', async (t) => {
  for (let phaseMs = 0; phaseMs < 1_000; phaseMs += 170) {
    const { isSlow } = await collect(t, (atMs) => Math.max(0, 250 - ((atMs + phaseMs) % 1_000)));
    assert.ok(isSlow, `phase ${phaseMs} ms`);
  }
});
