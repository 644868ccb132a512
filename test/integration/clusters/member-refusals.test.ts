import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { createLoginVariables, type LoginRun, testWithLogins } from '../../support/etcd/logins.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { runProgram } from '../../support/program/run-program.js';

/** Each change of the members is refused when it should be, and nothing is changed then. */

interface Refusal {
  readonly command: string;
  readonly why: RegExp;
}

const free = 'http://127.0.0.1:1';

type Cluster = RunningEtcd & { run(args: readonly string[]): ReturnType<typeof runProgram> };

async function startCluster(t: TestContext, { version, user }: LoginRun, members: number): Promise<Cluster> {
  const etcd = await startEtcd({ version, members, ...(user && { auth: { rootPassword: user.password } }) });
  t.after(etcd.stop);
  return { ...etcd, run: (args) => runProgram(args, { env: createLoginVariables(user) }) };
}

async function expectRefusals(etcd: Cluster, refusals: readonly Refusal[]): Promise<void> {
  for (const { command, why } of refusals) {
    const args = [...command.split(' '), '--yes', '--endpoints', etcd.endpoints.join()];
    const { code, stdout, stderr } = await etcd.run(args);
    assert.notEqual(code, 0, `${command}\n${stdout}`);
    assert.match(stderr, why, command);
  }
}

async function expectNeedless(etcd: Cluster, command: string, why: RegExp): Promise<void> {
  const { code, stderr } = await etcd.run([...command.split(' '), '--endpoints', etcd.endpoints.join()]);
  assert.equal(code, 0, stderr);
  assert.match(stderr, why, command);
}

const list = (etcd: Cluster): Promise<string> => etcd.etcdctl('member', 'list');

async function readPeerUrl(etcd: Cluster, name: string): Promise<string> {
  return new RegExp(`, ${name}, ([^,]+),`, 'u').exec(await list(etcd))?.[1] ?? '';
}

async function findLeader(etcd: Cluster): Promise<string> {
  const { stdout } = await etcd.run(['status', '-w', 'json', '--endpoints', etcd.endpoints.join()]);
  const { members } = JSON.parse(stdout) as { members: readonly { name: string; role: string }[] };
  return members.find(({ role }) => role === 'leader')?.name ?? '';
}

testWithLogins('all members are healthy', async (t, setup) => {
  const etcd = await startCluster(t, setup, 3);
  const before = await list(etcd);
  const url = await readPeerUrl(etcd, 'm2');
  const leader = await findLeader(etcd);
  await expectNeedless(etcd, 'member replace m3', /m3 responds and votes: it is not lost/u);
  await expectNeedless(etcd, 'member promote m3', /m3 is a voting member already/u);
  await expectNeedless(etcd, `member update m2 ${url}`, /m2 has the peer URL \S+ already/u);
  await expectNeedless(etcd, `move-leader ${leader}`, new RegExp(`${leader} is the leader already`, 'u'));
  await expectRefusals(etcd, [
    { command: `member replace m3 m4 ${free}`, why: /m3 still responds/u },
    { command: `member add m4 ${url}`, why: /m2 has the peer URL/u },
    { command: `member add m2 ${free}`, why: /a member is called m2 already/u },
    { command: `member update m3 ${url}`, why: /m2 has the peer URL/u },
    { command: 'member remove m9', why: /no member is called "m9"; the members are m1, m2, m3/u },
    { command: 'member replace m9', why: /no member is called "m9"/u },
    { command: 'member add m4 10.0.0.4', why: /is not a peer URL/u },
    { command: `member add m4,m5 ${free}`, why: /cannot be the name of a member/u },
    { command: 'member remove m3 --wait', why: /does not take --wait/u },
    { command: 'member replace', why: /member/u },
  ]);
  assert.equal(await list(etcd), before);
});

testWithLogins('one of three members is lost, then two', async (t, setup) => {
  const etcd = await startCluster(t, setup, 3);
  const before = await list(etcd);
  await etcd.kill(2);
  await eventually('the others have a leader', async () => ['m1', 'm2'].includes(await findLeader(etcd)));
  await expectRefusals(etcd, [
    { command: 'member remove m1', why: /removing m1 leaves 1 of 2; 2 are needed/u },
    { command: `member update m1 ${free}`, why: /1 of 3 voters respond without m1, 2 are needed/u },
    { command: 'move-leader m3', why: /m3 does not respond/u },
    { command: `member add m4 ${free}`, why: /unhealthy cluster: a voting member is not connected/u },
  ]);
  await etcd.kill(1);
  await expectRefusals(
    etcd,
    ['member replace m3', 'member remove m2', `member add m4 ${free}`, `member update m3 ${free}`].map(
      (command) => ({ command, why: /no leader|no linearizable read/u }),
    ),
  );
  await etcd.restart();
  assert.equal(await list(etcd), before);
});

testWithLogins(
  'a member that runs, but cannot be reached from here, is not taken for lost',
  async (t, setup) => {
    const etcd = await startCluster(t, setup, 3);
    await etcd.terminate(2);
    await etcd.restart([`--advertise-client-urls=${free}`]);
    const endpoints = etcd.endpoints.slice(0, 2).join();
    const { code, stderr } = await etcd.run(['member', 'replace', 'm3', '--yes', '--endpoints', endpoints]);
    assert.equal(code, 1);
    assert.match(stderr, /m3 runs: m\d.* from it\. Only this host cannot reach it/u);
    assert.match(await list(etcd), /, started, m3,/u);
  },
);

testWithLogins('a learner waits, and the only voting member stays', async (t, setup) => {
  const etcd = await startCluster(t, setup, 1);
  await expectRefusals(etcd, [{ command: 'member remove m1', why: /m1 is the only voting member/u }]);
  await etcd.etcdctl('member', 'add', 'm2', '--learner', `--peer-urls=${free}`);
  const before = await list(etcd);
  const id = /^(\w+), unstarted/mu.exec(before)?.[1] ?? '';
  await expectRefusals(etcd, [
    { command: 'member add m3 http://127.0.0.1:2', why: /is being added: start or remove it first/u },
    { command: `member promote ${id}`, why: /the progress of \S+ is not known/u },
    { command: `move-leader ${id}`, why: /does not respond/u },
  ]);
  const refusal = await etcd.run(['member', 'add', 'm2', free, '--yes', `--endpoints=${etcd.endpoints[0]}`]);
  assert.notEqual(refusal.code, 0);
  const hint = /continue with "etcdscope ([^"]+)"/u.exec(refusal.stderr)?.[1] ?? refusal.stderr;
  assert.ok(hint.startsWith(`member promote ${id} --wait --endpoints=${etcd.endpoints[0]}`), hint);
  // The same shell still has the login in its variables.
  const typed = await etcd.run([...hint.split(' '), '--dry-run']);
  assert.equal(typed.code, 0, typed.stderr);
  assert.equal(await list(etcd), before);
});
