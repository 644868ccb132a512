import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import {
  formatPrintedLogin,
  type LoginRun,
  listLoginRuns,
  testWithLogins,
} from '../../support/etcd/logins.js';
import { eventually } from '../../support/eventually.js';
import { type MemberHosts, startLoggedInHosts, startNewHost } from '../../support/hosts/member-hosts.js';
import { runProgram } from '../../support/program/run-program.js';
import { openShell } from '../../support/program/shell.js';
import { problemsIn, triage } from '../../support/triage/run-triage.js';

interface Guide {
  readonly quorum: string;
  readonly title: string;
  readonly members: readonly string[];
  readonly best: string | null;
  readonly first: readonly string[];
  readonly ways: readonly {
    readonly title: string;
    readonly steps: readonly { readonly text: string; readonly commands: string }[];
  }[];
}

async function recover({ environment: env }: MemberHosts): Promise<Guide> {
  const { code, stdout, stderr } = await runProgram(['recover', '-w', 'json'], { env });
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout) as Guide;
}

const keys = 50;

/** The first member has all data when this returns. */
async function fill({ etcd, certificates }: MemberHosts): Promise<void> {
  const puts = Array.from({ length: keys }, (_, index) => `put /app/${index} value-${index}\n`);
  await etcd.etcdctlWithInput(`\n${puts.join('')}\n\n`, 'txn');
  await etcd.etcdctl('put', '/last', 'v');
  const [first = ''] = etcd.endpoints;
  await eventually('the first member has all data', async () => {
    const { stdout } = await runProgram(['get', '/last', '--endpoints', first, ...certificates]);
    return stdout.includes('v');
  });
}

/** Two of three hosts are permanently lost. */
async function startLostCluster(t: TestContext, setup: LoginRun): Promise<MemberHosts> {
  const hosts = await startLoggedInHosts(t, setup);
  await fill(hosts);
  for (const member of [1, 2]) {
    await hosts.etcd.kill(member);
    await hosts.etcd.removeData(member);
  }
  return hosts;
}

async function assertRecovered(hosts: MemberHosts): Promise<void> {
  const { etcd, certificates } = hosts;
  await eventually('triage finds no problem', async () => {
    const { findings } = await triage(etcd.endpoints, certificates);
    return problemsIn({ code: 0, findings }).length === 0;
  });
  for (const endpoint of etcd.endpoints) {
    const args = ['get', '/app/', '--prefix', '-w', 'json', '--endpoints', endpoint, ...certificates];
    const { stdout } = await runProgram(args);
    assert.equal((JSON.parse(stdout) as { kvs: unknown[] }).kvs.length, keys, endpoint);
  }
  await etcd.etcdctl('put', '/new', 'v');
  assert.equal((await etcd.etcdctl('member', 'list')).trim().split('\n').length, 3);
}

/** Types commands that end. There is no terminal, so the rescue gets `--yes`. */
async function typeToEnd(hosts: MemberHosts, commands: string): Promise<void> {
  const typed = hosts.type(commands.replace(/^etcdscope rescue(?: --user=root)?(?= &&)/mu, '$& --yes'));
  assert.equal(await typed.ended, 0, `${commands}\n${typed.output()}`);
}

/** Types the steps for this host. The other hosts are gone. */
async function typeOwnSteps(hosts: MemberHosts, { ways }: Guide): Promise<void> {
  for (const { commands } of ways[0]?.steps.filter(({ text }) => text.startsWith('Here')) ?? []) {
    await typeToEnd(hosts, commands);
  }
}

/** Follows the comments for new hosts. */
async function addNewHosts(hosts: MemberHosts, { ways }: Guide): Promise<void> {
  const additions =
    ways[0]?.steps.flatMap(({ commands }) => /etcdscope member add .*/u.exec(commands) ?? []) ?? [];
  assert.equal(additions.length, 2);
  await eventually(
    'the rescued member serves',
    async () => (await runProgram(['health'], { env: hosts.environment })).code === 0,
  );
  for (const addition of additions) {
    await startNewHost(hosts, hosts.type(`${addition} --yes`));
  }
}

