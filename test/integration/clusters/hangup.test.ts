import assert from 'node:assert/strict';
import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { eventually } from '../../support/eventually.js';
import { openTerminal, type Terminal } from '../../support/program/terminal.js';
import { everyKey, startHost } from './rescue-host.js';
import { connect, writeLate } from './stopped-member.js';

/** Closes the terminal, and sends SIGHUP to the process group until the program has ended. */
async function dropConnection(terminal: Terminal): Promise<void> {
  terminal.closeWindow();
  const burst = setInterval(() => {
    try {
      process.kill(-terminal.pid, 'SIGHUP');
    } catch {
      // The program has just ended.
    }
  }, 2);
  await terminal.exited;
  clearInterval(burst);
}

for (const [command, members, step] of [
  ['rescue', 1, 1],
  ['rejoin', 3, 1],
  ['rejoin', 3, 2],
  ['rejoin', 3, 3],
] as const) {
  test(`step ${step} of ${command} is audited after a dropped connection, and a second run ends the work`, async (t) => {
    if (!haveEtcd(t, '3.6')) {
      return;
    }
    const { etcd, host, client, data, env, run, configure, powerOff, start } = await startHost(
      t,
      '3.6',
      members,
    );
    await writeLate(client);
    const { kvs } = await client.kv.range(everyKey);
    const peers = (await client.cluster.memberList()).members.map(
      ({ name, peerURLs }) => `${name}=${peerURLs}`,
    );
    await configure('', `--initial-cluster=${peers}`);
    await powerOff();
    const argv = [command, `--endpoints=${etcd.endpoints.at(-1)}`];
    if (command === 'rejoin') {
      await rm(join(data, 'member'), { recursive: true });
      const other = connect(t, etcd.endpoints.at(-1));
      await eventually('the others have a leader', () => other.kv.range(everyKey).catch(() => false));
    }
    const terminal = openTerminal([...argv, '--yes'], { env });
    t.after(() => terminal.kill('SIGKILL'));
    await terminal.see(new RegExp(`step ${step} of \\d: .* …|^etcdscope: `, 'mu'));
    await dropConnection(terminal);

    const audit = await readFile(join(host.root, 'etcdscope/audit.log'), 'utf8');
    assert.ok((audit.match(/"outcome":"(?:done|failed)"/gu)?.length ?? 0) >= step, audit);
    assert.ok(!(await readdir(data)).includes('etcdscope.tmp'));
    const again = await run(...argv, '--yes');
    assert.equal(again.code, 0, again.stderr);
    await start();
    const own = connect(t, etcd.endpoints[0]);
    const after = await eventually('m1 has its keys', async () => {
      const response = await own.kv.range({ ...everyKey, serializable: true }).catch(() => undefined);
      return response?.kvs.length === kvs.length && response.kvs;
    });
    assert.deepEqual(after, kvs);
  });
}

for (const isFrozen of [false, true]) {
  const outcome = isFrozen ? 'ends on SIGTERM although its step hangs' : 'cleans up and audits its step';
  test(`after a dropped connection, the inspector ${outcome}`, async (t) => {
    if (!haveEtcd(t, '3.6')) {
      return;
    }
    const { etcd, host, client, env } = await startHost(t, '3.6', 1);
    const terminal = openTerminal(['--write', `--endpoints=${etcd.endpoints[0]}`], { env, rows: 60 });
    t.after(() => terminal.kill('SIGKILL'));
    await terminal.see('m1');
    terminal.type(':check-perf');
    await terminal.see('check-perf');
    terminal.type('\r');
    await terminal.see(/\bxl\b/u);
    terminal.type('\r');
    const [, name = ''] = /Type (\S+) to confirm/u.exec(await terminal.see(' to confirm')) ?? [];
    terminal.type(name);
    await terminal.see(`to confirm: ${name}`);
    terminal.type('\r');
    const countKeys = async () => (await client.kv.range({ ...everyKey, countOnly: true })).count;
    await eventually('the load test writes', async () => (await countKeys()) > 0);
    if (isFrozen) {
      process.kill(etcd.pids()[0] ?? assert.fail(), 'SIGSTOP');
      setTimeout(() => terminal.kill('SIGTERM'), 200);
    }
    await dropConnection(terminal);
    const audit = await readFile(join(host.root, 'etcdscope/audit.log'), 'utf8');
    assert.equal(audit.trimEnd().split('\n').length, isFrozen ? 1 : 2, audit);
    assert.ok(isFrozen || (await countKeys()) === 0);
  });
}
