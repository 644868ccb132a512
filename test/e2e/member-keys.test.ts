import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { test } from 'node:test';
import { haveEtcd } from '../support/etcd/etcd-binaries.js';
import { startEtcd } from '../support/etcd/start-etcd.js';
import { freePorts } from '../support/network/free-ports.js';
import { openShell, type Shell } from '../support/program/shell.js';

async function confirm(shell: Shell, title: RegExp): Promise<void> {
  const plan = await shell.see(/Type \S+ to confirm:/u);
  assert.match(plan, title);
  // The whole plan has to be read before return starts it.
  shell.type('\u001b[6~\u001b[6~');
  shell.type(`${/Type (\S+) to confirm:/u.exec(plan)?.[1] ?? ''}\r`);
  await shell.see(/─ done/u);
  shell.type('\r');
  await shell.unsee(/─ done/u);
}

/** Replaces the text in the field, and enters it. */
async function enter(shell: Shell, text: string): Promise<void> {
  shell.type('\u0015');
  await shell.see(': ▏');
  shell.type(text);
  await shell.see(`${text}▏`);
  shell.type('\r');
}

test('at 80×24, the keys of the Members pane defragment, lead, move and remove a member', async (t) => {
  if (!haveEtcd(t, '3.7')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.7', members: 3 });
  t.after(etcd.stop);
  const list = () => etcd.etcdctl('member', 'list');
  const args = ['--endpoints', etcd.endpoints.join(), '--write'];
  const shell = await openShell(t, args, { columns: 80, rows: 24 });
  shell.type('4');
  const members = await shell.see(/m\d +leader/u);
  const follower = [...members.matchAll(/(m\d) +follower/gu)].at(-1)?.[1] ?? '';
  shell.type('j'.repeat(Number(follower.slice(1)) - 1));
  await shell.see(new RegExp(`❯\\S ${follower}`, 'u'));
  shell.type('F');
  await confirm(shell, new RegExp(`Defragment ${follower} .*checks passed`, 'su'));
  shell.type('L');
  await confirm(shell, new RegExp(`Make ${follower} the leader`, 'u'));
  await shell.see(new RegExp(`${follower} +leader`, 'u'));

  const [port = 0] = await freePorts(1);
  shell.type('e');
  await shell.see(/Peer URL: http\S+▏/u);
  await enter(shell, 'nonsense');
  await shell.see(/Type a peer URL, such as/u);
  await enter(shell, `http://127.0.0.1:${port}`);
  await confirm(shell, new RegExp(`Change the peer URL of ${follower}`, 'u'));
  assert.match(await list(), new RegExp(`, ${follower}, http://127\\.0\\.0\\.1:${port},`, 'u'));

  shell.type('\u001b[3~');
  await confirm(shell, new RegExp(`Remove ${follower}`, 'u'));
  // etcdctl may ask the removed member while it stops, and would wait for its response.
  await shell.see(/2 of 2 members responding/u);

  const log = await readFile(path.join(shell.directory, 'etcdscope', 'audit.log'), 'utf8');
  assert.deepEqual(
    [...log.matchAll(/"action":"([^"]+)"/gu)]
      .map(([, action]) => action)
      .filter((each) => each !== 'confirm'),
    ['defragment', 'move-leader', 'update-member', 'move-leader', 'remove-member'],
  );
});