for (const setup of listLoginRuns(['3.4', '3.7'])) {
  test(`${setup.title}: two of three members are lost, and the last one continues with all data`, async (t) => {
    if (!haveEtcd(t, setup.version)) {
      return;
    }
    const hosts = await startLostCluster(t, setup);
    const guide = await recoverOnceLost(hosts);
    assert.equal(guide.title, 'the quorum is lost: 1 of 3 voting members responds, 2 are needed');
    assert.equal(guide.best, 'm1');
    await typeOwnSteps(hosts, guide);
    await addNewHosts(hosts, guide);
    await assertRecovered(hosts);
    assert.deepEqual((await hosts.readActions()).slice(0, 2), ['confirm', 'replace-data']);
    const again = hosts.type(
      guide.ways[0]?.steps.find(({ text }) => text.startsWith('Here'))?.commands ?? '',
    );
    assert.equal(await again.ended, 1, 'a second paste is refused');
    await assertRecovered(hosts);
  });
}

/** The last member believes in its leader for a moment. */
const recoverOnceLost = (hosts: MemberHosts): Promise<Guide> =>
  eventually('the quorum is lost', async () => {
    const guide = await recover(hosts);
    return guide.quorum === 'lost' && guide;
  });

testWithLogins('the last member continues alone although its cluster was out of space', async (t, setup) => {
  const hosts = await startLoggedInHosts(t, setup, ['--quota-backend-bytes=1']);
  const { etcd } = hosts;
  // etcd refuses the put also if its proposal of the alarm fails.
  await eventually('etcd raises the alarm', async () => {
    await assert.rejects(etcd.etcdctl('put', 'k', 'v'), /database space exceeded/u);
    return (await etcd.etcdctl('alarm', 'list')).includes('NOSPACE');
  });
  const [first = ''] = etcd.endpoints;
  const hasAlarm = async () =>
    (await runProgram(['health', '--endpoints', first, ...hosts.certificates])).stdout.includes('NOSPACE');
  await eventually('the first member has the alarm', hasAlarm);
  await Promise.all([etcd.kill(1), etcd.kill(2)]);
  await typeOwnSteps(hosts, await recoverOnceLost(hosts));
  await eventually('it answers alone, and still has the alarm', hasAlarm);
});

testWithLogins('no member responds, and only the files of one are left', async (t, setup) => {
  const hosts = await startLostCluster(t, setup);
  await hosts.etcd.kill(0);
  const guide = await recover(hosts);
  assert.equal(guide.title, 'no member responds');
  await typeOwnSteps(hosts, guide);
  await addNewHosts(hosts, guide);
  await assertRecovered(hosts);
});

testWithLogins(
  'the inspector leads from the finding to the guide, also without --write',
  async (t, setup) => {
    const hosts = await startLostCluster(t, setup);
    await recoverOnceLost(hosts);
    const { environment: env } = hosts;
    const shell = await openShell(t, [], { columns: 80, rows: 24, env });
    shell.type('5');
    await shell.see(/quorum is lost: m2 and m3 do not respond/u);
    shell.type('a');
    await shell.see(/the quorum is lost: 1 of 3 voting members responds, 2 are needed/u);
    await shell.see(/c copy step 1/u);
    shell.type('c');
    await shell.see(/c copy step 2/u);
    const copied = /\x1b\]52;c;([\w+/=]+)/u.exec(shell.written())?.[1] ?? '';
    const lines = Buffer.from(copied, 'base64').toString().trim().split('\n');
    assert.match(
      lines.join('\n'),
      new RegExp(`^# On the host of m2, .*:\netcdscope triage${formatPrintedLogin(setup)}$`, 'u'),
    );
    assert.equal(lines.length, 2, 'the next steps are for other hosts');
  },
);

testWithLogins('a cluster that works needs no recovery', async (t, setup) => {
  const hosts = await startLoggedInHosts(t, setup);
  const guide = await recover(hosts);
  assert.equal(guide.quorum, 'held');
  assert.deepEqual(guide.ways, []);
});
