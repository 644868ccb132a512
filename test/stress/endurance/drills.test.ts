import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openMembers } from '../../support/program/open-members.js';

test('the leader is lost and comes back in a drill', async (t) => {
  const shell = await openMembers(t, ['--demo']);
  shell.type('D');
  await shell.see('Lose the quorum and come back');
  shell.type('\r');
  await shell.see(/⏎ kill local\d/u);
  shell.type('\r');
  await shell.see(/✔ One of them starts an election/u);
  await shell.see(/✔ Writes work again/u);
  shell.type('\r');
  await shell.see(/⏎ start local\d/u);
  shell.type('\r');
  await shell.see(/✔ local\d responds again/u);
  await shell.see(/✔ LAG is 0/u);
  shell.type('\r');
  await shell.see('The drill is over');
  shell.type('\x03');
  assert.equal(await shell.backInShell(), 0);
});

test('most members are lost in a drill, then a follower is cut off in another one', async (t) => {
  const shell = await openMembers(t);
  shell.type(':drill-lose-quorum\r');
  await shell.see(/⏎ kill local\d and local\d/u);
  shell.type('\r');
  await shell.see(/✔ local\d steps down/u);
  await shell.see(/✔ Writes wait and then fail/u);
  shell.type('\r');
  await shell.see(/⏎ start local\d/u);
  shell.type('\r');
  await shell.see(/✔ Writes work again/u);
  shell.type('D');
  await shell.see('The drill is over');
  await shell.see('3 of 3 members responding');

  shell.type(':drill-cut-off\r');
  await shell.see(/⏎ cut off local\d/u);
  shell.type('\r');
  await shell.see(/✔ LAG of local\d grows/u);
  await shell.see(/✔ It loses its leader/u);
  await shell.see('⏎ next step');
  shell.type('\r');
  await shell.see('⏎ join the network');
  shell.type('\r');
  await shell.see(/✔ LAG falls to 0/u);
  shell.type('\x03');
  assert.equal(await shell.backInShell(), 0);
});

test('the disk is full in a drill, and its end frees the space again', async (t) => {
  const shell = await openMembers(t);
  shell.type(':drill-fill-disk\r');
  await shell.see('⏎ fill the database');
  shell.type('\r');
  await shell.see(/✔ etcd raises the alarm NOSPACE/u);
  shell.type('D');
  await shell.see('The drill is over');
  await shell.see(/● no alarms/u);
  shell.type('\x03');
  assert.equal(await shell.backInShell(), 0);
});
