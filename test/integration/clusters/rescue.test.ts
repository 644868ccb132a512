import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { copyFile, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { findEtcd, haveEtcd, skip } from '../../support/etcd/etcd-binaries.js';
import { createLoginFlags, listLoginRuns, testWithLogins } from '../../support/etcd/logins.js';
import { eventually } from '../../support/eventually.js';
import { startProgram } from '../../support/program/run-program.js';
import { everyKey, listKept, startHost, startLoggedInHost } from './rescue-host.js';
import { connect, writeLate } from './stopped-member.js';

for (const { version, title, user } of listLoginRuns(['3.4', '3.5', '3.6', '3.7'])) {
  test(`${title}: a killed follower with --wal-dir keeps every acknowledged write, and the others join it`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    // Two voters: each write is in the log of both. The database gets nothing of it in time.
    const { etcd, host, client, data, run, configure, powerOff, start } = await startHost(
      t,
      version,
      2,
      ['--backend-batch-interval=1h'],
      user,
    );
    const login = await createLoginFlags(host.root, user);
    const other = connect(t, etcd.endpoints[1], user);
    const [own, status] = [await client.maintenance.status(), await other.maintenance.status()];
    if (own.leader === own.header?.memberId) {
      await client.maintenance.moveLeader(status.header?.memberId ?? 0n);
    }
    await writeLate(other);
    await other.kv.compact({ revision: 6 });
    await other.kv.put({ key: Buffer.from('last'), value: Buffer.from('acknowledged') });
    const before = await other.kv.range(everyKey);
    await Promise.all([powerOff(), etcd.kill(1)]);
    const wal = join(host.root, 'var/lib/wal');
    await rename(join(data, 'member/wal'), wal);
    await configure('', '--wal-dir=/var/lib/wal');

    const rescued = await run('rescue', '--yes', '-w', 'json', ...login);
    assert.equal(rescued.code, 0, rescued.stderr);
    assert.match(JSON.parse(rescued.stdout).next, /^systemctl restart --no-block etcd$/mu);
    assert.deepEqual(
      /^etcdscope rejoin .*/mu.exec(JSON.parse(rescued.stdout).next)?.[0].split(' ').slice(3),
      login,
    );
    assert.doesNotMatch(rescued.stderr, /may be missing|Bumps the revision/u);
    assert.deepEqual([(await listKept(data)).length, (await listKept(wal)).length], [1, 1]);
    await start(`--wal-dir=${wal}`);
    const fresh = connect(t, etcd.endpoints[0], user);
    const after = await fresh.kv.range(everyKey);
    assert.deepEqual(after.kvs, before.kvs);
    assert.notEqual(after.header?.clusterId, before.header?.clusterId);

    assert.match((await run('recover', ...login)).stdout, /On the host of m2, .*\netcdscope rejoin http:/u);
    const second = [
      '--data-dir',
      join(etcd.directory, 'm2'),
      '--endpoints',
      etcd.endpoints[0] ?? '',
      '--yes',
      ...login,
    ];
    const twice = await run('rescue', ...second);
    assert.match(twice.stderr, /m1 runs in another cluster/u);
    const joined = await run('rejoin', ...second);
    assert.equal(joined.code, 0, joined.stderr);
    const promotion = /^etcdscope (member promote .*)$/mu.exec(joined.stdout)?.[1] ?? '';
    await etcd.restartMember(1);
    const promoted = await run(...promotion.split(' '), '--yes');
    assert.equal(promoted.code, 0, promoted.stderr);
    const copy = connect(t, etcd.endpoints[1], user);
    assert.deepEqual(
      (await eventually('m2 votes', () => copy.kv.range(everyKey).catch(() => undefined)))?.kvs,
      before.kvs,
    );
  });
}

testWithLogins(
  'a member that has restarted on a wiped disk joins again, although it has its old ids',
  async (t, setup) => {
    const { etcd, client, data, words, run, configure, powerOff } = await startLoggedInHost(t, setup, 3);
    const { members } = await client.cluster.memberList();
    const other = connect(t, etcd.endpoints[1], setup.user);
    // Only a leader that stays remembers which entries the member has confirmed.
    const own = await client.maintenance.status();
    if (own.leader === own.header?.memberId) {
      await client.maintenance.moveLeader((await other.maintenance.status()).header?.memberId ?? 0n);
    }
    await client.kv.put({ key: Buffer.from('confirmed'), value: Buffer.from('by m1') });
    await powerOff();
    await rm(join(data, 'member'), { recursive: true });
    const peers = members.map(({ name, peerURLs }) => `${name}=${peerURLs[0]}`).join();
    const flags = ['--initial-cluster-state=existing', `--initial-cluster=${peers}`];
    await configure('', ...flags);
    await assert.rejects(
      promisify(execFile)(findEtcd(setup.version)?.etcd ?? '', [...words, ...flags], { signal: t.signal }),
      /tocommit\(\d+\) is out of range/u,
    );
    const joined = await run('rejoin', '--dry-run');
    assert.equal(joined.code, 0, joined.stderr);
  },
);

