import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { createMemberHost } from '../backups/member-host.js';
import { put } from '../backups/writes.js';

/** Returns a whole second that lies after all that has happened, and before all that follows. */
async function passSecond() {
  const second = Math.floor(Date.now() / 1_000) + 1;
  await setTimeout(second * 1_000 + 50 - Date.now());
  return second;
}

test('a login dates no change, and a narrow role gets what etcd still has', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMemberHost(t, '3.6');
  const client = await host.start();
  for (const value of ['one', 'two', 'three', 'four']) {
    await put(client, '/app/key', value);
  }
  await client.kv.compact({ revision: 5, physical: true });
  const idle = await passSecond();
  for (const line of [
    'user add root:word',
    'user grant-role root root',
    'user add app:word',
    'role add app',
    'role grant-permission app read /app/ --prefix',
    'user grant-role app app',
    'auth enable',
  ]) {
    assert.equal((await host.run('ctl', `--endpoints=${host.endpoint}`, ...line.split(' '))).code, 0);
  }
  const asRoot = (...words: string[]) => host.run(...words, '/app/key', '--user=root:word');
  assert.match((await asRoot('get', `--at=@${idle}`)).stderr, /is not known: it is one from 1 to 5,/u);
  const { stdout } = await asRoot('watch', '--rev=2', '--max-events=4');
  const times = stdout.match(/^>\S+/gmu) ?? [];
  assert.deepEqual([times.length, new Set(times).size], [4, 1], stdout);

  const versions = await host.run('history', '/app/key', '--user=app:word');
  assert.equal(versions.code, 0, versions.stderr);
  assert.match(versions.stdout, /^ *5 /mu);
  const refused = await host.run('get', '/app/key', '--rev=2', '--user=app:word');
  assert.match(refused.stderr, /Revision 2 is compacted\..* role root/u);

  await host.stop();
  await host.start();
  await asRoot('get');
  const restarted = await asRoot('get', `--at=@${await passSecond()}`);
  assert.match(restarted.stdout, /four/u);
  assert.doesNotMatch(restarted.stderr, /guess/u);
});
