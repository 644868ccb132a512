import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { type TestContext, test } from 'node:test';
import { checkCondition } from '../../../source/commands/change/repair/conditions.js';
import { createOwnRequest } from '../../../source/commands/change/repair/own-cluster.js';
import { type EtcdVersion, findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { launchEtcd } from '../../support/etcd/etcd-process.js';
import { createLoginFlags, loginVersions, rootUser } from '../../support/etcd/logins.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually, eventuallySucceeds } from '../../support/eventually.js';
import { startMemberHosts } from '../../support/hosts/member-hosts.js';
import { runProgram } from '../../support/program/run-program.js';
import { everyKey, startHost } from './rescue-host.js';
import { connect } from './stopped-member.js';

/** Starts members with authentication. This host's unit names all of them. */
async function startCluster(t: TestContext, version: EtcdVersion, count = 3) {
  const started = await startHost(t, version, count, [], rootUser);
  const { members } = await started.client.cluster.memberList();
  await started.configure(
    '',
    `--initial-cluster=${members.map(({ name, peerURLs }) => `${name}=${peerURLs[0]}`)}`,
  );
  return { ...started, login: await createLoginFlags(started.host.root, rootUser) };
}

for (const version of loginVersions) {
  test(`etcd ${version}: a repair checks the login first, and a learner that refuses logins responds`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { etcd, data, env, login, run, powerOff, start } = await startCluster(t, version);
    await etcd.etcdctl('user', 'add', 'ann:x');
    await etcd.etcdctl('put', 'k', 'v');
    await powerOff();
    await rm(join(data, 'member/wal'), { recursive: true });
    for (const endpoint of etcd.endpoints.slice(1)) {
      const other = connect(t, endpoint, rootUser);
      await eventuallySucceeds('the others have a leader', () => other.kv.range(everyKey));
    }
    for (const command of ['repair', 'rejoin']) {
      for (const flags of [[], ['--user=root:wrong'], ['--user=ann:x']]) {
        const { code, stdout, stderr } = await run(command, '--dry-run', ...flags);
        assert.equal(code, 1, stdout);
        assert.match(stderr, /--user/u);
        assert.doesNotMatch(stdout, /--new-cluster/u);
      }
    }
    const planned = await run('repair', '--dry-run', ...login);
    assert.equal(planned.code, 0, planned.stdout + planned.stderr);
    const joined = await run('rejoin', '--yes', ...login);
    assert.equal(joined.code, 0, joined.stderr);
    await start();

    // The password is typed once, and serves all connections of the repair.
    const stdin = Object.assign(new PassThrough(), { isTTY: true });
    stdin.write(`${rootUser.password}\n`);
    const io = {
      stdin,
      stdout: new PassThrough(),
      stderr: new PassThrough(),
      env,
      signal: t.signal,
      now: Date.now,
    };
    const request = createOwnRequest({ flags: new Map([['user', 'root']]), operands: [], rest: [], io });
    await eventually('the learner responds', () => checkCondition({ kind: 'member-responds' }, request));
    assert.equal(await checkCondition({ kind: 'member-serves' }, request), false);
    const own = await run('member', 'promote', 'm1', '--dry-run', ...login);
    assert.equal(own.code, 0, own.stderr);

    const { leader, header } = await connect(t, etcd.endpoints[1], rootUser).maintenance.status();
    const follower = etcd.endpoints[leader === header?.memberId ? 2 : 1];
    // The hard route: a follower of 3.5 drops the login, and a learner of 3.6 does not even tell its status.
    const route = version === '3.5' ? [`--endpoints=${follower}`] : [];
    const promoted = await run('member', 'promote', 'm1', '--wait', '--yes', ...route, ...login);
    assert.equal(promoted.code, 0, promoted.stderr);
    await eventually('the member serves', () => checkCondition({ kind: 'member-serves' }, request));
    assert.equal((await connect(t, etcd.endpoints[0], rootUser).kv.range(everyKey)).count, 1);
  });

  test(`etcd ${version}: without a quorum no login works, and triage still names the lost quorum`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { etcd, login, peerUrl, run, powerOff, start } = await startCluster(t, version);
    await powerOff();
    await start();
    await Promise.all([etcd.kill(1), etcd.kill(2)]);
    const stranger = connect(t, etcd.endpoints[0]);
    await eventuallySucceeds('m1 has no leader', () =>
      assert.rejects(stranger.kv.range(everyKey), { kind: 'no-leader' }),
    );
    const { stdout } = await run('triage', '-w', 'json', ...login);
    assert.match(stdout, /quorum is lost: m2 and m3 do not respond/u);
    assert.doesNotMatch(stdout, /no-member-responds/u);
    const planned = await run('repair', '--new-cluster', '--dry-run', `--user=root:${rootUser.password}`);
    assert.equal(planned.code, 0, planned.stdout + planned.stderr);
    assert.ok(planned.stdout.includes(`repair --join ${peerUrl} --user=root\n`), planned.stdout);
    assert.ok(!planned.stdout.includes(rootUser.password));
  });

  test(`etcd ${version}: the lost quorum is named if this member was restarted, and the other serves no login`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { etcd, login, words, run, powerOff } = await startCluster(t, version, 5);
    await Promise.all([etcd.kill(2), etcd.kill(3), etcd.kill(4), powerOff()]);
    const waiting = launchEtcd(findEtcd(version)?.etcd ?? '', words, undefined, 'is starting a new election');
    t.after(() => waiting.end('SIGKILL'));
    await waiting.ready;
    const stranger = connect(t, etcd.endpoints[1]);
    await eventuallySucceeds('m2 has no leader', () =>
      assert.rejects(stranger.kv.range(everyKey), { kind: 'no-leader' }),
    );
    // The waiting member accepts connections, and never responds.
    const timeouts = ['--dial-timeout=2s', '--command-timeout=5s'];
    const { stdout } = await run('triage', '-w', 'json', ...timeouts, ...login);
    assert.equal(JSON.parse(stdout).findings[0].code, 'quorum-lost', stdout);
  });

  test(`etcd ${version}: a refusal says that the certificate's name was the user`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { directory, environment: env } = await startMemberHosts(t, version, [], rootUser);
    for (const line of ['get k', `snapshot save ${directory}/s.db`, 'member remove m3 --dry-run']) {
      const { code, stderr } = await runProgram(line.split(' '), { env });
      assert.equal(code, 1, line);
      assert.match(stderr, /--user.*The user was etcd, the common name/u);
    }
  });

  test(`etcd ${version}: the manual's recipe resets a lost root password`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version, members: 2, auth: { rootPassword: 'lost' } });
    t.after(etcd.stop);
    await etcd.etcdctl('put', 'k', 'v');
    const [endpoint = ''] = etcd.endpoints;
    const { stderr } = await runProgram([
      'snapshot',
      'save',
      join(etcd.directory, 's.db'),
      `--endpoints=${endpoint}`,
    ]);
    const page = /lost root password, see (\S+\.md)/u.exec(stderr)?.[1] ?? assert.fail(stderr);
    const recipe = (await readFile(new URL(`../../../${page}`, import.meta.url), 'utf8'))
      .replaceAll('127.0.0.1:2379', new URL(endpoint).host)
      .replaceAll(/root\.(?:crt|key)/gu, `${etcd.directory}/$&`);
    const findWords = (line: RegExp) => line.exec(recipe)?.[0].split(' ') ?? assert.fail(line.source);
    execFileSync('openssl', findWords(/req -x509.*/u), { stdio: 'pipe' });
    await etcd.terminate(0);
    await etcd.restartMember(0, findWords(/--listen-client-urls=.*/u));
    const reset = await runProgram([...findWords(/ctl user passwd root.*/u), '--interactive=false'], {
      stdin: 'new\n',
    });
    assert.equal(reset.code, 0, reset.stderr);
    await etcd.terminate(0);
    await etcd.restartMember(0);
    assert.equal((await connect(t, endpoint, { name: 'root', password: 'new' }).kv.range(everyKey)).count, 1);
  });
}

for (const version of loginVersions) {
  test(`etcd ${version}: the command in an error keeps the login, and runs`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { etcd } = await startHost(t, version, 1, [], rootUser);
    const env = { ETCDCTL_ENDPOINTS: etcd.endpoints.join(), ETCDCTL_USER: `root:${rootUser.password}` };
    const { stderr } = await runProgram(['user', 'delete', 'nobody', '--dry-run'], { env });
    // The login stays in its variable, which also holds the password.
    assert.match(stderr, /etcdscope user list --endpoints=\S+ shows/u);
    assert.equal((await runProgram(['user', 'list'], { env })).code, 0);
    const typed = await runProgram(['user', 'delete', 'nobody', '--dry-run', '--user=root'], { env });
    assert.match(typed.stderr, /etcdscope user list --endpoints=\S+ --user=root shows/u);
    assert.equal((await runProgram(['user', 'list', '--user=root'], { env })).code, 0);
    assert.match((await runProgram(['user', 'list', '--user=roo'], { env })).stderr, /no password/u);
    await etcd.etcdctl('put', 'k', 'run etcdscope triage');
    assert.match((await runProgram(['get', 'k'], { env })).stdout, /^run etcdscope triage$/mu);
  });
}
