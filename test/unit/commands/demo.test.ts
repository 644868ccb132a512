import assert from 'node:assert/strict';
import test from 'node:test';
import type { DemoEntry } from '../../../source/local/demo/objects/entry.js';
import { simulateCluster } from '../../../source/local/demo/simulation.js';
import { judgeFake } from '../../support/kubernetes/fake-kubernetes.js';

const startMs = Date.UTC(2026, 10, 21);

interface Moment {
  readonly nowMs: number;
  /** The key that was just written or deleted. */
  readonly key: string;
  readonly keys: ReadonlyMap<string, string>;
}

/** Runs the scripts on a simulated clock, and yields the keys after each write. Keys expire with their leases. */
function* live(seconds: number): Generator<Moment> {
  let nowMs = startMs;
  const { entries, past, scripts } = simulateCluster(() => nowMs);
  const [keys, expiries] = [new Map<string, string>(), new Map<string, number>()];
  const put = ({ key, value, ttlSeconds = Number.POSITIVE_INFINITY }: DemoEntry): void => {
    keys.set(key, value);
    expiries.set(key, nowMs + ttlSeconds * 1_000);
  };
  entries.forEach(put);
  for (const step of past) {
    if ('put' in step) {
      put(step.put);
    } else if ('remove' in step) {
      assert.ok(keys.delete(step.remove), step.remove);
    }
  }
  yield { nowMs, key: '', keys };
  const runs = scripts.map((script) => ({ script, dueMs: startMs }));
  while (nowMs < startMs + seconds * 1_000) {
    const run = runs.reduce((first, each) => (each.dueMs < first.dueMs ? each : first));
    nowMs = run.dueMs;
    const { value: step } = run.script.next();
    assert.ok(step, 'a script has ended');
    if ('waitMs' in step) {
      run.dueMs += step.waitMs;
      continue;
    }
    if ('put' in step) {
      put(step.put);
    } else {
      assert.ok(keys.delete(step.remove), step.remove);
    }
    for (const [key] of [...expiries].filter(([, atMs]) => atMs <= nowMs)) {
      keys.delete(key);
      expiries.delete(key);
    }
    yield { nowMs, key: 'put' in step ? step.put.key : step.remove, keys };
  }
}

const listValues = ({ keys }: Moment, prefix: string): string[] =>
  [...keys].filter(([key]) => key.startsWith(prefix)).map(([, value]) => value);

test('rollouts keep six pods ready, and the demo does not grow without bound', () => {
  for (const moment of live(200)) {
    const pods = listValues(moment, '/registry/pods/shop/web-');
    assert.ok(pods.filter((pod) => pod.includes('"ready":true')).length >= 6);
    assert.ok(pods.length <= 8);
    assert.ok(listValues(moment, '/registry/replicasets/shop/web-').length <= 4);
    assert.ok(moment.keys.size < 200);
  }
});

test('within 25 s a rollout is complete, a container was killed, and the rest has changed', () => {
  const written: string[] = [];
  let images: readonly (string | undefined)[] = [];
  for (const moment of live(25)) {
    written.push(`${moment.key} ${moment.keys.get(moment.key)}`);
    images = listValues(moment, '/registry/pods/shop/web-').map((pod) => /web:([\d.]+)/u.exec(pod)?.[1]);
  }
  assert.deepEqual(images, Array(6).fill('1.5.0'));
  for (const expected of [
    /^\/registry\/pods\/.*"state":\{"terminated":\{"reason":"OOMKilled"/u,
    /^\/registry\/events\//u,
    /^\/registry\/leases\//u,
    /^\/config\//u,
  ]) {
    assert.ok(
      written.some((line) => expected.test(line)),
      String(expected),
    );
  }
});

test('kube triage has one finding, in each state of the crashing pod and while the API server renews its lease', async () => {
  for (const { key, keys, nowMs } of live(62)) {
    if (/^$|pods\/.*metrics-server|masterleases/u.test(key)) {
      const findings = await judgeFake({ objects: [], keys: Object.fromEntries(keys) }, nowMs);
      const found = findings.filter(({ severity }) => severity !== 'ok');
      assert.deepEqual(
        found.map(({ rule, severity }) => `${rule} ${severity}`),
        ['system-pods warning'],
        `after ${nowMs - startMs} ms`,
      );
    }
  }
});
