import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { assertGolden, type Screen, withScreen } from '../../../support/inspector/harness.js';
import { createHeavyCluster } from './heavy-cluster.js';

const sizes = [
  [80, 24],
  [120, 40],
] as const;

/** Kinds with their number of objects, and the size of each in bytes. */
const kinds: readonly (readonly [kind: string, objects: number, bytes: number])[] = [
  ['configmaps', 60, 20_000],
  ['events', 3_000, 900],
  ['minions', 4, 6_000],
  ['pods', 800, 7_000],
  ['secrets', 120, 1_500],
  ['services/endpoints', 40, 500],
  ['services/specs', 40, 700],
];

const namespaces = ['default', 'kube-system', 'shop', 'shop-staging', 'überwachung-監視'];

function registry(): Record<string, Buffer> {
  const keys: Record<string, Buffer> = {};
  for (const [kind, objects, bytes] of kinds) {
    for (let index = 0; index < objects; index += 1) {
      const namespace = Buffer.from(namespaces[(index * index) % namespaces.length] ?? '').toString('latin1');
      const place = kind === 'minions' ? '' : `${namespace}/`;
      const name = `${index % 3 === 0 ? 'cart' : 'web'}-${String((index * 7_919) % 10_007).padStart(5, '0')}`;
      keys[`/registry/${kind}/${place}${name}`] = Buffer.alloc(bytes + (index % 5) * (bytes / 10), 'v');
    }
  }
  return keys;
}

const cluster = { ...demoCluster, keys: registry() };

const heavy = createHeavyCluster(Object.keys(cluster.keys));

/** Lets the server answer this many more requests for keys. */
function answerOnly(client: FakeClient, most: number): void {
  const { range, txn } = client.kv;
  let left = most;
  const held =
    <Request, Answer>(ask: (request: Request) => Promise<Answer>) =>
    (request: Request): Promise<Answer> => {
      left -= 1;
      return left < 0 ? new Promise(() => {}) : ask(request);
    };
  Object.assign(client.kv, { range: held(range), txn: held(txn) });
}

async function atEachSize(
  use: (screen: Screen, client: FakeClient, size: string) => Promise<void>,
  shown = cluster,
): Promise<void> {
  for (const [columns, rows] of sizes) {
    const client = new FakeClient(shown).up();
    await withScreen({ client, columns, rows }, (screen) => use(screen, client, `${columns}x${rows}`));
  }
}

async function command(screen: Screen, line: string): Promise<void> {
  await screen.press(':');
  await screen.type(line);
  await screen.press('return');
}

/** Runs the timers that report progress. Answers need no time. */
const waits = (screen: Screen): Promise<void> => screen.advance(1_000);

describe('a search on the server', () => {
  test('shows its cost, its progress and its matches', async () => {
    await atEachSize(async (screen, client, size) => {
      await command(screen, 'search cart-09');
      await waits(screen);
      assertGolden(screen, `search-cost-${size}`);
      answerOnly(client, 1);
      await screen.press('return');
      await waits(screen);
      assertGolden(screen, `search-running-${size}`);
      await screen.press('escape');
      await waits(screen);
      assertGolden(screen, `search-stopped-${size}`);
    }, heavy);
    await atEachSize(async (screen, _, size) => {
      await command(screen, 'search cart-09');
      await waits(screen);
      await screen.press('return');
      await waits(screen);
      assertGolden(screen, `search-results-${size}`);
    }, heavy);
  });

  test('shows the cost of reading values', async () => {
    await atEachSize(async (screen, _, size) => {
      await command(screen, 'search-value password');
      await waits(screen);
      assertGolden(screen, `search-value-cost-${size}`);
    }, heavy);
  });
});

describe('a search for damaged values', () => {
  test('shows each key with its damage and the way to repair it', async () => {
    const object = (name: string): Buffer =>
      Buffer.from(`{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"${name}"}}`);
    const keys = {
      '/registry/configmaps/shop/app': object('app'),
      '/registry/configmaps/shop/cut': object('cut').subarray(0, 40),
      '/registry/configmaps/shop/note': Buffer.from('a note'),
    };
    for (const [columns, rows] of sizes) {
      const client = new FakeClient({ ...demoCluster, keys }).up();
      await withScreen({ client, columns, rows }, async (screen) => {
        await command(screen, 'damaged');
        await waits(screen);
        assertGolden(screen, `damaged-${columns}x${rows}`);
      });
    }
  });
});

describe('the table of keys and bytes', () => {
  test('is shown by kind, then inside one kind, and by namespace', async () => {
    await atEachSize(async (screen, _, size) => {
      await command(screen, 'du kind');
      await waits(screen);
      assertGolden(screen, `du-kinds-${size}`);
      await screen.press('right');
      await waits(screen);
      assertGolden(screen, `du-inside-${size}`);
      await screen.press('escape', 'escape');
      await command(screen, 'du-namespaces');
      await waits(screen);
      assertGolden(screen, `du-namespaces-${size}`);
      await screen.press('escape');
      await command(screen, 'du');
      await waits(screen);
      assertGolden(screen, `du-prefixes-${size}`);
    });
  });

  test('drills down to a key with enter', async () => {
    const client = new FakeClient({
      ...demoCluster,
      keys: { '/app/small': Buffer.alloc(9), '/app/large': Buffer.alloc(9_000) },
    }).up();
    // The fake has no history, so all earlier revisions count as compacted.
    const { range } = client.kv;
    client.kv.range = (request, options) =>
      request.revision && request.revision < client.store.revision
        ? Promise.reject(new EtcdError('compacted', 'Compacted.', ''))
        : range(request, options);
    await withScreen({ client, columns: 80, rows: 24 }, async (screen) => {
      await command(screen, 'du');
      await waits(screen);
      await screen.press('return');
      await waits(screen);
      assert.match(screen.frame, /Largest keys.*❯ large +9\.0 kB.*small/su);
      await screen.press('return');
      await waits(screen);
      assert.doesNotMatch(screen.frame, /Largest keys/u);
      assert.match(screen.frame, /❯ +large/u);
    });
  });

  test('is measured again with r after a failure', async () => {
    const client = new FakeClient(cluster).up();
    await withScreen({ client, columns: 80, rows: 24 }, async (screen) => {
      const { range, txn } = client.kv;
      const failing = () =>
        Promise.reject(new EtcdError('unreachable', 'Nobody responds.', '', 'https://a:2379'));
      Object.assign(client.kv, { range: failing, txn: failing });
      await command(screen, 'kinds');
      await waits(screen);
      assert.match(screen.frame, /✖ Nobody responds\..*r try again/su);
      Object.assign(client.kv, { range, txn });
      await screen.press('r');
      await waits(screen);
      assert.match(screen.frame, /❯ \w+.*4,064 keys, about/su);
      assert.doesNotMatch(screen.frame, /try again/u);
    });
  });

  test('shows the keys first, and the progress of the bytes', async () => {
    await atEachSize(async (screen, client, size) => {
      // The palette reads the cluster's kinds for its suggestions, so requests are counted after that.
      await screen.press(':');
      await screen.type('kinds');
      answerOnly(client, 12);
      await screen.press('return');
      await waits(screen);
      assertGolden(screen, `du-progress-${size}`);
    });
  });
});
