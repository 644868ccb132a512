import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { type TestContext, test } from 'node:test';
import { treeCommand } from '../../../source/commands/read/tree.js';
import { findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { runCommand } from '../../support/program/run-command.js';
import { openTerminal, type Terminal } from '../../support/program/terminal.js';

function openInspector(t: TestContext, etcd: RunningEtcd, ...flags: readonly string[]): Terminal {
  const env = { HOME: etcd.directory, XDG_STATE_HOME: etcd.directory };
  const terminal = openTerminal([`--endpoints=${etcd.endpoints[0]}`, ...flags], {
    columns: 80,
    rows: 30,
    env,
  });
  t.after(() => terminal.kill('SIGKILL'));
  return terminal;
}

/** Confirms the plan with this title, and closes its result. */
async function confirmPlan(terminal: Terminal, title: string): Promise<void> {
  await terminal.see(title);
  const [, name] = /Type (\S+) to confirm/u.exec(await terminal.see(' to confirm')) ?? [];
  terminal.type(`${name}`);
  await terminal.see(`confirm: ${name}`);
  terminal.type('\r');
  await terminal.see(/─ done/u);
  terminal.type('\x1b');
  await terminal.unsee(/─ done/u);
}

async function answer(terminal: Terminal, label: string, text: string): Promise<void> {
  await terminal.see(label);
  terminal.type(text);
  await terminal.see(/\S▏/u);
  terminal.type('\r');
}

/** Lets etcdctl campaign, and returns the leases in the order in which it joined. */
async function campaign(
  t: TestContext,
  etcd: RunningEtcd,
  count: number,
  joined: readonly string[] = [],
): Promise<readonly string[]> {
  const leases = [...joined];
  while (leases.length < count) {
    const args = [`--endpoints=${etcd.endpoints[0]}`, 'elect', '/leader', 'me'];
    const child = spawn(findEtcd(etcd.version)?.etcdctl ?? '', args, { stdio: 'ignore' });
    t.after(() => child.kill('SIGKILL'));
    await eventually('a new candidate', async () => {
      const keys = await etcd.etcdctl('get', '/leader/', '--prefix', '--keys-only');
      const added = keys.match(/[0-9a-f]{13,}/gu)?.filter((each) => !leases.includes(each)) ?? [];
      leases.push(...added);
      return added.length > 0;
    });
  }
  return leases;
}

// Listings of etcd 3.7 have no leases.
test('etcd 3.7: elections, leases, users and a restricted tree on the screen', async (t) => {
  if (!haveEtcd(t, '3.7')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.7', flags: ['--bcrypt-cost=4'] });
  t.after(etcd.stop);
  const [first, second] = await campaign(t, etcd, 2);
  // The holder's key is now the one that changed last.
  await etcd.etcdctl('put', `/leader/${first}`, 'proclaimed', '--ignore-lease');
  const screen = openInspector(t, etcd, '--write');

  await t.test('the next candidate holds once the lease of the leader is revoked', async () => {
    await screen.see(/1:?Keys/u);
    screen.type('1');
    await screen.see(new RegExp(`${first} +holder.*\\n.*${second} +waits #1`, 'u'));
    screen.type('X');
    await screen.see(new RegExp(`❯ ${first?.padStart(16, '0')} +1 m `, 'u'));
    screen.type('x');
    await confirmPlan(screen, 'Revoke lease');
    await screen.see('Leases of etcd ─ 1');
    screen.type('\x1b');
    await screen.see(new RegExp(`${second} +holder`, 'u'));
  });

  await t.test('a holder that has lost its lease is marked, also by the command', async () => {
    const [, third] = await campaign(t, etcd, 2, [`${second}`]);
    await etcd.etcdctl('put', `/leader/${second}`, 'stuck');
    await screen.see(/holder, no lease.*\n.*waits #1/u);
    const { stdout } = await runCommand(treeCommand, etcd, '/leader/');
    assert.equal(stdout, `${second}  holder, no lease\n${third}  waits #1\n`);
  });

  await t.test('a new user has its password and the permission of its role', async () => {
    await etcd.etcdctl('role', 'add', 'app');
    screen.type('U');
    await screen.see('❯ role app');
    screen.type('a');
    await answer(screen, 'Permission for app', 'read test1*');
    await confirmPlan(screen, 'Grant read test1… to role app');
    screen.type('n');
    await answer(screen, 'Name of the new user', 'ann');
    await answer(screen, 'New password of ann', 'hunter2');
    await answer(screen, 'The same again', 'hunter2');
    await confirmPlan(screen, 'Add user ann');
    await screen.see(/user ann.*\n.*❯ role app/u);
    screen.type('k');
    await screen.see('ann may read nothing');
    screen.type('a');
    await answer(screen, 'Role for ann', 'app');
    await confirmPlan(screen, 'Grant role app to ann');
    await screen.see('ann may read test1…');
    assert.doesNotMatch(screen.written(), /hunter2/u);
  });

  await t.test('that user sees the keys of a prefix that is no directory', async () => {
    await etcd.etcdctl('put', 'test1.1', 'a');
    await etcd.etcdctl('put', 'test2', 'b');
    await etcd.etcdctl('user', 'add', 'root:x');
    screen.type('A');
    await answer(screen, 'Password of root', 'x');
    await screen.see('ctrl+o details');
    screen.type('\x0f');
    await screen.see('the password matches');
    screen.type('\x0f');
    await confirmPlan(screen, 'Turn authentication on');
    const ann = openInspector(t, etcd, '--user=ann:hunter2');
    await ann.see(/1:?Keys/u);
    ann.type('1');
    await ann.see(/test1\.1 +a .*\n.*only what this user may read/u);
  });
});
