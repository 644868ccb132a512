import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { eventually } from '../../support/eventually.js';
import { assertKeys, followWay, put, startSaved, version } from './follow-way.js';
import { startHosts } from './member-hosts.js';

for (const [state, kept, keys] of [
  ['running', 'm1', ['/a', '/b', '/new']],
  ['stopped', 'm1', ['/a', '/b', '/new']],
  ['running', 'm2 and m3', ['/new']],
] as const) {
  test(`after a restore on m1 only, which is ${state}, the printed steps keep the data of ${kept}`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { hosts, m1, m2, m3, backup } = await startSaved(t, 3);
    await Promise.all(hosts.map(({ wipe }) => wipe()));
    await m1.restore(backup, hosts);
    await Promise.all([m2.start(), m3.start()]);
    await m1.start();
    await put(m1, '/new');
    const { code, stdout } = await m1.run('triage');
    assert.equal(code, 2);
    assert.deepEqual(stdout.match(/(?<=snapshot save \S+ --consistency s --endpoints=)\S+/gu), [
      m2.endpoint,
      m1.endpoint,
    ]);
    assert.doesNotMatch(stdout, /member replace|rejoin/u);
    assert.match((await m2.run('recover')).stdout, /m1: 3 keys, revision 4,.*m2: 1 key, revision 2,/su);
    if (state === 'stopped') {
      await m1.stop();
      await eventually('the others have a leader', () => m2.etcdctl('get', '/new').catch(() => false));
      assert.match((await m1.run('triage')).stdout, /choose which data to keep.*\s+etcdscope recover/u);
    }
    await followWay(m1, hosts, `Keep the data of ${kept};`);
    await assertKeys(hosts, keys);
  });
}

test('with equal revisions and a CORRUPT alarm, the printed steps keep the data of the minority', async (t) => {
  if (!haveEtcd(t, version)) {
    return;
  }
  const { hosts, m1, backup } = await startSaved(t, 3);
  const [other] = await startHosts(t, version, 1);
  assert.ok(other);
  const smaller = join(other.root, 'smaller.db');
  await put(other, '/a');
  await put(other, '/a');
  await other.etcdctl('snapshot', 'save', smaller);
  for (const host of hosts) {
    await host.wipe();
    await host.restore(host === m1 ? backup : smaller, hosts);
  }
  await Promise.all(hosts.map(({ start }) => start('--corrupt-check-time=1s')));
  await eventually('etcd raises the alarm', async () =>
    (await m1.etcdctl('alarm', 'list')).includes('CORRUPT'),
  );
  const { stdout } = await m1.run('triage', '--data', '--yes');
  assert.match(stdout, /etcdscope recover --data/u);
  assert.doesNotMatch(stdout, /member replace|replace the members/u);
  assert.match((await m1.run('recover')).stdout, /^# the CORRUPT alarm.*recover --data/su);
  await followWay(m1, hosts, 'Keep the data of m1;', '--data', '--yes');
  await put(m1, '/new');
  await assertKeys(hosts, ['/a', '/b', '/new']);
});