testWithLogins(
  'nothing makes a new cluster while the others work, whatever this host has left',
  async (t, setup) => {
    const { etcd, host, data, run, powerOff } = await startLoggedInHost(t, setup, 3);
    const backup = join(host.root, 'backup.db');
    assert.equal((await run('snapshot', 'save', backup)).code, 0);
    await powerOff();
    await eventually('the others have a leader', () =>
      connect(t, etcd.endpoints[1], setup.user)
        .kv.range(everyKey)
        .catch(() => false),
    );
    const assertRefused = async (reason: RegExp, ...words: readonly string[]) => {
      const { code, stderr } = await run(...words);
      assert.equal(code, 1, stderr);
      assert.match(stderr, reason);
    };
    await assertRefused(/the cluster works: m2 and m3 have a leader/u, 'rescue', '--yes');
    await assertRefused(/the cluster works/u, 'rescue', '--dry-run');
    await assertRefused(/needs no rejoin/u, 'rejoin', '--dry-run');
    assert.equal((await run('rejoin', '--dry-run', '--allow-intact-data')).code, 0);
    const frozen = etcd.pids()[1] ?? assert.fail();
    process.kill(frozen, 'SIGSTOP');
    await assertRefused(/the cluster works|m2 and m3 run/u, 'rescue', '--yes', '--command-timeout=5s');
    process.kill(frozen, 'SIGCONT');
    assert.deepEqual(await readdir(data), ['member']);
    await rm(join(data, 'member'), { recursive: true });
    await assertRefused(/the cluster works|m2 still runs/u, 'rescue', backup, '--yes');
    await assertRefused(/would begin a second cluster/u, 'snapshot', 'restore', backup, '--data-dir', data);
    assert.deepEqual(await readdir(data), []);
  },
);

test('a snapshot of Kubernetes gets a higher revision than any before, and the owner that the unit names', async (t) => {
  if (!haveEtcd(t, '3.6') || (process.getuid?.() !== 0 && !skip(t, 'only root can give files away'))) {
    return;
  }
  const { etcd, host, client, data, peerUrl, run, configure, powerOff, start } = await startHost(t, '3.6', 1);
  const backup = join(host.root, 'backup.db');
  await etcd.etcdctl('put', '/registry/namespaces/default', '{"apiVersion":"v1","kind":"Namespace"}');
  await etcd.etcdctl('put', '/registry/ranges/serviceips', 'x');
  await run('snapshot', 'save', backup);
  const { header } = await client.kv.put({ key: Buffer.from('later') });
  await powerOff();
  await host.write({ '/etc/passwd': 'root:x:0:0::/root:/bin/sh\netcd:x:990:991::/:/bin/false\n' });
  await configure('User=etcd');
  const assertOwned = async () => {
    for (const name of ['', 'member', 'member/snap/db', 'member/wal']) {
      const { uid, gid, mode } = await stat(join(data, name));
      assert.deepEqual([uid, gid, mode & 0o077], [990, 991, 0], name);
    }
  };

  const { code, stdout, stderr } = await run('rescue', backup, '--yes');
  assert.equal(code, 0, stderr);
  assert.match(stdout, /▲ this host has newer data than the snapshot, up to revision 4/u);
  assert.match(stdout, /Writes after revision 3 may be missing/u);
  await assertOwned();
  const running = await start();
  const after = await connect(t, etcd.endpoints[0]).kv.range(everyKey);
  assert.equal(after.count, 2);
  assert.equal(after.header?.revision, (header?.revision ?? 0) + 1_000_000_000);
  await running.end('SIGKILL');

  await rm(data, { recursive: true });
  assert.equal((await run('snapshot', 'restore', backup, '--data-dir', data)).code, 0);
  await assertOwned();
  await start();
  const { members } = await connect(t, etcd.endpoints[0]).cluster.memberList();
  assert.deepEqual(
    members.map(({ name, peerURLs }) => [name, ...peerURLs]),
    [['m1', peerUrl]],
  );
});

