import assert from 'node:assert/strict';
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { createLoginVariables, type LoginRun, testWithLogins } from '../../support/etcd/logins.js';
import { eventually } from '../../support/eventually.js';
import { runProgram } from '../../support/program/run-program.js';
import { everyKey, startLoggedInHost } from './rescue-host.js';
import { connect } from './stopped-member.js';

async function write(
  t: TestContext,
  { user }: LoginRun,
  endpoint: string | undefined,
  value: string,
  ...keys: readonly string[]
) {
  const client = connect(t, endpoint, user);
  await eventually('it has a quorum', () => client.kv.range(everyKey).catch(() => false));
  for (const key of keys) {
    await client.kv.put({ key: Buffer.from(key), value: Buffer.from(value) });
  }
  return client;
}

testWithLogins(
  'old members that return after a rescue are a split brain on both sides, until one side has joined the other',
  async (t, setup) => {
    const { etcd, host, run, powerOff, start } = await startLoggedInHost(t, setup, 3);
    const [first, second] = etcd.endpoints;
    const backups = join(host.root, 'backups');
    await mkdir(backups);
    await write(t, setup, first, 'old', '/stays', '/changed', '/deleted');
    await run('snapshot', 'save', '--dir', backups);
    await Promise.all([powerOff(), etcd.kill(1), etcd.kill(2)]);
    assert.equal((await run('rescue', '--yes')).code, 0);
    const rescued = await start();
    await write(t, setup, first, 'secret-1', '/both', '/changed');

    const alone = (await run('triage', '--backups', backups)).stdout;
    assert.match(alone, /the last backup is/u);
    assert.doesNotMatch(alone, /second-cluster/u);
    const { stdout: story } = await run('timeline');
    assert.match(story, /rescued from revision 4\b/u);
    const earlier = /etcdscope (timeline --file.*)/u.exec(story)?.[1] ?? assert.fail(story);
    assert.match((await run(...earlier.split(' '))).stdout, /3 changes/u);

    await Promise.all([etcd.restartMember(1), etcd.restartMember(2)]);
    await (await write(t, setup, second, 'secret-2', '/both')).kv.deleteRange({
      key: Buffer.from('/deleted'),
    });
    const report = join(host.root, 'report.json');
    const elsewhere = {
      env: { ETCDSCOPE_ROOT: backups, XDG_STATE_HOME: backups, ...createLoginVariables(setup.user) },
    };
    const here = await run('triage', '--report', report);
    const there = await runProgram(['triage', `--endpoints=${second}`], elsewhere);
    // m2 still lists m1, but m1 knows m2 only as a former member, which gets no password without TLS.
    assert.equal(here.stdout.includes('the password is not sent'), setup.user !== undefined, here.stdout);
    for (const { stdout } of setup.user === undefined ? [here, there] : [there]) {
      assert.match(stdout, /common revision is 4[;\n]/u);
      assert.match(stdout, /m1 [^;]* wrote 2 keys \(\/both, \/changed\)[;\n]/u);
      assert.match(stdout, /m2 and m3 [^;]* wrote 1 key \(\/both\) and deleted 1 key \(\/deleted\)/u);
    }
    for (const { code, stdout } of [here, there]) {
      assert.equal(code, 2, stdout);
      assert.deepEqual(
        stdout.match(/(?<=snapshot save \S+ --consistency s --endpoints=)\S+/gu)?.sort(),
        [first, second].sort(),
      );
      assert.doesNotMatch(stdout, /secret-|replace|rejoin/u);
    }
    assert.doesNotMatch(await readFile(report, 'utf8'), /\/both/u);

    const { stdout: guide } = await run('recover');
    assert.match(guide, /host of m3: join m1:\netcdscope rejoin/u);
    const rejoin = /host of m1: join m2 and m3:\netcdscope (.*)/u.exec(guide)?.[1] ?? assert.fail(guide);
    await rescued.end('SIGKILL');
    const joined = await run(...rejoin.split(' '), '--yes');
    assert.equal(joined.code, 0, joined.stderr);
    await start();
    assert.doesNotMatch(
      (await run('triage')).stdout,
      /second-cluster|cluster-reinitialized|revision-went-back/u,
    );
  },
);

testWithLogins(
  'a wiped member is no side to choose, and an unrelated cluster at a former address is no finding',
  async (t, setup) => {
    const { etcd, client, run, configure } = await startLoggedInHost(t, setup, 3);
    const { members } = await client.cluster.memberList();
    await configure('', `--initial-cluster=${members.map(({ name, peerURLs }) => `${name}=${peerURLs}`)}`);
    await etcd.secede(2);
    await write(t, setup, etcd.endpoints[0], 'ours', '/a', '/b', '/c');
    await write(t, setup, etcd.endpoints[2], 'theirs', '/a');
    assert.match((await run('triage')).stdout, /m3 runs as a cluster of its own.*member replace/su);
    const id = members.find(({ name }) => name === 'm3')?.id.toString(16) ?? '';
    await eventually('m3 is removed', () =>
      run('member', 'remove', id, '--yes').then(({ code }) => code === 0),
    );
    assert.doesNotMatch((await run('triage')).stdout, /second-cluster|other-cluster/u);
  },
);
