import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, withScreen } from '../../../support/inspector/harness.js';
import { createHeavyCluster } from './heavy-cluster.js';

const filler = Object.fromEntries(Array.from({ length: 500 }, (_, at) => [`field${at}`, at]));
const metadata = { name: 'web', namespace: 'shop' };
const keys = {
  '/config/old/a': 'first',
  '/config/old-keep/a': 'second',
  '/routes/1': JSON.stringify({ ...filler, password: 'Otter4711x', upstream: 'cart.shop:80', id: 1 }),
  '/routes/2': 'dsn=postgres://app:Otter4711x@db',
  '/routes/a-name-that-is-long-enough-to-be-cut-in-its/needle/middle-on-a-narrow-screen-and-more': 'x',
  '/services/orders/endpoints/primary': 'up',
  '/registry/configmaps/shop/web': JSON.stringify({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata,
    data: { token: 'Otter4711x', url: 'cart.shop' },
  }),
  '/registry/secrets/shop/web': JSON.stringify({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata,
    stringData: { a: 'cart.shop-Otter4711x' },
  }),
};

function open(
  use: (screen: Screen, client: FakeClient) => Promise<void>,
  cluster = { ...demoCluster, keys },
) {
  const client = new FakeClient(cluster).up();
  return withScreen({ client, columns: 80, rows: 24, writable: true }, (screen) => use(screen, client));
}

async function see(screen: Screen, pattern: RegExp, absent = /Otter4711x/u): Promise<void> {
  for (let turn = 0; turn < 12; turn += 1) {
    await screen.advance(250);
  }
  assert.match(screen.frame, pattern);
  assert.doesNotMatch(screen.frame, absent);
}

describe('a search of names', () => {
  test('lists only the keys that contain the text, with their values', () =>
    open(async (screen) => {
      await screen.type('/CONFIG/old/');
      await see(screen, /\/config\/old\/a +first.*1 match · searched all 8 keys/su, /old-keep|similar/u);
    }));

  test('watches the directory of the selected match, and not of the cursor in the tree', async () => {
    for (const text of ['/routes/', 'routes/2']) {
      await open(async (screen) => {
        await screen.type(`/${text}\r`);
        await see(screen, /❯\/routes\//u);
        await screen.press('w');
        await see(screen, /╭ Watch ─ \/routes\/ /u);
      });
    }
  });

  test('finds a key that a change from here has brought back', () =>
    open(async (screen, client) => {
      await screen.type('/flags/zzz\r');
      await see(screen, /0 matches/u);
      client.write('/flags/zzz', 'on', screen.clock.nowMs());
      const result = { outcome: 'done', steps: [], message: '', auditPath: '' } as const;
      screen.inspector.runtime.dispatch({ to: 'keys', event: { type: 'write-ended', result } });
      await see(screen, /❯\/flags\/zzz .*1 match/su);
    }));

  test('counts directories apart from the keys', () =>
    open(async (screen) => {
      await screen.type('//config/');
      await see(screen, /2 keys and 1 directory · searched all 8 keys/u);
    }));

  test('does not cut the text out of a long name', () =>
    open(async (screen) => {
      await screen.type('/needle');
      await see(screen, /❯.*\/needle\//u);
    }));

  for (const [place, widen] of [
    ['in memory', []],
    ['on the server', ['A']],
  ] as const) {
    test(`${place} offers similar names as such, and neither marks nor deletes them`, () =>
      open(async (screen) => {
        await screen.type('/redis\r');
        await screen.press(...widen);
        await see(
          screen,
          /No key contains "redis".*only similar.*endpoints\/primary.*V to search values.*0 matches/su,
        );
        await screen.press('space');
        await see(screen, /only similar to your text/u, /marked/u);
        await screen.press('up', 'delete');
        await see(screen, /only similar to your text/u, /Delete/u);
      }));
  }

  test('that is incomplete does not claim that no key has the text', () => {
    const names = ['/red/is', ...Array.from({ length: 1_000 }, (_, at) => `/teams/app${at}`)];
    const client = new FakeClient(createHeavyCluster(names, 500_000)).up();
    return withScreen({ client, columns: 80, rows: 24 }, async (screen) => {
      await screen.type('l/redis');
      await see(screen, /No match so far/u, /No key|similar/u);
    });
  });

  test('opens the value of a match with v, and goes to the tree with return', () =>
    open(async (screen) => {
      await screen.type('/old-keep\r');
      await see(screen, /1 match/u);
      await screen.press('v');
      await see(screen, /Value ─ \/config\/old-keep\/a.*second/su);
      await screen.press('escape');
      await see(screen, /❯\/config\/old-keep\/a/u);
      await screen.press('return');
      await see(screen, /▾ old-keep\/.*❯ +a +second/su);
    }));

  test('follows the value of a match, also if it changed off the screen', () =>
    open(async (screen, client) => {
      await screen.type('/old-keep');
      await see(screen, /second/u);
      client.write('/config/old-keep/a', 'third', screen.clock.nowMs());
      await see(screen, /third +second→third/u);
      await screen.type('zz');
      await see(screen, /0 matches/u);
      client.write('/config/old-keep/a', 'fourth', screen.clock.nowMs());
      await screen.press('backspace', 'backspace');
      await see(screen, /old-keep\/a +fourth/u);
    }));
});

describe('a search of values', () => {
  test('shows the text that matched, with the credentials around it masked, until ctrl+x hides it', () =>
    open(async (screen) => {
      await screen.type('Vcart.shop\r');
      await see(
        screen,
        /configmaps\S+ .*"url":"cart\.shop".*\n.*secret, masked.*\n.*\/routes\/1 .*"cart\.shop:80"/u,
      );
      await screen.press('ctrl+x');
      await see(screen, /\/routes\/1 +\(hidden\)/u, /:80|url/u);
    }));

  test('shows JSON that matched in another layout', () =>
    open(async (screen) => {
      await screen.type('V"field499":499\r');
      await see(screen, /\/routes\/1 .*"field499": 499/u);
    }));

  test('does not complete a part of a credential', () =>
    open(async (screen) => {
      await screen.type('VOtter\r');
      await see(screen, /\/routes\/2 .*match is masked.*4 matches/su, /4711/u);
    }));
});