test('a rescue that is killed, interrupted or given bad data leaves the old data, and the next one succeeds', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { etcd, host, client, data, env, run, powerOff, start } = await startHost(t, '3.6', 1);
  await writeLate(client);
  const before = await client.kv.range(everyKey);
  const damaged = join(host.root, 'damaged.db');
  await run('snapshot', 'save', damaged);
  await writeFile(damaged, (await readFile(damaged)).fill(7, 9_000, 9_001));
  assert.match((await run('rescue', damaged, '--yes')).stderr, /does not match the SHA-256/u);
  await powerOff();
  const database = join(data, 'member/snap/db');
  await copyFile(database, join(host.root, 'db'));
  // This etcd never gets ready, so the rescue is still proving its data when the signal comes.
  await writeFile(join(host.root, 'etcd'), '#!/bin/sh\nexec sleep 600\n', { mode: 0o755 });
  const PATH = `${host.root}:${process.env['PATH']}`;
  for (const signal of ['SIGINT', 'SIGKILL'] as const) {
    const rescue = startProgram(['rescue', '--yes', '--etcd'], { env: { ...env, PATH } });
    await eventually('the new data is being built', async () =>
      (await readdir(data)).includes('etcdscope.tmp'),
    );
    rescue.signal(signal);
    await rescue.finished;
    assert.deepEqual(await readFile(database), await readFile(join(host.root, 'db')), signal);
    assert.equal((await readdir(data)).includes('etcdscope.tmp'), signal === 'SIGKILL');
  }
  const { code, stderr } = await run('rescue', '--yes');
  assert.equal(code, 0, stderr);
  assert.deepEqual(
    (await readdir(data)).filter((name) => !name.startsWith('before-')),
    ['member'],
  );
  await start();
  assert.deepEqual((await connect(t, etcd.endpoints[0]).kv.range(everyKey)).kvs, before.kvs);
});

testWithLogins(
  'a member with the only real data does not join a cluster that was bootstrapped by accident',
  async (t, setup) => {
    const { etcd, client, data, run, powerOff } = await startLoggedInHost(t, setup, 2);
    await writeLate(client);
    await powerOff();
    await etcd.secede(1);
    await eventually('the accident has a leader', () =>
      connect(t, etcd.endpoints[1], setup.user)
        .kv.range(everyKey)
        .catch(() => false),
    );
    const refused = await run('rejoin', '--yes');
    assert.equal(refused.code, 1);
    assert.match(
      refused.stderr,
      /more than the cluster, so that cluster may have been bootstrapped by accident/u,
    );
    assert.deepEqual(await readdir(data), ['member']);
    assert.equal((await run('rejoin', '--yes', '--accept-loss')).code, 0);
    assert.equal((await listKept(data)).length, 1);
  },
);

testWithLogins(
  'a raised revision hides no later writes from a rejoin, and triage names a second cluster',
  async (t, setup) => {
    const { etcd, host, client, peerUrl, run, configure, powerOff, start } = await startLoggedInHost(
      t,
      setup,
      2,
    );
    const { members } = await client.cluster.memberList();
    const backup = join(host.root, 'backup.db');
    await run('snapshot', 'save', backup);
    await writeLate(client);
    await Promise.all([powerOff(), etcd.kill(1)]);
    assert.equal((await run('rescue', backup, '--bump-revision=1000', '--yes')).code, 0);
    await start();
    const { stderr } = await run('rejoin', '--data-dir', join(etcd.directory, 'm2'), '--yes');
    assert.match(stderr, /rescued from data up to revision 1, and this member has later writes/u);

    await configure(
      '',
      `--initial-cluster=m1=${peerUrl},m2=${members.find(({ name }) => name === 'm2')?.peerURLs}`,
    );
    assert.equal((await run('triage')).code, 0, 'a host that is gone is no finding');
    await etcd.secede(1);
    const triage = await run('triage');
    assert.equal(triage.code, 2);
    assert.match(triage.stdout, /split brain: m2 runs as a second cluster/u);
  },
);

testWithLogins(
  'the rejoin that a rescue to a past revision prints accepts the loss of the later writes',
  async (t, setup) => {
    const { etcd, client, run, powerOff, start } = await startLoggedInHost(t, setup, 2);
    await writeLate(client);
    await Promise.all([powerOff(), etcd.kill(1)]);
    const { stdout } = await run('rescue', '--rev=2', '--yes');
    const printed = /^etcdscope (rejoin .*)$/mu.exec(stdout)?.[1]?.split(' ') ?? [];
    await start();
    const { code, stderr } = await run(...printed, '--data-dir', join(etcd.directory, 'm2'), '--yes');
    assert.equal(code, 0, stderr);
  },
);
