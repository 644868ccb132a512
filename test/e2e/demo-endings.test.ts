import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memberPid, openDemo } from '../support/program/demo.js';
import { gone, temporaryDataGone } from '../support/program/shell.js';

for (const [signal, code] of [
  ['SIGTERM', 143],
  ['SIGHUP', 129],
  ['SIGINT', 130],
] as const) {
  test(`${signal} ends the demo, its member and its data, and gives the terminal back`, async (t) => {
    const shell = await openDemo(t);
    const member = await memberPid(shell);
    process.kill(await shell.programPid(), signal);
    assert.equal(await shell.backInShell(), code);
    assert.match(shell.screen(), new RegExp(`ended because of ${signal}`, 'u'));
    await gone(member);
    await temporaryDataGone(shell.directory);
  });
}

test('an inspector that is killed leaves no member and no data behind', async (t) => {
  const shell = await openDemo(t);
  const member = await memberPid(shell);
  process.kill(await shell.programPid(), 'SIGKILL');
  await gone(member);
  await temporaryDataGone(shell.directory);
});

test('a closed window ends the demo, its member and its data', async (t) => {
  const shell = await openDemo(t);
  const program = await shell.programPid();
  const member = await memberPid(shell);
  shell.closeWindow();
  await gone(program);
  await gone(member);
  await temporaryDataGone(shell.directory);
});

test('if the member of the demo dies, the inspector reports it and removes the data', async (t) => {
  const shell = await openDemo(t);
  process.kill(await memberPid(shell), 'SIGKILL');
  await shell.see(/✖|down|unreachable|refuses/u);
  shell.type('q');
  assert.equal(await shell.backInShell(), 1);
  assert.match(shell.screen(), /the local member local exited \(SIGKILL\)/u);
  await temporaryDataGone(shell.directory);
});

test('control-C ends the demo from anywhere', async (t) => {
  const shell = await openDemo(t);
  shell.type('/');
  await shell.see('typing in the text field');
  shell.type('\x03');
  assert.equal(await shell.backInShell(), 0);
  await temporaryDataGone(shell.directory);
});
