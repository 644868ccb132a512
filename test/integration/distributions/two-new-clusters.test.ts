/** Two hosts create a cluster, with real etcd. The tests start etcd in place of systemd, so they choose the timing. */

import assert from 'node:assert/strict';
import { existsSync, rmSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { type LoginRun, testWithLogins } from '../../support/etcd/logins.js';
import { eventually, eventuallySucceeds } from '../../support/eventually.js';
import { createHosts, type NamespaceHost, setUpLogin } from './namespace-hosts.js';

const systemctl = `#!/bin/sh
case $1 in start | restart) touch "$HOME/start-requested" ;; esac\n`;

const listFlags = (n: number): string =>
  [
    `--name m${n} --data-dir /var/lib/etcd`,
    `--initial-cluster ${[1, 2, 3].map((each) => `m${each}=http://10.9.0.${each}:2380`).join()}`,
    `--listen-peer-urls http://10.9.0.${n}:2380 --initial-advertise-peer-urls http://10.9.0.${n}:2380`,
    `--listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://10.9.0.${n}:2379`,
  ].join(' ');

const startEtcd = (host: NamespaceHost) => host.start(`exec etcd ${listFlags(Number(host.address.at(-1)))}`);

async function installUnit(host: NamespaceHost): Promise<void> {
  await mkdir(join(host.root, 'bin'));
  await writeFile(join(host.root, 'bin/systemctl'), systemctl, { mode: 0o755 });
  await mkdir(join(host.root, 'etc/systemd/system'), { recursive: true });
  await writeFile(
    join(host.root, 'etc/systemd/system/etcd.service'),
    `[Service]\nExecStart=/usr/bin/etcd ${listFlags(Number(host.address.at(-1)))}\n`,
  );
}

/** Returns m2 and m3, whose etcd is stopped. m1 cannot be reached. */
async function loseQuorum(t: TestContext, setup: LoginRun): Promise<readonly [NamespaceHost, NamespaceHost]> {
  const [, second, third] = await createHosts(t, 3, setup);
  assert.ok(second && third);
  for (const host of [second, third]) {
    await installUnit(host);
    await host.run('ip route add unreachable 10.9.0.1');
  }
  const members = [second, third].map(startEtcd);
  await eventuallySucceeds('the cluster takes a write', () => second.run('etcdctl put kept yes'));
  await setUpLogin(third, setup);
  await third.run('etcdctl get kept && etcdctl snapshot save night.db');
  await Promise.all(members.map((member) => member.kill()));
  return [second, third];
}

/** Runs a repair until it has exited, or waits for the start of etcd. */
async function repair(host: NamespaceHost, flags = '--new-cluster') {
  const request = join(host.root, 'start-requested');
  rmSync(request, { force: true });
  // The process namespace keeps the repair from signalling other processes.
  const run = host.start(
    `PATH=$PWD/bin:$PATH exec unshare --pid --fork --kill-child --mount-proc etcdscope repair --yes ${flags}`,
  );
  let hasEnded = false;
  void run.ended.then(() => {
    hasEnded = true;
  });
  await eventually('the repair starts etcd, or exits', () => hasEnded || existsSync(request), 5);
  return { ...run, startsEtcd: existsSync(request) };
}

async function assertGivesWay(host: NamespaceHost, reason: RegExp, flags?: string): Promise<void> {
  const run = await repair(host, flags);
  assert.equal(run.startsEtcd, false, run.output());
  assert.equal((await run.ended).code, 1);
  assert.match(run.output(), reason);
}

testWithLogins('of two repairs that begin together, at most one creates a cluster', async (t, setup) => {
  const runs = await Promise.all((await loseQuorum(t, setup)).map((host) => repair(host)));
  const output = runs.map((run) => run.output()).join('\n');
  assert.ok(runs.filter(({ startsEtcd }) => startsEtcd).length <= 1, output);
  assert.match(output, /is creating a new cluster on m[23]/u);
});

testWithLogins(
  'a repair gives way until and after the etcd of another repair starts, but not to a killed repair',
  async (t, setup) => {
    const [second, third] = await loseQuorum(t, setup);
    const killed = await repair(second);
    assert.ok(killed.startsEtcd, killed.output());
    await assertGivesWay(third, /is creating a new cluster on m2/u, '--from night.db');

    await killed.kill();
    const restore = await repair(third, '--from night.db');
    assert.ok(restore.startsEtcd, restore.output());
    // The data of m2 is a new cluster already, and only its start is left.
    await assertGivesWay(second, /is creating a new cluster on m3/u);

    const rival = startEtcd(third);
    assert.equal((await restore.ended).code, 0, restore.output());
    assert.match(await third.run('etcdctl get kept'), /yes/u);
    await assertGivesWay(second, /cluster/u);

    await rival.kill();
    const resumed = await repair(second);
    assert.ok(resumed.startsEtcd, resumed.output());
  },
);

testWithLogins('a repair does not start rescued data while another new cluster runs', async (t, setup) => {
  const [second, third] = await loseQuorum(t, setup);
  for (const host of [second, third]) {
    await host.run('unshare --pid --fork --kill-child --mount-proc etcdscope rescue --yes');
  }
  const rival = startEtcd(third);
  await eventuallySucceeds('the new cluster takes a write', () => third.run('etcdctl put later yes'));
  await assertGivesWay(second, /m3 (has a quorum|runs in another cluster)/u, '');

  await rival.kill();
  const alone = await repair(second, '');
  assert.ok(alone.startsEtcd, alone.output());
});

testWithLogins(
  'a repair does not start a restored member while the old members have a quorum',
  async (t, setup) => {
    const [first, second, third] = await createHosts(t, 3, setup);
    assert.ok(first && second && third);
    await installUnit(first);
    const members = [second, third].map(startEtcd);
    await eventuallySucceeds('the cluster takes a write', () => second.run('etcdctl put kept yes'));
    await setUpLogin(second, setup);
    await first.run('etcdctl --endpoints 10.9.0.2:2379 snapshot save night.db');
    await first.run(
      'etcdscope utl snapshot restore night.db --data-dir /var/lib/etcd --name m1 --initial-cluster m1=http://10.9.0.1:2380 --initial-advertise-peer-urls http://10.9.0.1:2380',
    );
    const { output } = await first.start('etcdscope triage; etcdscope recover').ended;
    assert.match(output, /\[(members-in-|data-of-)?other-cluster\]/u);
    assert.doesNotMatch(output, /systemctl (re)?start/u);
    await assertGivesWay(first, /repair --join http/u, '');

    await Promise.all(members.map((member) => member.kill()));
    const alone = await repair(first, '');
    assert.ok(alone.startsEtcd, alone.output());
  },
);

test('a member that was added, and started with the state new, joins the cluster that has the keys', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const [first, second, third] = await createHosts(t, 3);
  assert.ok(first && second && third);
  await installUnit(third);
  for (const [index, host] of [first, second].entries()) {
    host.start(`exec etcd ${listFlags(index + 1).replace(/,m3=\S+/u, '')}`);
  }
  await eventuallySucceeds('m3 is added', () =>
    first.run('etcdctl put kept yes && etcdctl member add m3 --peer-urls http://10.9.0.3:2380'),
  );
  const stray = startEtcd(third);
  await eventually('the others refuse m3', () => stray.output().includes('ID mismatch'));
  await stray.kill();
  const { output } = await third.start('PATH=$PWD/bin:$PATH; etcdscope triage; etcdscope recover').ended;
  assert.match(output, /\[other-cluster\]/u);
  assert.doesNotMatch(output, /accident|--join/u);

  const run = await repair(third, '');
  assert.ok(run.startsEtcd, run.output());
  startEtcd(third);
  assert.equal((await run.ended).code, 0, run.output());
  assert.match(await third.run('etcdctl get kept'), /yes/u);
});

