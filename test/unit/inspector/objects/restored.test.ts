import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { FakeStore } from '../../../support/inspector/fake-cluster.js';
import { type Screen, withScreen } from '../../../support/inspector/harness.js';
import { objectsCluster, pod } from './objects-cluster.js';

function crash(client: FakeClient, screen: Screen, name: string): void {
  const value = pod('shop', name, { waiting: 'CrashLoopBackOff', restarts: 1 });
  client.write(`/registry/pods/shop/${name}`, value, screen.clock.nowMs());
}

/** Replaces the store without any event, at the revision with which the test began. */
async function restore(client: FakeClient, screen: Screen, keys = objectsCluster.keys): Promise<void> {
  const seenRevision = client.store.revision;
  Object.assign(client, { store: new FakeStore({ ...objectsCluster, keys }) });
  client.reset({ kind: 'broken', seenRevision, revision: client.store.revision });
  await screen.advance(1_000);
}

test('a table and a description drop a lost history, and follow revisions that repeat', async () => {
  const client = new FakeClient(objectsCluster).up();
  await withScreen({ client }, async (screen) => {
    crash(client, screen, 'a-lost');
    await screen.type(':po shop');
    await screen.press('return');
    await screen.press('down');
    await screen.press('d');
    await restore(client, screen);
    assert.match(screen.frame, /does not exist any more\. This description is outdated/u);
    crash(client, screen, 'a-new');
    await screen.advance(1_000);
    const { rows = [], following } = screen.inspector.runtime.getState().objects.open ?? {};
    const keys = rows.map(({ key }) => key).filter((key) => key.includes('/a-'));
    assert.deepEqual([keys, following], [['/registry/pods/shop/a-new'], 'live']);
  });
});

test('the pod tail reports a restore, and the verdict goes and comes with Kubernetes', async () => {
  const client = new FakeClient(objectsCluster).up();
  await withScreen({ client }, async (screen) => {
    const getState = () => screen.inspector.runtime.getState();
    await screen.press('0');
    await screen.press('p');
    crash(client, screen, 'a-lost');
    await restore(client, screen, {});
    assert.match(screen.frame, /▲ [\d:]+ the revision went back from/u);
    assert.deepEqual([getState().tail.picture?.views, getState().triage.kubernetes.kind], [[], 'absent']);
    await restore(client, screen);
    assert.match(screen.frame, /CrashLoopBackOff/u);
    assert.equal(getState().triage.kubernetes.kind, 'judged');
  });
});

test('the pod tail takes back "nothing lost" when a hole follows', async () => {
  const client = new FakeClient(objectsCluster).up();
  await withScreen({ client, columns: 120, rows: 40 }, async (screen) => {
    const { revision } = client.store;
    await screen.press('0');
    await screen.press('p');
    client.down(screen.clock.nowMs());
    client.up().tell({ kind: 'created', revision, endpoint: '' });
    await screen.advance(1_000);
    assert.match(screen.frame, /nothing lost/u);
    client.tell({ kind: 'hole', fromRevision: revision + 1, toRevision: revision + 9 });
    await screen.advance(1_000);
    assert.match(screen.frame, /changes were compacted before they could be read/u);
    assert.doesNotMatch(screen.frame, /nothing lost/u);
  });
});

test('p opens the tail while Kubernetes is still looked for, and the tail starts when a restore brings it', async () => {
  const client = new FakeClient({ ...objectsCluster, keys: {} }).up();
  await withScreen({ client }, async (screen) => {
    await screen.press('0');
    screen.inspector.runtime.dispatch({
      to: 'triage',
      event: { type: 'kubernetes-checked', check: { kind: 'searching' } },
    });
    await screen.press('p');
    await screen.advance(1_000);
    assert.match(screen.frame, /not followed/u);
    await restore(client, screen);
    assert.match(screen.frame, /CrashLoopBackOff/u);
    assert.doesNotMatch(screen.frame, /not followed/u);
  });
});
