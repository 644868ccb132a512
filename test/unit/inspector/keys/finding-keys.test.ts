import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import { keyMatcher } from '../../../../source/keyspace/search/matcher.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, withScreen } from '../../../support/inspector/harness.js';
import { createHeavyCluster } from './heavy-cluster.js';

const names = ['/etc/motd', ...Array.from({ length: 3_000 }, (_, index) => `/teams/app${index}`)];
const small = {
  ...demoCluster,
  keys: Object.fromEntries(names.map((name, index) => [name, Buffer.from(`port=${index};`)])),
};

function open(
  cluster: typeof demoCluster,
  columns: number,
  use: (screen: Screen, client: FakeClient) => Promise<void>,
) {
  const client = new FakeClient(cluster).up();
  return withScreen({ client, columns, rows: 24 }, (screen) => use(screen, client));
}

async function see(screen: Screen, pattern: RegExp): Promise<void> {
  await screen.advance(1_000);
  assert.match(screen.frame, pattern);
}

const listRead = ({ inspector }: Screen) => [...inspector.runtime.getState().keys.tree.directories.keys()];

describe('/', () => {
  test('finds a key from Overview, previews it, and goes to it far down in its directory', () =>
    open(small, 120, async (screen) => {
      await screen.type('0/app2345');
      await see(screen, /❯\/teams\/app2345 .*searched all 3,001 keys/su);
      await see(screen, /port=2346;/u);
      await screen.press('return', 'return');
      await see(screen, /❯ +app2345 /u);
    }));

  test('switches to values and back with one key', () =>
    open(small, 80, async (screen) => {
      await screen.type('/port=8;');
      await see(screen, /Press tab to search values/u);
      await screen.press('tab');
      await see(screen, /❯\/teams\/app7 .*1 match/su);
      await screen.press('backspace', '1', ';', 'return');
      await see(screen, /❯\/teams\/app80 /u);
      await screen.press('V');
      await see(screen, /hides 3,001 keys/u);
    }));

  test('asks first if the member would load large values for few names', () =>
    open(createHeavyCluster(names.slice(0, 1_000), 500_000), 80, async (screen) => {
      await screen.type('/app987');
      await see(screen, /No match so far.*Only the loaded keys/su);
      await screen.press('ctrl+a');
      await see(screen, /Search all keys.*1,000 keys/su);
      await screen.press('return');
      await see(screen, /❯\/teams\/app987 /u);
    }));

  test('does not ask if only old versions make the database large', () =>
    open(createHeavyCluster(names, 10), 80, async (screen) => {
      await screen.type('/app987');
      await see(screen, /❯\/teams\/app987 /u);
    }));

  test('says why keys were not read, and not that nothing matches', () =>
    open(small, 80, async (screen, client) => {
      client.kv.range = () => Promise.reject(new EtcdError('unreachable', 'Nobody responds.', ''));
      await screen.type('/app987');
      await see(screen, /No match so far.*not read: Nobody responds/su);
    }));

  test('matches whole words next to a name, and ranks the end of a name first', () => {
    const score = (text: string, key = '/a') => keyMatcher('filter', text)(key, () => 'rev 1,234') ?? -1;
    assert.deepEqual([score('rev 1,234'), score('1234'), score('23')], [0, 0, -1]);
    assert.ok(score('web', '/a/web') > score('web', '/web/a'));
    assert.equal(score('web', '/we/b'), -1);
  });
});

test(':search-value takes only a visible directory, and A widens it', () =>
  open(small, 80, async (screen) => {
    await screen.type('l:search-value port=8;');
    await screen.press('return');
    await see(screen, /Only \/etc\/ was searched/u);
    await screen.press('A');
    await see(screen, /❯\/teams\/app7 /u);
    await screen.press('escape');
    await screen.type('0:grep port=9;');
    await screen.press('return');
    await see(screen, /❯\/teams\/app8 /u);
  }));

describe('the preview of a directory', () => {
  test('lists its children live, and a click goes to a child', () =>
    open(small, 120, async (screen, client) => {
      await see(screen, /Directory ─ \/etc\/.*❯▸ \/etc\/.*motd/su);
      client.write('/etc/hosts', '', screen.clock.nowMs());
      await see(screen, /hosts/u);
      await screen.press('r');
      await see(screen, /hosts/u);
      await screen.press('j');
      await see(screen, /app0 .*more ….*3,000 keys/su);
      await screen.click(70, 3);
      await see(screen, /❯ +app0 /u);
    }));

  test('drops an unfinished read when the cursor leaves', () =>
    open(small, 120, async (screen, client) => {
      await see(screen, /motd/u);
      const never = () => new Promise(() => {});
      Object.assign(client.kv, { range: never, txn: never });
      await screen.press('j');
      await see(screen, /reading …/u);
      await screen.press('k');
      assert.deepEqual(listRead(screen), ['', '/etc/']);
    }));

  test('reads nothing while it is hidden', () =>
    open(small, 80, async (screen) => {
      await see(screen, /❯▸ \/etc\//u);
      assert.deepEqual(listRead(screen), ['']);
    }));
});
