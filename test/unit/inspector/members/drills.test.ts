import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
// Loaded here, the code of the drills is there at once, as `settle` expects.
import '../../../../source/inspector/members/effects/own-cluster.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { assertGolden, type Screen, withScreen } from '../../../support/inspector/harness.js';
import { OwnCluster } from './own-cluster.js';

const sizes = [
  { columns: 80, rows: 24 },
  { columns: 120, rows: 40 },
] as const;

/** Opens the inspector on members that it may stop, with the Members pane alone. */
function withOwnCluster(
  size: { readonly columns: number; readonly rows: number },
  use: (screen: Screen, cluster: OwnCluster) => Promise<void>,
): Promise<void> {
  const cluster = new OwnCluster();
  const options = { client: cluster.client, ownMembers: cluster, contextName: 'local', writable: true };
  return withScreen({ ...options, ...size }, async (screen) => {
    await screen.press('4');
    await screen.advance(2_000);
    await use(screen, cluster);
  });
}

for (const size of sizes) {
  const name = `${size.columns}x${size.rows}`;

  test(`own members at ${name}: one is killed, one paused, and the network cut`, async () => {
    await withOwnCluster(size, async (screen, cluster) => {
      await screen.press('x');
      await screen.press('down', 'return');
      assertGolden(screen, `own-network-${name}`);
      await screen.press('escape', 'K', 'return', 'down', 'down', 'space', 'y');
      await screen.advance(3_000);
      assertGolden(screen, `own-members-${name}`);
      assert.deepEqual(cluster.orders, [
        { type: 'cut', one: 'm1', other: 'm3' },
        { type: 'kill', name: 'm1' },
        { type: 'pause', name: 'm3' },
      ]);
      await screen.press('space', 'up', 'up', 's');
      await screen.advance(3_000);
      assert.deepEqual(cluster.orders.slice(3), [
        { type: 'resume', name: 'm3' },
        { type: 'start', name: 'm1' },
      ]);
      assert.match(screen.frame, /3 of 3 members responding/u);
    });
  });

  test(`own members at ${name}: no key takes a member out of service without a dialog`, async () => {
    await withOwnCluster(size, async (screen, cluster) => {
      for (const [key, question] of [
        ['s', /Stop m1\?/u],
        ['K', /Kill m1\?/u],
        ['space', /Pause m1\?/u],
        ['S', /Restart m1\?/u],
        ['x', /Network of m1/u],
      ] as const) {
        await screen.press(key);
        assert.match(screen.frame, question);
        assert.doesNotMatch(screen.frame, /no quorum/u);
        await screen.press('escape');
      }
      await screen.press('s', 's', 'n');
      assert.deepEqual(cluster.orders, []);
      await screen.press('s', 'return', 'down');
      await screen.advance(3_000);
      await screen.press('K');
      assert.match(screen.frame, /Without m2 the cluster has no quorum/u);
      assert.deepEqual(cluster.orders, [{ type: 'stop', name: 'm1' }]);
    });
  });

  test(`a drill at ${name}: choose it, kill the leader, see the election, bring it back`, async () => {
    await withOwnCluster(size, async (screen, cluster) => {
      await screen.press('D');
      assertGolden(screen, `drills-${name}`);
      await screen.press('return');
      assertGolden(screen, `drill-ready-${name}`);
      assert.deepEqual(cluster.orders, [], 'nothing is done before the operator has read the step');
      await screen.press('return');
      await screen.advance(3_000);
      assertGolden(screen, `drill-watching-${name}`);
      assert.deepEqual(cluster.orders, [{ type: 'kill', name: 'm2' }]);
      await screen.press('return', 'return');
      await screen.advance(3_000);
      assert.match(screen.frame, /✔ m2 responds again/u);
      await screen.press('return');
      assert.match(screen.frame, /The drill is over/u);
      assert.deepEqual(cluster.orders.slice(1), [{ type: 'start', name: 'm2' }, { type: 'bring-back' }]);
    });
  });
}

test('a drill that is left half-way brings every member back', async () => {
  await withOwnCluster(sizes[0], async (screen, cluster) => {
    await screen.press(':');
    await screen.type('drill-lose-quorum');
    await screen.press('return', 'return');
    await screen.advance(3_000);
    assert.equal(cluster.list().filter(({ state }) => state === 'killed').length, 2);
    await screen.press('D');
    assert.deepEqual(cluster.orders.at(-1), { type: 'bring-back' });
    assert.doesNotMatch(screen.frame, /Drill:/u);
  });
});

test('an election at the end of a drill does not hide that the drill is over, and a later one is announced', async () => {
  await withOwnCluster(sizes[0], async (screen, cluster) => {
    await screen.press('D', 'return');
    const carryOut = cluster.carryOut.bind(cluster);
    cluster.carryOut = async (order) => {
      await carryOut({ type: 'kill', name: 'm2' });
      await carryOut(order);
    };
    await screen.press('D');
    await screen.advance(1_000);
    assert.match(screen.frame, /leader m1.*The drill is over/su);
    await carryOut({ type: 'kill', name: 'm1' });
    await screen.advance(3_000);
    assert.match(screen.frame, /m2 was elected leader/u);
  });
});

test('a step that failed is offered again', async () => {
  await withOwnCluster(sizes[0], async (screen, cluster) => {
    cluster.carryOut = () => Promise.reject(new ExpectedError('m2 did not start.'));
    await screen.press(':');
    await screen.type('drill-fill-disk');
    await screen.press('return', 'return');
    await screen.advance(1_000);
    assert.match(screen.frame, /⏎ fill the database.*m2 did not start/su);
  });
});

test('the keys of a drill that cuts off a member are written through another one', async () => {
  await withOwnCluster(sizes[0], async (screen, cluster) => {
    await screen.press(':');
    await screen.type('drill-cut-off');
    await screen.press('return', 'return');
    await screen.advance(3_000);
    assert.deepEqual(cluster.orders, [
      { type: 'cut', one: 'm1', other: 'm2' },
      { type: 'cut', one: 'm1', other: 'm3' },
      { type: 'write', through: 'm2' },
    ]);
  });
});

test('a drill that is under way when the session ends brings every member back', async () => {
  let cluster: OwnCluster | undefined;
  await withOwnCluster(sizes[0], async (screen, own) => {
    cluster = own;
    await screen.press('D', 'return', 'return');
  });
  assert.deepEqual(cluster?.orders.at(-1), { type: 'bring-back' });
});

test('on a cluster that somebody else has started there is nothing to stop members with', async () => {
  const client = new FakeClient(demoCluster).up();
  await withScreen({ client, columns: 120, rows: 40, writable: true }, async (screen) => {
    await screen.press('4');
    await screen.advance(2_000);
    const before = screen.inspector.runtime.getState().members;
    for (const key of ['D', 's', 'S', 'K', 'space', 'x']) {
      await screen.press(key);
      assert.equal(screen.inspector.runtime.getState().members, before);
      assert.ok(screen.frame.includes(`${key} does nothing in Members.`), key);
    }
    await screen.press(':');
    await screen.type('drill');
    assert.doesNotMatch(screen.frame, /drill-|members\./u);
    await screen.type('-lose-leader');
    await screen.press('return');
    assert.match(screen.frame, /Outage drills need their own cluster: run etcdscope local/u);
    await screen.press('escape', '?', '/', 'local clusters only');
    assert.match(screen.frame, /nothing matches/u);
  });
});
