import assert from 'node:assert/strict';
import { test } from 'node:test';
import { emptyFolder } from '../../support/empty-folder.js';
import { openMembers } from '../../support/program/open-members.js';
import { membersOf, openShell, type Shell, temporaryDataGone } from '../../support/program/shell.js';

async function confirmPlan(shell: Shell): Promise<void> {
  await shell.see('Type local to confirm');
  shell.type('local\r');
  const result = await shell.see(/─ (done|failed)/u);
  assert.match(result, /─ done/u);
  assert.doesNotMatch(result, /start it on/u);
  shell.type('\x1b');
  await shell.unsee('─ done');
}

async function quit(shell: Shell): Promise<void> {
  shell.type('\x03');
  assert.equal(await shell.backInShell(), 0);
}

test('N starts a second member next to a single local member', async (t) => {
  const shell = await openShell(t, ['local']);
  await shell.see(/4:?Members/u);
  shell.type('4');
  await shell.see('1 of 1 member responding');
  shell.type('N\r');
  await confirmPlan(shell);
  await shell.see(/local2 +(follower|leader)/u);
  assert.equal(membersOf(await shell.programPid()).length, 2);
  await quit(shell);
  await temporaryDataGone(shell.directory);
});

test('a kept cluster starts again with the added member, and without the removed member', async (t) => {
  const flags = ['--data-dir', await emptyFolder(t)];
  const shell = await openMembers(t, flags);
  shell.type('N\r');
  await confirmPlan(shell);
  await shell.see(/❯. local1 .*local4 +(follower|leader)/su);
  shell.type('\x1b[3~');
  await confirmPlan(shell);
  await quit(shell);
  const again = await openMembers(t, flags);
  assert.doesNotMatch(await again.see(/local4 +(follower|leader)/u), /local1/u);
  await quit(again);
});