test('a restore first removes the member that has stopped at its prompt', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const hosts = await createHosts(t, 3);
  const [first = assert.fail()] = hosts;
  await installUnit(first);
  const [own, , last] = hosts.map(startEtcd);
  for (const host of hosts) {
    await eventuallySucceeds('the member takes a write', () => host.run('etcdctl put kept yes'));
  }
  await first.run('etcdctl snapshot save night.db && etcdctl del kept && mkfifo typed');
  const command = 'unshare --pid --fork --kill-child --mount-proc etcdscope repair --from night.db';
  const run = first.start(`PATH=$PWD/bin:$PATH exec script -qefc '${command}' /dev/null 0<>typed`);
  const see = (pattern: RegExp) =>
    Promise.race([
      eventually(`the repair prints ${pattern}`, () => pattern.test(run.output()), 5),
      run.ended.then(({ output }) => assert.fail(output)),
    ]);
  await see(/Remove m2.*Remove m3.*to confirm/su);
  await last?.kill();
  await eventuallySucceeds('the other members take a write', () => first.run('etcdctl put later yes'));
  await first.run('echo m1 >typed');
  await see(/step 1 of \d+: Remove m3.*step 2 of \d+: Remove m2.*step 3 of/su);
  await own?.kill();
  await eventually('the repair starts etcd', () => existsSync(join(first.root, 'start-requested')), 5);
  startEtcd(first);
  assert.equal((await run.ended).code, 0, run.output());
  assert.match(await first.run('etcdctl get kept'), /yes/u);
});
