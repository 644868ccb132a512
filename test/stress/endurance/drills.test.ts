import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { emptyFolder } from '../../support/empty-folder.js';
import { openMembers } from '../../support/program/open-members.js';
import { openShell, type Shell } from '../../support/program/shell.js';

async function openDemo(t: TestContext, members: number, flags: readonly string[] = []): Promise<Shell> {
  const shell = await openShell(t, ['local', '--demo', `--members=${members}`, ...flags]);
  await shell.see(/● etcd/u);
  shell.type('4');
  await shell.see(`${members} of ${members} member`);
  return shell;
}

/** Waits until the step has been carried out, and until every sign that the program can see is marked. */
async function finishStep(shell: Shell): Promise<void> {
  await shell.see(/⏎ (?:next step|finish)/u);
  await shell.unsee(/│ ○ [A-Zl]/u);
  shell.type('\r');
}

async function playStep(shell: Shell, action: RegExp, sign: RegExp): Promise<void> {
  await shell.see(action);
  shell.type('\r');
  await shell.see(sign);
  await finishStep(shell);
}

async function quitAfterDrill(shell: Shell, members: number): Promise<void> {
  await shell.see('The drill is over');
  await shell.see(new RegExp(`[●•] quorum ${members}/${members}.*● no alarms`, 'u'));
  shell.type('\x03');
  assert.equal(await shell.backInShell(), 0);
}

/** The shortcut of each step, and one of its signs. */
const outages: Readonly<Record<string, readonly (readonly [RegExp, RegExp])[]>> = {
  'lose-leader': [
    [/⏎ kill local/u, /✔ One of them starts an election/u],
    [/⏎ start local/u, /✔ LAG is 0/u],
  ],
  'lose-quorum': [
    [/⏎ kill local\d? and local\d/u, /✔ Writes wait and then fail/u],
    [/step (?:2 of 3|3 of 4).*⏎ start local/su, /✔ Writes work again/u],
    [/step (?:3 of 3|4 of 4).*⏎ start local/su, /✔ LAG is 0/u],
  ],
  'cut-off': [
    [/⏎ cut off local/u, /✔ LAG of local\d? grows/u],
    [/⏎ join the network/u, /✔ LAG falls to 0/u],
  ],
};

for (const members of [1, 3]) {
  for (const [drill, steps] of Object.entries(outages)) {
    test(`the drill ${drill} runs to its end in a demo of ${members}`, async (t) => {
      const shell = await openDemo(t, members);
      shell.type(`:drill-${drill}\r`);
      if (members === 1) {
        await playStep(shell, /⏎ start 2 more members/u, /✔ Each learner is promoted/u);
      }
      for (const [action, sign] of steps) {
        await playStep(shell, action, sign);
      }
      await quitAfterDrill(shell, 3);
    });
  }

  test(`the drill fill-disk runs to its end in a demo of ${members}`, async (t) => {
    const shell = await openDemo(t, members);
    shell.type(':drill-fill-disk\r');
    await playStep(shell, /⏎ fill the database/u, /✔ etcd raises the alarm NOSPACE/u);
    await shell.see('⏎ go to Actions');
    shell.type('\r');
    await shell.see(/❯ *Free space/u);
    shell.type('\r');
    await shell.see(/Snapshot: \S+▏/u);
    shell.type('\x15');
    await shell.see('Snapshot: ▏');
    shell.type(`${shell.directory}/before.db`);
    await shell.see('before.db▏');
    shell.type('\r');
    await shell.see('Type local to confirm:');
    shell.type('local');
    await shell.see('local▏');
    shell.type('\r');
    await shell.see('─ done');
    shell.type('\x1b');
    await shell.unsee('─ done');
    shell.type('4');
    await shell.see(/✔ DB is small again/u);
    await finishStep(shell);
    await quitAfterDrill(shell, members);
  });
}

test('a drill that is ended with a full disk frees the space itself', async (t) => {
  const shell = await openMembers(t);
  shell.type(':drill-fill-disk\r');
  await shell.see('⏎ fill the database');
  shell.type('\r');
  await shell.see(/✔ etcd raises the alarm NOSPACE/u);
  shell.type('D');
  await quitAfterDrill(shell, 3);
});

test('a drill that is ended while it adds members leaves no learner, and the next drill adds the rest', async (t) => {
  const shell = await openDemo(t, 1);
  shell.type(':drill-lose-leader\r');
  await shell.see('⏎ start 2 more members');
  shell.type('\r');
  await shell.see('⏎ wait');
  shell.type('D');
  await shell.see('The drill is over');
  shell.type(':drill-cut-off\r');
  await playStep(shell, /⏎ start \d more member/u, /✔ Each learner is promoted/u);
  await shell.see(/⏎ cut off local/u);
  shell.type('D');
  await quitAfterDrill(shell, 3);
});

test('no drill adds members to a data directory that is kept', async (t) => {
  const directory = await emptyFolder(t);
  const shell = await openDemo(t, 1, ['--data-dir', directory]);
  shell.type(':drill-lose-leader\r');
  await shell.see('This drill would add members');
  shell.type('\x03');
  assert.equal(await shell.backInShell(), 0);
  assert.deepEqual(readdirSync(directory), ['member']);
});
