import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { test } from 'node:test';
import type { RangeResponse } from '../../../../proto/generated/etcdserverpb.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import type { FakeValue } from '../../../support/inspector/fake-cluster.js';
import { type Screen, withScreen } from '../../../support/inspector/harness.js';

/** Records the keys whose values are read alone. Keys that end with `leader` have a lease with 40 s of 60 s left. */
function createClient(keys: Record<string, FakeValue>) {
  const client = new FakeClient({ ...demoCluster, keys: { ...keys, '/other/a': '1' } }).up();
  const reads: string[] = [];
  const range = client.store.range.bind(client.store);
  client.store.range = (request): RangeResponse => {
    if (!request.keysOnly && !request.countOnly && !request.rangeEnd?.length) {
      reads.push(String(request.key && Buffer.from(request.key)));
    }
    const response = range(request);
    const addLease = (key: Uint8Array) => (Buffer.from(key).toString().endsWith('leader') ? 7n : 0n);
    return { ...response, kvs: response.kvs.map((kv) => ({ ...kv, lease: addLease(kv.key) })) };
  };
  return { client, listReads: () => reads.filter((key) => key.startsWith('/config/')) };
}

async function rest(screen: Screen): Promise<void> {
  for (let turn = 0; turn < 6; turn += 1) {
    await screen.advance(250);
  }
}

const settings = {
  '/config/db/a': '1',
  '/config/host': 'db.internal',
  '/config/leader': 'm1',
  '/config/pool': '10',
};

test('a directory shows its values, and follows them without a further read', async () => {
  const { client, listReads } = createClient(settings);
  await withScreen({ client, columns: 120, rows: 40 }, async (screen) => {
    await rest(screen);
    assert.match(screen.frame, /db\/ +1 key.*host +db\.internal.*leader +m1 +expires in 3\ds.*pool +10 /su);
    const reads = listReads();
    client.write('/config/pool', '20', screen.clock.nowMs());
    await rest(screen);
    assert.match(screen.frame, /pool +20 +10→20, \ds ago/u);
    await screen.advance(61_000);
    await rest(screen);
    await screen.press('up');
    assert.match(screen.frame, /leader +m1 +expires in 3\ds.*pool +20 +│/su);
    assert.deepEqual(listReads(), reads);
  });
});

test('a changed row has the present value first, and then the change in the words of Watch', async () => {
  const pem = String(generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }));
  const changes = {
    'application.yaml': ['port: 1\nlog: on', 'port: 2\nlog: on', /port: 2 log: on +port: 1→2/u],
    flags: ['{"newCheckout":false,"dark":0}', '{"newCheckout":true,"dark":0}', /newCheckout false→true/u],
    host: ['db-old.eu.internal.example', 'db.eu.internal', /host +db\.eu\.internal /u],
    login: ['pwd=QZJ-a7', 'pwd=JZQ-b7', /login +pwd=•••• .*••changed••/u],
    replaced: ['QZJ-plain', pem, /replaced +private key, masked/u],
    same: ['a value that has thirty-four cells', 'a value that has thirty-four cells', /thirty-four cells/u],
  } as const;
  const entries = Object.entries(changes);
  const { client } = createClient(
    Object.fromEntries(entries.map(([name, [old]]) => [`/config/${name}`, old])),
  );
  await withScreen({ client, columns: 80, rows: 24 }, async (screen) => {
    await screen.press('right');
    await rest(screen);
    for (const [name, [, now]] of entries) {
      client.write(`/config/${name}`, now, screen.clock.nowMs());
    }
    await rest(screen);
    for (const [, [, , expected]] of entries) {
      assert.match(screen.frame, expected);
    }
    assert.doesNotMatch(screen.frame, /QZJ|JZQ/u);
    await screen.press('ctrl+x');
    assert.doesNotMatch(screen.frame, /newCheckout|port|internal/u);
  });
});

test('a narrow screen has the values in the tree, and never an old value of a row that comes back', async () => {
  const { client } = createClient(settings);
  await withScreen({ client, columns: 80, rows: 24 }, async (screen) => {
    await screen.press('right');
    await rest(screen);
    assert.match(screen.frame, /host +db\.internal/u);
    await screen.press('left');
    client.write('/config/host', 'db.new', screen.clock.nowMs());
    await rest(screen);
    await screen.press('right');
    assert.doesNotMatch(screen.frame, /db\.internal/u);
    await rest(screen);
    assert.match(screen.frame, /host +db\.new/u);
  });
});

test('a value whose read has failed is read again, although the watch reports nothing', async () => {
  const { client } = createClient(settings);
  const { range } = client.store;
  let isFailing = true;
  client.store.range = (request) => {
    if (isFailing && !request.keysOnly && !request.countOnly) {
      throw new EtcdError('timeout', 'no response', 'timeout');
    }
    return range(request);
  };
  await withScreen({ client, columns: 80, rows: 24 }, async (screen) => {
    await screen.press('right');
    await rest(screen);
    assert.match(screen.frame, /host .*not read/u);
    isFailing = false;
    await screen.advance(3_000);
    await rest(screen);
    assert.match(screen.frame, /host +db\.internal/u);
  });
});

const createKeys = (count: number, value: FakeValue) =>
  Object.fromEntries(Array.from({ length: count }, (_, at) => [`/config/${1_000 + at}`, value]));

