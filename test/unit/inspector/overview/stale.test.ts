import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, withScreen } from '../../../support/inspector/harness.js';

function withOverview(use: (screen: Screen, client: FakeClient) => Promise<void>): Promise<void> {
  const client = new FakeClient({ ...demoCluster, keys: { a: 'on', b: 'on' } }).up();
  const environment = { ETCDSCOPE_FIRST_PANE: '' };
  return withScreen({ client, environment, columns: 120, rows: 40 }, async (screen) => {
    await screen.advance(1_000);
    await use(screen, client);
  });
}

const listStale = ({ frame }: Screen) =>
  Array.from(frame.matchAll(/(\w+) ─ stale \d+s/gu), ([, name]) => name);

async function listStaleIn(screen: Screen, pane: 'keys' | 'members' | 'triage' | 'overview') {
  screen.inspector.runtime.dispatch({ to: 'ui', event: { type: 'focus', pane } });
  await screen.advance(100);
  return listStale(screen);
}

test('the figures of a probe that hangs get their age without a key press, and lose their healthy signs', (t) =>
  withOverview(async (screen, client) => {
    t.mock.method(client.maintenance, 'status', () => new Promise(() => {}));
    await screen.advance(12_000);
    assert.match(screen.lines[0] ?? '', /stale 12s: ○ /u);
    assert.deepEqual(listStale(screen), ['Overview', 'hour', 'Members', 'Space', 'Load', 'Busiest']);
    assert.doesNotMatch(screen.frame.replace(/Changes.*/u, ''), /●/u);
    assert.deepEqual(await listStaleIn(screen, 'members'), ['Members']);
    assert.deepEqual(await listStaleIn(screen, 'triage'), ['Triage']);
  }));

test('the figures of a cut watch have their age, and the keys are counted again after a hole', () =>
  withOverview(async (screen, client) => {
    const { revision } = client.store;
    const error = new EtcdError('unreachable', 'The stream broke.', 'reset');
    client.tell({ kind: 'interrupted', error, nextRevision: revision + 1 });
    assert.deepEqual(await listStaleIn(screen, 'keys'), ['Keys', 'Value']);
    assert.deepEqual(await listStaleIn(screen, 'overview'), ['Changes', 'Keys', 'Busiest']);
    client.store.write('b', undefined);
    client.tell({ kind: 'created', revision, endpoint: '' });
    client.tell({ kind: 'hole', fromRevision: revision + 1, toRevision: revision + 1 });
    await screen.advance(200);
    assert.deepEqual(listStale(screen), ['Keys']);
    await screen.advance(2_000);
    assert.match(screen.frame, /Keys ─ 1 in all/u);
  }));
