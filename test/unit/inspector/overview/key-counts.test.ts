import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { FollowedUsage } from '../../../../source/inspector/overview/effects/followed-usage.js';
import type { Scope } from '../../../../source/inspector/overview/effects/key-counts.js';
import { KeyCounts } from '../../../../source/inspector/overview/effects/key-counts.js';
import type { Usage } from '../../../../source/inspector/overview/state.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';

const createClient = (...keys: readonly string[]) =>
  new FakeClient({ ...demoCluster, keys: Object.fromEntries(keys.map((key) => [key, 'x'])) }).up();

function follow(client: FakeClient, scope: Partial<Scope> = {}) {
  const { signal } = new AbortController();
  let nowMs = 0;
  const services = {
    client,
    signal,
    environment: {},
    nowMs: () => (nowMs += 1_000),
    after: (_: number, run: () => void) => {
      const timer = setImmediate(run);
      return () => clearImmediate(timer);
    },
  };
  const reports: Usage[] = [];
  const losses: boolean[] = [];
  const started = new FollowedUsage(
    services,
    { root: '/registry/', spans: undefined, ...scope },
    {
      signal,
      report: (usage) => reports.push(usage),
      onLost: (wasExact) => losses.push(wasExact),
    },
  ).start();
  return async () => {
    await started;
    await nextTurn();
    const usage = reports.at(-1);
    assert.equal(usage?.kind, 'measured', JSON.stringify(usage));
    const counts = Object.fromEntries(usage.fillers.map(({ name, keys }) => [name, keys]));
    return { counts, isStale: usage.staleSinceMs !== undefined, losses: losses.length };
  };
}

test('groups come and go with their keys, as a new measurement finds them', async () => {
  const client = createClient('/old/a', '/app/a', '/registry/pods/a/b');
  const read = follow(client);
  await read();
  client.write('/old/a', undefined, 0);
  const objects = ['minions/a', 'acme.io/cats/a', 'services/specs/a/b', 'health', 'acme.io/x'];
  for (const key of [
    '/app/a',
    '/app/b/c',
    'flag',
    '//new/a',
    ...objects.map((each) => `/registry/${each}`),
  ]) {
    client.write(key, 'y', 0);
  }
  const counts = {
    '/app/': 2,
    '': 1,
    '//new/': 1,
    pods: 1,
    nodes: 1,
    'cats.acme.io': 1,
    services: 1,
    '/registry/': 2,
  };
  assert.deepEqual(await read(), { counts, isStale: false, losses: 0 });
  assert.deepEqual((await follow(client)()).counts, counts);
});

test('a change that the measurement has seen does not count again, whenever it arrives', async () => {
  const client = createClient('/app/a');
  const [early, late] = [client.store.write('/app/b', 'x'), client.store.write('/app/c', 'x')];
  const { revision } = client.store;
  const read = follow(client);
  client.tell({ kind: 'events', revision: revision - 1, events: [early], receivedMs: 0 });
  await read();
  client.tell({ kind: 'events', revision, events: [late], receivedMs: 0 });
  assert.deepEqual((await read()).counts, { '/app/': 3 });
});

test('a later change counts if it arrives during the measurement', async () => {
  const [client, ahead] = [createClient('/app/a'), createClient('/app/a')];
  const read = follow(client);
  const events = [ahead.store.write('/app/b', 'x')];
  client.tell({ kind: 'events', revision: ahead.store.revision, events, receivedMs: 0 });
  assert.deepEqual((await read()).counts, { '/app/': 2 });
});

test('a watch that begins after the measurement asks for a new measurement', async () => {
  const client = createClient('/app/a');
  const read = follow(client);
  client.tell({ kind: 'created', revision: client.store.revision + 1, endpoint: '' });
  assert.deepEqual(await read(), { counts: { '/app/': 1 }, isStale: true, losses: 1 });
});

test('a limited user gets the counts of the readable ranges', async () => {
  const client = createClient('/app/a', '/app/b/1', '/m/1', '/secret/a');
  const read = follow(client, {
    spans: [
      { from: '/app/', to: '/app0' },
      { from: '/m', to: '/p' },
    ],
  });
  assert.deepEqual((await read()).counts, { '/app/': 1, '/app/b/': 1, '': 1 });
  for (const key of ['/app/c', '/app/b/2', '/n/1']) {
    client.write(key, 'x', 0);
  }
  assert.deepEqual((await read()).counts, { '/app/': 2, '/app/b/': 2, '': 2 });
});

test('the error of a sampled size leaves with the deleted keys', () => {
  const fillers = [{ name: '/a/', path: '/a/', keys: 100, bytes: 1_200, isEstimate: true }];
  const counts = new KeyCounts(
    { fillers, hasBytes: true, revision: 5 },
    { root: undefined, spans: undefined },
  );
  for (let at = 0; at < 99; at += 1) {
    counts.apply({
      key: `/a/${at}`,
      revision: 6,
      bytes: undefined,
      isCreated: false,
      previous: { bytes: 10, revision: 2 },
    });
  }
  assert.deepEqual(counts.list(), [{ ...fillers[0], keys: 1, bytes: 12 }]);
});
