import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { membersOf, openShell, type Shell, temporaryData } from './shell.js';

/** Opens the demo and waits until its tree is loaded. */
export async function openDemo(t: TestContext): Promise<Shell> {
  const shell = await openShell(t, ['local', '--demo']);
  await shell.see(/● etcd +▲ .*metrics-server/u);
  await shell.see('/registry/');
  return shell;
}

/** Returns the process of the demo's member, which must be the only member. */
export async function memberPid(shell: Shell): Promise<number> {
  const [member = 0, ...others] = membersOf(await shell.programPid());
  assert.notEqual(member, 0);
  assert.deepEqual(others, []);
  assert.equal(temporaryData(shell.directory).length, 1);
  return member;
}
