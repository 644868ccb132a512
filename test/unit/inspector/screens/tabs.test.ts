import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { withScreen } from '../../../support/inspector/harness.js';
import { silence } from '../../../support/inspector/troubled-cluster.js';
import { clusterWith } from '../../../support/kubernetes/fake-kubernetes.js';
import { crashing, kubernetesWith, node, pod } from '../../../support/kubernetes/objects.js';

const sickNode = node('worker-1', { status: 'False' });

describe('the tabs', () => {
  test('count silent members, findings and unhealthy objects, and are read out', async () => {
    const client = new FakeClient(
      clusterWith(kubernetesWith([pod('web-1', crashing('web')), sickNode])),
    ).up();
    silence(client, 'm3');
    await withScreen(
      { client, environment: { INK_SCREEN_READER: 'true' }, columns: 200, rows: 40 },
      async (screen) => {
        await screen.advance(1_000);
        assert.match(
          screen.frame,
          /^Panes: 0 Overview, 1 Keys, 2 Value, 3 Watch, 4 Members \(1 problem, critical\), 5 Triage \(\d+ problems, \w+\), 6 Actions, 7 Objects \(2 problems, warning\), p Pods \(1 problem, warning\)$/mu,
        );
      },
    );
  });

  test('lead to Objects before a table was opened, and to the kind that is counted', async () => {
    await withScreen(
      { client: new FakeClient(clusterWith(kubernetesWith([sickNode]))).up() },
      async (screen) => {
        await screen.advance(1_000);
        assert.match(screen.lines[1] ?? '', / 7:?Objects▲1 +p:Pods$/u);
        await screen.press('0', 'shift+tab', 'shift+tab');
        assert.match(screen.frame, /╭ Objects ─ nodes/u);
        await screen.press('tab', 'tab');
        assert.match(screen.frame, /╭ Overview/u);
      },
    );
  });

  test('have no Objects without Kubernetes', async () => {
    await withScreen(
      { client: new FakeClient({ ...demoCluster, keys: { '/a': '1' } }).up() },
      async (screen) => {
        await screen.press('0', 'shift+tab');
        assert.match(screen.frame, /6:Actions\n╭ Actions/u);
        await screen.press('7');
        assert.match(screen.frame, /No Kubernetes here\./u);
      },
    );
  });
});
