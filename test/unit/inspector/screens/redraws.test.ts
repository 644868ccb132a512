import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keysPane } from '../../../../source/inspector/keys/view/pane.js';
import { membersPane } from '../../../../source/inspector/members/view/pane.js';
import { valuePane } from '../../../../source/inspector/value/view/pane.js';
import { eventually } from '../../../support/eventually.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, startMs, withScreen } from '../../../support/inspector/harness.js';
import { troubledCluster } from '../../../support/inspector/troubled-cluster.js';
import { readyStatus, replica, stuckRollout } from '../../../support/kubernetes/workloads.js';

test('a change in one pane does not recompute the others', async (context) => {
  await withScreen({ client: new FakeClient(demoCluster).up(), columns: 120, rows: 40 }, async (screen) => {
    await screen.advance(2_000);
    await screen.press('4');
    const views = [
      context.mock.method(membersPane, 'view'),
      context.mock.method(keysPane, 'view'),
      context.mock.method(valuePane, 'view'),
    ];
    await screen.press('down');
    assert.deepEqual(
      views.map(({ mock }) => mock.callCount()),
      [1, 0, 0],
    );
  });
});

/** Returns how far the clock on the screen is behind, in seconds. */
function readClockLag(screen: Screen): number {
  const shown = Number(/:(\d\d)$/u.exec(screen.lines[0] ?? '')?.[1]);
  return (new Date(screen.clock.nowMs()).getSeconds() - shown + 60) % 60;
}

/** Returns the lag after each of the next seconds. */
async function measureClockLag(screen: Screen, seconds: number): Promise<readonly number[]> {
  const lags: number[] = [];
  for (let second = 0; second < seconds; second += 1) {
    await screen.advance(1_000);
    lags.push(readClockLag(screen));
  }
  return lags;
}

test('an idle screen of a healthy cluster is drawn every twelve seconds', async () => {
  await withScreen({ client: new FakeClient(demoCluster).up() }, async (screen) => {
    await screen.advance(30_000);
    const lags = await measureClockLag(screen, 24);
    assert.ok(Math.max(...lags) <= 11, `${lags}`);
    assert.equal(lags.filter((lag) => lag === 0).length, 2, `${lags}`);
  });
});

test('an idle screen with a problem is drawn every few seconds, and every second again after a key', async () => {
  await withScreen({ client: new FakeClient(troubledCluster(startMs)).up() }, async (screen) => {
    await screen.advance(30_000);
    const lags = await measureClockLag(screen, 20);
    assert.ok(Math.max(...lags) <= 5, `${lags}`);
    assert.ok(lags.filter((lag) => lag === 0).length <= 5, `${lags}`);
    await screen.press('down');
    assert.deepEqual(await measureClockLag(screen, 6), [0, 0, 0, 0, 0, 0]);
  });
});

test('leases draw no idle screen, and another change does within a tick', async () => {
  const client = new FakeClient(demoCluster).up();
  await withScreen({ client, columns: 120, rows: 40 }, async (screen) => {
    const renewLease = () => client.write('/registry/leases/kube-system/a', 'holder', screen.clock.nowMs());
    renewLease();
    await screen.press('0');
    await screen.advance(30_000);
    const lags: number[] = [];
    for (let second = 0; second < 10; second += 1) {
      await screen.advance(1_000);
      renewLease();
      await screen.advance(0);
      lags.push(readClockLag(screen));
    }
    assert.ok(lags.filter((lag) => lag === 0).length <= 3, `${lags}`);
    client.write('/a-new-key', 'value', screen.clock.nowMs());
    await screen.settle();
    await screen.advance(100);
    assert.match(screen.lines.join('\n'), /a-new-key/u);
  });
});

