import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../../support/eventually.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, startMs, withScreen } from '../../../support/inspector/harness.js';
import { stuckRollout } from '../../../support/kubernetes/workloads.js';

/** A healthy pod, whose restarts were long ago. */
function storePod(namespace: string, name: string, restartCount: number): readonly [string, string] {
  const since = new Date(startMs - 86_400_000).toISOString();
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace, uid: name, creationTimestamp: since },
    spec: { nodeName: 'n1', containers: [{ name: 'app' }] },
    status: {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: since }],
      containerStatuses: [
        { name: 'app', ready: true, restartCount, state: { running: { startedAt: since } } },
      ],
    },
  };
  return [`/registry/pods/${namespace}/${name}`, JSON.stringify(pod)];
}

const keys = Object.fromEntries([
  ...stuckRollout(startMs).map(({ key, value }) => [key, value] as const),
  storePod('monitoring', 'grafana', 12),
  storePod('bank', 'ledger', 1),
]);

const see = (screen: Screen, pattern: RegExp): Promise<unknown> =>
  eventually(`the screen shows ${pattern}`, async () => {
    await screen.advance(250);
    return pattern.test(screen.frame);
  });

const withTail = (use: (screen: Screen, client: FakeClient) => Promise<void>): Promise<void> => {
  const client = new FakeClient({ ...demoCluster, keys }).up();
  return withScreen({ client, columns: 80, rows: 24 }, async (screen) => {
    await screen.press('0', 'p');
    await see(screen, /╭ Pods.* 3 workloads: 1 in trouble · 2 ready/su);
    await use(screen, client);
  });
};

const findFocus = (screen: Screen): string => screen.inspector.runtime.getState().ui.focus;

test('p opens the tail from every other pane, 3 opens Watch, and tab skips an empty Value', () =>
  withTail(async (screen) => {
    assert.match(screen.lines[1] ?? '', /Overview.*Keys.*Value.*Watch.*Members.*Triage.*Actions.* p:Pods/u);
    await screen.press('3', 'shift+tab');
    assert.equal(findFocus(screen), 'keys');
    for (const digit of '0123456') {
      await screen.press(digit);
      await screen.advance(250);
      await screen.press('p');
      assert.equal(findFocus(screen), 'tail', digit);
    }
    await screen.press('3');
    assert.match(screen.frame, /╭ Watch ─ everything/u);
  }));

test('P shows only the problems, and the border counts what is shown', () =>
  withTail(async (screen) => {
    assert.match(screen.frame, / P problems /u);
    await screen.press('P');
    assert.match(screen.frame, /unhealthy only.*CrashLoopBackOff.* 1 of 3 workloads: 1 in trouble ─/su);
    assert.doesNotMatch(screen.frame, /monitoring|bank/u);
    await screen.press('escape');
    await screen.press('/', ...'grafana', '\r');
    assert.match(screen.frame, / 1 of 3 workloads: 1 ready ─/u);
    await screen.press('P');
    assert.match(screen.frame, /The filter \/grafana hides \d unhealthy pods?/u);
  }));

test('s sorts the pods of all workloads by their restarts, also the healthy pods', () =>
  withTail(async (screen) => {
    await screen.press('s');
    assert.match(screen.frame, /↓RESTARTS.*❯ +monitoring\/grafana .* 12 .*p8qq .* 3 .*bank\/ledger .* 1 /su);
    assert.match(screen.frame, / s sort +S reverse /u);
    await screen.press('S', 'G');
    assert.match(screen.frame, /↑RESTARTS.*❯ +monitoring\/grafana/su);
    await screen.press('s', 's', 's');
    assert.match(screen.frame, /↓NODE/u);
    await screen.press('s');
    assert.match(screen.frame, /↓NAME.*bank\/ledger.*monitoring\/grafana.*shop\/web/su);
    await screen.press('escape');
    assert.match(screen.frame, /✖ shop\/web/u);
  }));

test('the tail follows several namespaces with their changes, and n chooses one namespace or all', () =>
  withTail(async (screen, client) => {
    const event = { type: 'tail-pods', namespaces: ['shop', 'monitoring'] } as const;
    screen.inspector.runtime.dispatch({ to: 'tail', event });
    await see(screen, /Pods ─ shop, monitoring ─ live.* 2 workloads/su);
    for (const [key, value] of [storePod('bank', 'vault', 0), storePod('monitoring', 'loki', 0)]) {
      client.write(key, value, screen.clock.nowMs());
    }
    await see(screen, /monitoring.* 2\/2 ready.*Changes ─.*\+ loki/su);
    assert.doesNotMatch(screen.frame, /bank|vault/u);
    await screen.press('n');
    await see(screen, /all namespaces ─ live.* 3 workloads/su);
    await screen.press('n');
    await see(screen, /Pods ─ shop ─ live.* 1 workload:/su);
  }));

test('d describes a workload as it describes a pod, and the tail keeps its place behind another pane', () =>
  withTail(async (screen) => {
    await screen.press('d');
    await see(screen, /Name +web\b/u);
    await screen.press('escape', 'space', 'return', 'y', 'escape');
    assert.match(screen.frame, /╭ Pods ─ shop\/web ─ paused.*esc back/su);
  }));

test('escape in a paused Watch ends the pause, then clears the filter, and then leaves', () =>
  withTail(async (screen, client) => {
    client.write('/config/a', '1', screen.clock.nowMs());
    await screen.press('3', '/', ...'config', '\r');
    await see(screen, /\+ \/config\/a/u);
    await screen.press('space', 'escape');
    assert.match(screen.frame, /╭ Watch ─ everything ─ live ─ \/config/u);
    await screen.press('escape');
    assert.match(screen.frame, /╭ Watch ─ everything ─ live ─+╮/u);
    await screen.press('escape');
    assert.equal(findFocus(screen), 'tail');
  }));

test('a sorted list of many pods has the first pods of all, and counts the rest', () => {
  const many = Array.from({ length: 1_002 }, (_, at) => storePod('bank', `ledger-${at}`, at));
  const client = new FakeClient({ ...demoCluster, keys: Object.fromEntries(many) }).up();
  return withScreen({ client }, async (screen) => {
    await screen.press('p', 's');
    await see(screen, /❯ +ledger-1001 .* 1,002 pods/su);
    await screen.press('G');
    assert.match(screen.frame, /ledger-2 .*\n.* 2 more pods/u);
  });
});
