import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { eventually } from '../../support/eventually.js';
import { type MemberHost, startHosts } from './member-hosts.js';

const version = '3.6';

interface Way {
  readonly title: string;
  readonly steps: readonly { readonly text: string; readonly commands: string }[];
}

/** Types the commands in a text, and then the steps that `rescue` and `rejoin` print for the same host. */
async function typeCommands(host: MemberHost, text: string): Promise<void> {
  for (const [line] of text.matchAll(/^ *(?:etcdscope|systemctl) [^&\n]*/gmu)) {
    const [program, command = '', ...words] = line.trim().split(' ');
    if (program === 'systemctl') {
      await (command === 'stop' ? host.stop() : host.start());
      continue;
    }
    const { code, stdout, stderr } = await host.run(
      command,
      ...words.map((word) => (word.endsWith('.db') ? join(host.root, word) : word)),
      ...(command === 'snapshot' ? [] : ['--yes']),
    );
    const next = /^# 1\. Here.*?(?=^# 2\.|(?!.))/msu.exec(stdout)?.[0] ?? '';
    const isWarning = command === 'triage' && code === 1;
    assert.ok(code === 0 || isWarning || next.includes('systemctl stop'), `${line}\n${stdout}${stderr}`);
    // A chain of commands has its own start and promotion.
    await typeCommands(host, text.includes('systemctl start') ? '' : next);
  }
}

async function followWay(
  here: MemberHost,
  hosts: readonly MemberHost[],
  title: string,
  ...flags: readonly string[]
) {
  const { stdout } = await here.run('recover', '-w', 'json', ...flags);
  const { ways } = JSON.parse(stdout) as { ways: readonly Way[] };
  const way = ways.find((each) => each.title.startsWith(title)) ?? assert.fail(stdout);
  for (const { text, commands } of way.steps) {
    await typeCommands(hosts.find(({ name }) => text.startsWith(`On the host of ${name}`)) ?? here, commands);
  }
}

const put = (host: MemberHost, key: string) =>
  eventually(`${host.name} accepts writes`, () => host.etcdctl('put', key, 'v').catch(() => false));

async function assertKeys(hosts: readonly MemberHost[], keys: readonly string[]) {
  for (const { name, etcdctl } of hosts) {
    assert.deepEqual((await etcdctl('get', '/', '--prefix', '--keys-only')).match(/\S+/gu), keys, name);
    assert.equal((await etcdctl('member', 'list')).match(/, started, .*false/gu)?.length, hosts.length, name);
  }
}

/** Starts a cluster with the keys /a and /b, and saves it. */
async function startSaved(t: TestContext, count: number) {
  const hosts = await startHosts(t, version, count);
  const [m1, m2, m3] = hosts;
  assert.ok(m1 && m2 && m3);
  await put(m1, '/a');
  await put(m1, '/b');
  const backup = join(m1.root, 'backup.db');
  await m1.etcdctl('snapshot', 'save', backup);
  return { hosts, m1, m2, m3, backup };
}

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
    assert.deepEqual(stdout.match(/(?<=snapshot save \S+ --endpoints=)\S+/gu), [m2.endpoint, m1.endpoint]);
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

for (const [split, kept, key] of [
  ['m1 and m2 restored together', 'm3, m4 and m5', '/old'],
  ['m1 and m2 restored together', 'm1 and m2', '/new'],
  ['m1 restored and m2 down', 'm3, m4 and m5', '/old'],
] as const) {
  test(`with ${split} in a cluster of five, the printed steps keep ${kept}`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { hosts, m1, m2, m3, backup } = await startSaved(t, 5);
    const restored = split.endsWith('down') ? [m1] : [m1, m2];
    await m2.stop();
    for (const host of restored) {
      await host.wipe();
      await host.restore(backup, restored);
    }
    await Promise.all(restored.map(({ start }) => start()));
    await put(m1, '/new');
    await put(m3, '/old');
    await followWay(m3, hosts, `Keep ${kept};`);
    await assertKeys(hosts, ['/a', '/b', key]);
  });
}
