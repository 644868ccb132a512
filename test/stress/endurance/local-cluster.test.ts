import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { openMembers } from '../../support/program/open-members.js';
import {
  childrenOf,
  gone,
  membersOf,
  temporaryData,
  temporaryDataGone,
} from '../../support/program/shell.js';

test('a local cluster of three shows the loss of a member, and ends without a trace', async (t) => {
  const shell = await openMembers(t);
  const members = membersOf(await shell.programPid());
  assert.equal(members.length, 3);
  const [first = 0] = members;
  process.kill(first, 'SIGKILL');
  await shell.see(/2\/3 members/u);
  await shell.see(/local\d +crashed/u);
  shell.type('q');
  assert.equal(await shell.backInShell(), 0);
  await temporaryDataGone(shell.directory);
});

test('variables for another etcd in the shell do not change a local cluster', async (t) => {
  const other = temporaryDirectory(t);
  const shell = await openMembers(t, [], {
    ETCD_NAME: 'other',
    ETCD_DATA_DIR: join(other, 'data'),
    ETCD_LISTEN_CLIENT_URLS: `unix://${join(other, 'socket')}`,
    // A member that takes this one ignores all its flags.
    ETCD_CONFIG_FILE: join(other, 'missing.yaml'),
  });
  await shell.see(/local1.*local2.*local3/su);
  const members = membersOf(await shell.programPid());
  assert.equal(members.length, 3);
  for (const pid of members) {
    assert.doesNotMatch(readFileSync(`/proc/${pid}/environ`, 'utf8'), /(^|\0)ETCD_/u);
  }
  assert.deepEqual([existsSync(join(other, 'data')), existsSync(join(other, 'socket'))], [false, false]);
  shell.type('q');
  assert.equal(await shell.backInShell(), 0);
});

test('members are killed, started, paused and cut off from the Members pane', async (t) => {
  const shell = await openMembers(t);
  shell.type('K\r');
  await shell.see(/✖ local1 +killed/u);
  await shell.see(/local[23] +leader/u);
  shell.type('s');
  await shell.see(/● local1 +follower/u);
  shell.type(' \r');
  await shell.see(/✖ local1 +paused/u);
  shell.type(' ');
  await shell.see(/● local1 +follower/u);
  shell.type('x');
  await shell.see('Network of local1');
  shell.type('a');
  await shell.see(/to local3 +▲ cut/u);
  shell.type('\x1b');
  await shell.see(/local1 sees no leader/u);
  shell.type('xa');
  await shell.see(/to local3 +● works/u);
  shell.type('\x1b');
  await shell.see('● healthy');
  shell.type('q');
  assert.equal(await shell.backInShell(), 0);
  await temporaryDataGone(shell.directory);
});

test('a cluster whose inspector is killed leaves nothing behind, not even a paused or a stopped member', async (t) => {
  const shell = await openMembers(t);
  const program = await shell.programPid();
  const members = membersOf(program);
  shell.type(' \r');
  await shell.see(/✖ local1 +paused/u);
  shell.type('js\r');
  await shell.see(/✖ local2 +stopped/u);
  assert.equal(temporaryData(shell.directory).length, 1);
  const helpers = childrenOf(program);
  process.kill(program, 'SIGKILL');
  for (const pid of [...members, ...helpers]) {
    await gone(pid);
  }
  await temporaryDataGone(shell.directory);
});
