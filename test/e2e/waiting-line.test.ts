import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { haveEtcd } from '../support/etcd/etcd-binaries.js';
import { startEtcd } from '../support/etcd/start-etcd.js';
import { bundle } from '../support/program/bundle.js';
import { openCommand, openTerminal } from '../support/program/terminal.js';

const waiting = /working \(\d+ s\)/u;
const waitingLonger = /working \((?:[3-9]|\d{2,}) s\)/u;

/** Starts a member that does not respond until `resume` is called. */
async function startPausedEtcd(t: TestContext) {
  const etcd = await startEtcd({ version: '3.4' });
  t.after(etcd.stop);
  await etcd.etcdctl('put', '/a/b', 'one');
  const [pid] = etcd.pids();
  assert.ok(pid !== undefined);
  process.kill(pid, 'SIGSTOP');
  return { flags: ['--endpoints', etcd.endpoints.join(',')], resume: () => process.kill(pid, 'SIGCONT') };
}

test('a command that waits shows a line on the terminal, and erases it before its output', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const { flags, resume } = await startPausedEtcd(t);
  const runs = [
    { terminal: openTerminal(['tree', '/', '--depth=3', ...flags]), screen: 'a/  1 key\n  b' },
    {
      terminal: openCommand('sh', [
        '-c',
        '"$@" | cat',
        'sh',
        process.execPath,
        bundle,
        'get',
        '/a/b',
        ...flags,
      ]),
      screen: '/a/b\none',
    },
  ];
  await Promise.all(runs.map(({ terminal }) => terminal.see(waiting)));
  resume();
  for (const { terminal, screen } of runs) {
    await terminal.until('only the output', (shown) => shown.trimEnd() === screen);
    assert.equal(await terminal.exited, 0);
  }
});

test('the line leaves a prompt, a watch and a terminal without cursor movement alone', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const { flags } = await startPausedEtcd(t);
  const prompt = openTerminal(['get', '/a/b', '--user', 'ann', ...flags]);
  const dumb = openTerminal(['get', '/a/b', ...flags], { env: { TERM: 'dumb' } });
  const watch = openTerminal(['watch', '/a/', ...flags]);
  await prompt.see('Password of ann:');
  const clock = openTerminal(['get', '/a/b', ...flags]);
  t.after(() => {
    for (const terminal of [prompt, dumb, watch, clock]) {
      terminal.kill('SIGKILL');
    }
  });
  await clock.see(waitingLonger);
  assert.equal(prompt.screen().trimEnd(), 'Password of ann:');
  assert.doesNotMatch(dumb.written() + watch.screen(), waiting);
});
