import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chooseVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { createLoginFlags, listLoginRuns, testWithLogins } from '../../support/etcd/logins.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import {
  type MemberHosts,
  startLoggedInHosts,
  startMemberHosts,
  startNewHost,
} from '../../support/hosts/member-hosts.js';
import { runProgram, startProgram } from '../../support/program/run-program.js';
import { openShell } from '../../support/program/shell.js';
import { problemsIn, triage, triageOnHost } from '../../support/triage/run-triage.js';

async function loseHost({ etcd }: MemberHosts, member: number): Promise<void> {
  await etcd.kill(member);
  await etcd.removeData(member);
}

async function assertWell({ etcd, certificates }: MemberHosts, login: readonly string[] = []): Promise<void> {
  const list = await etcd.etcdctl('member', 'list');
  assert.match(list, /, started, m3, .*, false$/mu);
  assert.equal(list.trim().split('\n').length, 3);
  const [, , own = ''] = etcd.endpoints;
  const { stdout } = await runProgram(['get', 'k', '--endpoints', own, ...certificates, ...login]);
  assert.equal(stdout, 'k\nv\n');
  assert.deepEqual(problemsIn(await triage(etcd.endpoints, [...certificates, ...login])), []);
}

for (const { version, title, user } of listLoginRuns(['3.4', '3.6', '3.7'])) {
  test(`${title}: a lost member is replaced by the lines that are printed, typed as they stand`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const hosts = await startMemberHosts(t, version, [], user);
    const login = await createLoginFlags(hosts.directory, user);
    await hosts.etcd.etcdctl('put', 'k', 'v');
    await loseHost(hosts, 2);
    const replacing = hosts.type(`etcdscope member replace m3 --yes ${login.join(' ')}`);
    await startNewHost(hosts, replacing);
    assert.match(replacing.output(), /2 of 3 voters respond; removing m3 leaves 2 of 2; then none may fail/u);
    await assertWell(hosts, login);
    const steps = ['confirm', 'remove-member', 'add-member', 'await-member', 'promote-member'];
    assert.deepEqual(await hosts.readActions(), steps);

    const again = await runProgram(['member', 'replace', 'm3', '--yes', '-w', 'json', ...login], {
      env: hosts.environment,
    });
    assert.equal(again.code, 0, again.stderr);
    assert.equal(JSON.parse(again.stdout).outcome, 'needless');
  });
}

for (const version of chooseVersions(['3.4', '3.6'])) {
  test(`etcd ${version}: new members get the quota of the cluster, also where its files are not`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const quota = '--quota-backend-bytes=8589934592';
    const etcd = await startEtcd({ version, members: 2, flags: [quota] });
    t.after(() => etcd.stop());
    const endpoints = `--endpoints=${etcd.endpoints[0]}`;
    const add = ['member', 'add', 'm3', 'http://127.0.0.1:2390', '--dry-run', '-w', 'json', endpoints];
    assert.match((await runProgram(add)).stdout, new RegExp(quota, 'u'));
  });
}

for (const action of ['confirm', 'remove-member', 'add-member'] as const) {
  testWithLogins(`killed after ${action}, the same command continues`, async (t, setup) => {
    const hosts = await startLoggedInHosts(t, setup);
    await hosts.etcd.etcdctl('put', 'k', 'v');
    await loseHost(hosts, 2);
    const args = ['member', 'replace', 'm3', '--yes'];
    const killed = startProgram(args, { env: hosts.environment });
    await eventually(`${action} is in the audit log`, async () =>
      (await hosts.readActions()).includes(action),
    );
    killed.signal('SIGKILL');
    await killed.finished;

    const rest = hosts.type(`etcdscope ${args.join(' ')}`);
    await startNewHost(hosts, rest);
    if (action !== 'confirm') {
      assert.match(rest.output(), /m3 is removed already\. m3 is (?:not )?added/u);
    }
    await assertWell(hosts);
  });
}

test('a wait that is stopped says how to continue, and triage names the learner', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const hosts = await startMemberHosts(t, '3.6');
  await hosts.etcd.etcdctl('put', 'k', 'v');
  await loseHost(hosts, 2);
  const waiting = startProgram(['member', 'replace', 'm3', '--yes'], { env: hosts.environment });
  await waiting.see('--initial-cluster-state=existing');
  waiting.signal('SIGINT');
  const stopped = await waiting.finished;
  assert.notEqual(stopped.code, 0);
  assert.match(stopped.stdout, /stopped as asked, after 2 of 4 steps\. Run it again to resume/u);

  const { findings } = await triageOnHost(hosts.environment['ETCDSCOPE_ROOT'] ?? '');
  const learner = findings.find(({ code }) => code === 'member-never-started');
  const [promote = ''] = learner?.commands ?? [];
  assert.match(promote, /^ETCDSCOPE_ROOT=\S+ etcdscope member promote [\da-f]+ --wait/u);
  const rest = hosts.type(`${promote} --yes`);
  await startNewHost(hosts, rest);
  assert.match(rest.output(), /--name=m3/u, 'the audit log remembers the name');
  await assertWell(hosts);
});

test('the inspector replaces a lost member', async (t) => {
  if (!haveEtcd(t, '3.7')) {
    return;
  }
  const hosts = await startMemberHosts(t, '3.7');
  await hosts.etcd.etcdctl('put', 'k', 'v');
  await loseHost(hosts, 2);
  const { environment: env } = hosts;
  const shell = await openShell(t, ['--write'], { columns: 120, rows: 40, env });
  await shell.see(/m3 does not respond/u);
  shell.type('4');
  await shell.see(/2 of 3 members responding/u);
  shell.type('jj');
  await shell.see(/R replace/u);
  shell.type('R');
  await shell.see(/New member: m3 http\S+▏/u);
  shell.type('\r');
  await shell.see(' to confirm:');
  shell.type('\x0f');
  await shell.see(/removing m3 leaves 2 of 2/u);
  shell.type('\x0f');
  const plan = await shell.see(/Type \S+ to confirm:/u);
  shell.type(`${/Type (\S+) to confirm:/u.exec(plan)?.[1] ?? ''}\r`);
  await shell.see(/m3 has not started yet.*--initial-cluster-state=existing/su);
  shell.type('c');
  const copied = await eventually(
    'the lines are copied',
    () => /\x1b\]52;c;([\w+/=]+)/u.exec(shell.written())?.[1],
  );
  hosts.type(Buffer.from(copied, 'base64').toString());
  await shell.see(/Replace m3 ─ done/u);
  await assertWell(hosts);
});
