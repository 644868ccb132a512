import { type TestContext, test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { openTerminal, type Terminal } from '../../support/program/terminal.js';

async function start(t: TestContext) {
  const etcd = await startEtcd({ version: '3.7' });
  t.after(etcd.stop);
  for (const key of ['/app/host', '/app/port', '/other/a']) {
    await etcd.etcdctl('put', key, 'v');
  }
  const open = () => {
    const env = { HOME: etcd.directory, XDG_STATE_HOME: etcd.directory };
    const args = [`--endpoints=${etcd.endpoints[0]}`, '--write'];
    const terminal = openTerminal(args, { columns: 80, rows: 30, env });
    t.after(() => terminal.kill('SIGKILL'));
    return terminal;
  };
  return { etcd, open };
}

async function goToKey(terminal: Terminal, directory: string, name: string): Promise<void> {
  terminal.type(`:key ${directory}${name}\r`);
  await terminal.see(new RegExp(`❯ +${name} `, 'u'));
}

/** Replaces the suggested name, takes the defaults of the other questions, and runs the plan. */
async function write(terminal: Terminal, shortcut: string, name: string, defaults = ''): Promise<void> {
  terminal.type(shortcut);
  await terminal.see('▏');
  terminal.type(`\x15${name}\r${defaults}`);
  const [, answer] = /Type (\S+)/u.exec(await terminal.see(/Type .* to confirm/u)) ?? [];
  terminal.type(`${answer}\r`);
  await terminal.see(/─ done/u);
  terminal.type('\x1b');
  await terminal.unsee(/─ done/u);
}

test('the cursor follows a key that is created, duplicated or renamed, and a renamed directory', async (t) => {
  if (!haveEtcd(t, '3.7')) {
    return;
  }
  const terminal = (await start(t)).open();
  await terminal.see('healthy');
  await goToKey(terminal, '/app/', 'host');
  await write(terminal, 'N', '/new/deep/zone', '\r\r');
  await terminal.see(/▾ deep\/.*\n.*❯ +zone /u);
  await write(terminal, 'C', '/app/twin');
  await terminal.see(/❯ +twin /u);
  await write(terminal, 'M', '/other/moved');
  await terminal.see(/❯ +moved /u);
  await terminal.unsee('twin');
  terminal.type('h');
  await terminal.see(/❯▾ \/other\//u);
  await write(terminal, 'M', '/zoo/');
  await terminal.see(/❯▾ \/zoo\/ +2/u);
  await write(terminal, 'M', '/app/old-');
  await terminal.see(/❯ +old-a /u);
});

// Listings of etcd 3.7 have no leases.
test('a key leads to its lease, from Keys and from Value', async (t) => {
  if (!haveEtcd(t, '3.7')) {
    return;
  }
  const { etcd, open } = await start(t);
  const leases: string[] = [];
  for (const name of ['a', 'b', 'c']) {
    const [, id = ''] = /lease (\w+)/u.exec(await etcd.etcdctl('lease', 'grant', '600')) ?? [];
    await etcd.etcdctl('put', `/held/${name}`, 'v', `--lease=${id}`);
    leases.push(id);
  }
  const terminal = open();
  await terminal.see('healthy');
  for (const [name, typed, expected] of [
    ['b', 'X', `❯ ${leases[1]}`],
    ['c', '\r:ttl\r', `❯ ${leases[2]}`],
  ] as const) {
    await goToKey(terminal, '/held/', name);
    await terminal.see(new RegExp(`❯ +${name} +v +expires in`, 'u'));
    terminal.type(typed);
    await terminal.see(expected);
    terminal.type('\x1b');
    await terminal.unsee('Leases of etcd');
  }
  await goToKey(terminal, '/app/', 'host');
  terminal.type('X');
  await terminal.see('The key /app/host has no lease.');
});
