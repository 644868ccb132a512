import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { assertGolden, type Screen, withScreen } from '../../../support/inspector/harness.js';

const sizes = [
  [80, 24],
  [120, 40],
] as const;

const uid = 'b1c2d3e4-0000-4000-8000-00000000aaaa';

function replicaSetPod(owners: readonly object[]): string {
  const metadata = { name: 'web-1', namespace: 'default', ownerReferences: owners };
  return JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata, status: { phase: 'Running' } });
}

const owner = { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web-7d', uid, controller: true };
const node = { apiVersion: 'v1', kind: 'Node', name: 'n1', uid: 'uid-of-n1' };
const replicaSet = JSON.stringify({
  apiVersion: 'apps/v1',
  kind: 'ReplicaSet',
  metadata: { name: 'web-7d', namespace: 'default', uid },
});

const podKey = '/registry/pods/default/web-1';
const setKey = '/registry/replicasets/default/web-7d';

async function onPod(
  keys: Readonly<Record<string, string>>,
  size: readonly [number, number],
  use: (screen: Screen, client: FakeClient) => Promise<void>,
): Promise<void> {
  const [columns, rows] = size;
  const client = new FakeClient({ ...demoCluster, keys }).up();
  await withScreen({ client, columns, rows }, async (screen) => {
    await screen.press(':');
    await screen.type(`key ${Object.keys(keys)[0]}`);
    await screen.press('return');
    await screen.advance(200);
    await screen.press('v');
    await screen.advance(200);
    assert.match(screen.frame, /Value ─ pods default\/web-1/u);
    await use(screen, client);
  });
}

describe('an object in the value pane', () => {
  for (const size of sizes) {
    const name = `${size[0]}x${size[1]}`;

    test(`has its owner to go to, and back: ${name}`, async () => {
      await onPod({ [podKey]: replicaSetPod([owner]), [setKey]: replicaSet }, size, async (screen) => {
        assertGolden(screen, `value-owner-${name}`);
        await screen.press('o');
        await screen.advance(500);
        assert.match(screen.frame, /Value ─ replicasets default\/web-7d/u);
        await screen.press('[');
        await screen.advance(500);
        assert.match(screen.frame, /Value ─ pods default\/web-1/u);
      });
    });

    test(`shows for each of several owners whether it still exists: ${name}`, async () => {
      await onPod({ [podKey]: replicaSetPod([node, owner]), [setKey]: replicaSet }, size, async (screen) => {
        await screen.press('J');
        await screen.advance(500);
        await screen.press('down');
        assertGolden(screen, `value-owners-${name}`);
        await screen.press('up', 'return');
        await screen.advance(500);
        assert.match(screen.frame, /Value ─ replicasets default\/web-7d/u);
      });
    });
  }

  test('has its owner and its kubectl command below any root', async () => {
    const below = (key: string) => key.replace('/registry/', '/k8s/');
    const keys = { [below(podKey)]: replicaSetPod([owner]), [below(setKey)]: replicaSet };
    await onPod(keys, [120, 40], async (screen) => {
      assert.match(screen.frame, /kubectl -n default get pods web-1 -o json/u);
      await screen.press('o');
      await screen.advance(500);
      assert.match(screen.frame, /Value ─ replicasets default\/web-7d/u);
    });
  });

  test('says when its owner is gone, or another has its name', async () => {
    await onPod({ [podKey]: replicaSetPod([owner]) }, [120, 40], async (screen, client) => {
      await screen.press('o');
      await screen.advance(500);
      assert.match(screen.frame, new RegExp(`Owner ReplicaSet web-7d \\(uid ${uid}\\) is no longer`, 'u'));
      client.write(setKey, replicaSet.replace(uid, 'uid-of-another'), screen.clock.nowMs());
      await screen.press('o');
      await screen.advance(500);
      assert.match(screen.frame, /another\s+object\s+with\s+uid\s+uid-of-another has its name/u);
      assert.match(screen.frame, /Value ─ pods default\/web-1/u);
    });
  });

  test('is shown again on the way back, even if it was opened from the log', async () => {
    const keys = { '/a/first': 'x', [podKey]: replicaSetPod([owner]), [setKey]: replicaSet };
    const client = new FakeClient({ ...demoCluster, keys }).up();
    await withScreen({ client, columns: 120, rows: 40 }, async (screen) => {
      await screen.advance(200);
      client.write(podKey, replicaSetPod([owner]), screen.clock.nowMs());
      await screen.advance(500);
      await screen.press('3', 'v');
      await screen.advance(500);
      assert.match(screen.frame, /Value ─ pods default\/web-1/u);
      await screen.press('o');
      await screen.advance(500);
      assert.match(screen.frame, /Value ─ replicasets default\/web-7d/u);
      await screen.press('[');
      await screen.advance(500);
      assert.match(screen.frame, /Value ─ pods default\/web-1/u);
    });
  });

  test('is copied as a kubectl command, by key and by name', async () => {
    await onPod({ [podKey]: replicaSetPod([]) }, [80, 24], async (screen) => {
      const line = 'kubectl -n default get pods web-1 -o json';
      assert.ok(screen.frame.includes(line));
      await screen.press('f', 'K');
      assert.deepEqual(screen.terminal.clipboard, [line.replace('json', 'yaml')]);
      await screen.type(':kubectl');
      await screen.press('return');
      assert.equal(screen.terminal.clipboard.length, 2);
    });
  });
});