test('leases draw no idle pod tail whose list of changes is full, and a new pod does', async () => {
  const keys = Object.fromEntries(stuckRollout(startMs).map(({ key, value }) => [key, value]));
  const client = new FakeClient({ ...demoCluster, keys }).up();
  await withScreen({ client, columns: 120, rows: 40 }, async (screen) => {
    const renewLease = () => client.write('/registry/leases/kube-system/a', 'holder', screen.clock.nowMs());
    const writePod = (name: string) => {
      const { key, value } = replica(`web-7d9f-${name}`, startMs, readyStatus(startMs));
      client.write(key, value, screen.clock.nowMs());
    };
    const see = (pattern: RegExp) =>
      eventually(`the screen shows ${pattern}`, async () => {
        await screen.advance(100);
        return pattern.test(screen.frame);
      });
    await screen.press('p');
    await see(/shop\/web.*Changes ─/su);
    renewLease();
    for (let pod = 0; pod < 100; pod += 1) {
      writePod(`n${pod}`);
    }
    await see(/\+ shop\/web-7d9f-n99/u);
    await screen.advance(30_000);
    const clocks = new Set<string | undefined>();
    for (let second = 0; second < 12; second += 1) {
      renewLease();
      await screen.settle();
      await screen.advance(1_000);
      clocks.add(screen.lines[0]);
    }
    assert.ok(clocks.size <= 5, [...clocks].join('\n'));
    writePod('last');
    await see(/\+ shop\/web-7d9f-last/u);
  });
});

test('a key press on an idle Overview first applies the renewals that it has deferred', async () => {
  const key = '/registry/leases/kube-system/a';
  const client = new FakeClient({ ...demoCluster, keys: { [key]: 'first' } }).up();
  await withScreen({ client, columns: 120, rows: 40 }, async (screen) => {
    await screen.press('0');
    await screen.advance(30_000);
    client.write(key, 'second', screen.clock.nowMs());
    await screen.settle();
    await screen.press('1');
    assert.match(screen.frame, /│.* •/u);
  });
});

test('renewals below a closed directory draw no idle tree, and an update elsewhere does within a tick', async () => {
  const keys = {
    '/registry/configmaps/shop/a': '0',
    '/registry/leases/node/a': '0',
    '/registry/pods/shop/web': '0',
  };
  const client = new FakeClient({ ...demoCluster, keys }).up();
  await withScreen({ client }, async (screen) => {
    await screen.advance(30_000);
    const lags: number[] = [];
    for (let second = 0; second < 10; second += 1) {
      await screen.advance(900);
      client.write('/registry/leases/node/a', `${second}`, screen.clock.nowMs());
      await screen.settle();
      await screen.advance(100);
      lags.push(readClockLag(screen));
    }
    assert.match(screen.frame, /leases\/ +1 •.*\n.*pods\/ +1 [^•]/u);
    assert.ok(lags.filter((lag) => lag === 0).length <= 3, `${lags}`);
    client.write('/registry/pods/shop/web', '1', screen.clock.nowMs());
    await screen.settle();
    await screen.advance(100);
    assert.match(screen.frame, /pods\/ +1 •/u);
  });
});

test('an idle tree shows the renewal of a visible lease within a tick', async () => {
  const key = '/registry/leases/node/a';
  const client = new FakeClient({ ...demoCluster, keys: { [key]: 'first' } }).up();
  await withScreen({ client }, async (screen) => {
    await screen.advance(30_000);
    assert.match(screen.frame, / a [^•]*first/u);
    client.write(key, 'second', screen.clock.nowMs());
    await screen.settle();
    await screen.advance(100);
    assert.match(screen.frame, / a .*•/u);
  });
});

test('an idle screen shows a new verdict with the probe that finds it', async () => {
  const client = new FakeClient(demoCluster).up();
  await withScreen({ client, columns: 120, rows: 40 }, async (screen) => {
    await screen.advance(30_000);
    const probe = client.store.status.bind(client.store);
    let isAsked = false;
    client.store.status = (endpoint) => {
      isAsked = true;
      return { ...probe(endpoint), leader: 0n };
    };
    const before = screen.lines[0] ?? '';
    assert.match(before, /leader \S/u);
    while (!isAsked) {
      client.write('/registry/leases/kube-system/a', 'holder', screen.clock.nowMs());
      await screen.advance(100);
    }
    assert.match(screen.lines[0] ?? '', /no leader/iu);
  });
});

test('an outage is counted every second, also on an idle screen', async () => {
  const client = new FakeClient(demoCluster).up();
  await withScreen({ client }, async (screen) => {
    client.down(screen.clock.nowMs());
    await screen.advance(30_000);
    assert.deepEqual(await measureClockLag(screen, 6), [0, 0, 0, 0, 0, 0]);
  });
});
