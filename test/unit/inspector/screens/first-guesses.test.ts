import assert from 'node:assert/strict';
import { test } from 'node:test';
import { paletteContent } from '../../../../source/inspector/app/input/palette/palette.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { startMs, withScreen } from '../../../support/inspector/harness.js';
import { silence, troubledCluster } from '../../../support/inspector/troubled-cluster.js';
import { clusterWith } from '../../../support/kubernetes/fake-kubernetes.js';
import { crashing, kubernetesWith, pod } from '../../../support/kubernetes/objects.js';
import { captureState, kubernetesKeys, pressKeys } from '../app/sessions.js';
import { OwnCluster } from '../members/own-cluster.js';

test('the palette does not take a word for a kind whose name merely has its letters', async () => {
  const state = await captureState(kubernetesKeys);
  const findBest = (text: string) => paletteContent(pressKeys(state, ':', ...text).state)?.lines[0]?.line;
  assert.equal(findBest('logs'), 'logs');
  assert.equal(findBest('metrics'), 'metrics');
  assert.match(findBest('backup') ?? '', /^snapshot/u);
  assert.match(findBest('dply') ?? '', /^deployments/u);
});

test(':cert and :certs show the certificate of a member, also on a large terminal', async () => {
  for (const name of ['cert', 'certs']) {
    const client = new FakeClient({ ...troubledCluster(startMs), keys: kubernetesKeys }).up();
    await withScreen({ client, columns: 140, rows: 40 }, async (screen) => {
      await screen.advance(1_000);
      await screen.type(`:${name}\r`);
      assert.match(screen.frame, /Certificates.*Served by the members of etcd.* left +m1 {2}CN=etcd/su);
    });
  }
});

test('Members shows on a larger terminal every column that it shows at 80×24', async () => {
  await withScreen({ client: new FakeClient(demoCluster).up() }, async (screen) => {
    await screen.advance(3_000);
    await screen.press('4');
    const headings: readonly string[] =
      screen.lines.find((line) => line.includes('NAME'))?.match(/[A-Z]{2,}/gu) ?? [];
    assert.ok(headings.includes('LATENCY'), screen.frame);
    for (const columns of [120, 140]) {
      await screen.resize(columns, 40);
      assert.deepEqual(
        headings.filter((heading) => !screen.frame.includes(heading)),
        [],
      );
    }
  });
});

test('a quorum without a spare member has the warning sign, and the overview leads to the command', async () => {
  const client = new FakeClient(demoCluster).up();
  silence(client, 'm3');
  await withScreen({ client }, async (screen) => {
    await screen.advance(1_000);
    await screen.press('4');
    assert.match(screen.frame, /▲ quorum 2\/3/u);
    await screen.press('0', 'return');
    assert.match(screen.frame, /etcdscope member replace/u);
  });
});

test('the advice for a killed member of a local cluster names the shortcut', async () => {
  const cluster = new OwnCluster();
  await withScreen({ client: cluster.client, ownMembers: cluster, writable: true }, async (screen) => {
    await screen.advance(1_000);
    await screen.press('4', 'K', 'return');
    await screen.advance(3_000);
    await screen.press('0', 'return');
    assert.match(screen.frame, /in Members \(4\), select m1 and press s/iu);
    assert.doesNotMatch(screen.frame, /systemctl/u);
  });
});

test('a warning about a pod leaves the members and the leader in the top line', async () => {
  const long = pod('checkout-payments-reconciler-7d9f6c5b8d-p8qq2', crashing('reconciler'));
  const { keys } = clusterWith(kubernetesWith([long]));
  for (const columns of [80, 140]) {
    await withScreen({ client: new FakeClient({ ...demoCluster, keys }).up(), columns }, async (screen) => {
      await screen.advance(3_000);
      assert.match(
        screen.lines[0] ?? '',
        columns === 80 ? /▲ K.* 3\/3 members/u : /▲ K.* 3\/3 members {2}leader m2/u,
      );
    });
  }
});