test('only the rows at which the cursor rests are read', async () => {
  const { client, listReads } = createClient(createKeys(500, 'small'));
  await withScreen({ client, columns: 80, rows: 24 }, async (screen) => {
    await screen.press('right', 'pagedown', 'pagedown', 'pagedown');
    const selected = listReads().length;
    await rest(screen);
    const shown = [...screen.frame.matchAll(/ (\d{4}) +small/gu)].map(([, name]) => `/config/${name}`);
    assert.ok(shown.length > 15, screen.frame);
    assert.deepEqual([...new Set(listReads().slice(selected))].sort(), shown);
  });
});

test('a directory of large values is read up to a limit, and says so', async () => {
  const { client, listReads } = createClient(createKeys(30, Buffer.alloc(1_000_000, 'x')));
  await withScreen({ client, columns: 120, rows: 40 }, async (screen) => {
    await rest(screen);
    await rest(screen);
    assert.match(screen.frame, /1003 +text +1\.0 MB.*1004 +not read/su);
    assert.equal(listReads().length, 4);
  });
});

test('another history with the same revisions replaces the values', async () => {
  const { client } = createClient(settings);
  await withScreen({ client, columns: 120, rows: 40 }, async (screen) => {
    await rest(screen);
    const twin = createClient({ ...settings, '/config/host': 'db.twin' }).client.store;
    client.store.range = twin.range;
    client.reset({
      kind: 'unknown',
      reason: 'permissions',
      seenRevision: twin.revision,
      revision: twin.revision,
    });
    await rest(screen);
    assert.match(screen.frame, /host +db\.twin/u);
  });
});

test('large values do not hide the small values of another directory, or their changes', async () => {
  const large = Buffer.alloc(1_200_000, 'x');
  const keys = Object.fromEntries([1, 2, 3, 4, 5].map((at) => [`/config/big/${at}`, large]));
  const { client, listReads } = createClient({ ...keys, '/config/log': 'off' });
  await withScreen({ client, columns: 80, rows: 24 }, async (screen) => {
    await screen.press('right', 'down', 'right');
    await rest(screen);
    await rest(screen);
    assert.match(screen.frame, /4 +text +1\.2 MB.*5 +○ not read.*log +off/su);
    const reads = listReads();
    client.write('/config/log', 'warn', screen.clock.nowMs());
    await rest(screen);
    assert.match(screen.frame, /log +warn/u);
    assert.deepEqual(listReads(), reads);
    await screen.press('4');
    client.write('/config/log', 'debug', screen.clock.nowMs());
    await rest(screen);
    await screen.press('1');
    await rest(screen);
    assert.match(screen.frame, /log +debug/u);
    assert.equal(listReads().filter((key) => key.includes('big')).length, 4);
  });
});

for (const [key, typed] of [
  ['/config/a\0b', String.raw`/config/a\x00b`],
  ['/config/a ', String.raw`/config/a\x20`],
  ['/config/a\\temp', String.raw`/config/a\\temp`],
  ['/config/a\\temp', String.raw`/config/a\temp`],
  ['/config/a\\b', String.raw`/config/a\b`],
] as const) {
  test(`:key ${typed} goes to its key`, async () => {
    const { client } = createClient({ ...settings, [key]: 'wanted' });
    await withScreen({ client, columns: 80, rows: 24 }, async (screen) => {
      await screen.press(':', ...`key ${typed}`, 'return');
      await rest(screen);
      assert.match(screen.frame, /❯.* wanted/u);
    });
  });
}

test('_ closes the directories of every level, and selects the top-level directory of the cursor', async () => {
  await withScreen({ client: createClient(settings).client, columns: 80, rows: 24 }, async (screen) => {
    for (const key of ['/other/a', '/config/db/a']) {
      await screen.press(':', ...`key ${key}`, 'return');
      await rest(screen);
    }
    await screen.press('_');
    assert.match(screen.frame, /❯ *▸ \/config\/.*▸ \/other\//su);
    await screen.press('right');
    assert.match(screen.frame, /▸ db\//u);
  });
});

test('Z shows the cost, and then sorts directories and keys by size, also keys that were not loaded', async () => {
  const large = { '/config/z': 'x'.repeat(900), '/other/b': 'x'.repeat(9_000) };
  const { client } = createClient({ ...createKeys(2_000, 'x'), ...large });
  await withScreen({ client, columns: 80, rows: 24 }, async (screen) => {
    await screen.press('Z');
    await rest(screen);
    assert.match(screen.frame, /reads 2,003 keys/u);
    await screen.press('return');
    while (screen.frame.includes('Sort by size')) {
      assert.doesNotMatch(screen.frame, /Not sorted/u);
      await rest(screen);
    }
    await screen.press('right');
    await rest(screen);
    await screen.press('g');
    assert.match(screen.frame, /\/other\/ +9\.0 kB.*\/config\/ +2\.9 kB.* z +900 B.* 1000 +1 B/su);
    client.write('/config/z', '', screen.clock.nowMs());
    await rest(screen);
    assert.match(screen.frame, /\/config\/ +was 2\.9 kB.* z +was 900 B/su);
    const { revision } = client.store;
    client.reset({ kind: 'unknown', reason: 'permissions', seenRevision: revision, revision });
    await rest(screen);
    assert.doesNotMatch(screen.frame, /largest first|9\.0 kB/u);
  });
});
