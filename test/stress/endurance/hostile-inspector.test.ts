import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { etcdVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { assertHarmless, fill, nasty, values } from '../../support/etcd/hostile-cluster.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { openShell, type Shell } from '../../support/program/shell.js';

/**
 * Sequences that the program sends on purpose: terminal modes, the cursor, colours, the window's title,
 * the query for the background, and copied text.
 */
const ownSequences: readonly RegExp[] = [
  /\x1b\[\?(?:25|1002|1006|1049|2004|2026)[hl]|\x1b\[2[23];2t/gu,
  /\x1b\[\d+;\d+r\x1b\[\d+H\x1b\[\d+[LM]\x1b\[r/gu,
  /\x1b\[\d{0,3}[A-H]|\x1b\[(?:2?J|[02]?K|(?:1;1)?H)/gu,
  /\x1b\[(?:[12347]|2[23479]|3[0-79]|4[0-79]|9[0-7]|10[0-7]|0)?m/gu,
  /\x1b\]2;[^\x00-\x1f\x7f-\x9f]{0,200}\x07/gu,
  /\x1b\]11;\?\x07/gu,
  /\x1b\]52;c;[A-Za-z0-9+/=]*\x07/gu,
];

const escapeKey = '\x1b';
const redraw = '\x0c';
/**
 * Time after which an escape character counts as the escape key. If other characters follow sooner, it begins
 * a sequence.
 */
const escapePauseMs = 500;
/**
 * If the program reads the escape late, it takes the redraw key for a part of a sequence. The key is then
 * pressed again after this time.
 */
const redrawAgainMs = 2_000;
const pollMs = 5;

/**
 * Presses keys one by one. After each, it waits until the screen was drawn again, so that every key is
 * handled.
 */
async function press(shell: Shell, ...keys: readonly string[]): Promise<void> {
  for (const key of keys) {
    shell.type(key);
    if (key === escapeKey) {
      await pause(escapePauseMs);
    }
    const before = shell.written().length;
    const isDrawn = (): boolean => shell.written().length > before;
    await eventually(`a response to ${JSON.stringify(key)}`, async () => {
      shell.type(redraw);
      for (let waitedMs = 0; waitedMs < redrawAgainMs && !isDrawn(); waitedMs += pollMs) {
        await pause(pollMs);
      }
      return isDrawn();
    });
  }
}

const version = etcdVersions.at(-1) ?? '3.4';
const paste = `\x1b[200~${nasty}\x1b[201~`;

test('the inspector makes all text of a hostile cluster safe, and handles every key press', async (t) => {
  if (!haveEtcd(t, version)) {
    return;
  }
  const etcd = await startEtcd({ version });
  t.after(etcd.stop);
  const endpoint = etcd.endpoints[0] ?? '';
  await fill(endpoint);
  const shell = await openShell(t, ['--endpoints', endpoint], { columns: 120, rows: 40 });
  await shell.see('/a/');
  shell.type('3');
  await shell.see(/Watch.*live/u);
  await fill(endpoint);
  await press(shell, '1', 'l');
  for (const _ of Object.keys(values)) {
    await press(
      shell,
      '1',
      'j',
      'v',
      '2',
      'f',
      'f',
      'f',
      'f',
      'f',
      'H',
      '\x17',
      'G',
      'g',
      'h',
      'd',
      'd',
      escapeKey,
      escapeKey,
    );
  }
  // Shows each value compared with the one before it.
  shell.type(':');
  await shell.see(/╭ Command/u);
  shell.type('key /registry/configmaps/a/each');
  // Wait here: characters that arrive together count as a paste, in which a line end does not submit.
  await shell.see(/: key \/registry\/configmaps\/a\/each▏/u);
  shell.type('\r');
  await shell.see(/❯ +each/u);
  shell.type('2');
  await shell.see(/Value ─ configmaps a\/each/u);
  await press(shell, 'h', 'd');
  await shell.see(/Value ─ .* ─ diff to/u);
  await press(shell, ...Object.keys(values).flatMap(() => ['h', 'j', '\r']));
  await press(shell, 'G', 'D', 'g', escapeKey, escapeKey, escapeKey);
  await press(
    shell,
    '3',
    'k',
    '\r',
    'G',
    escapeKey,
    'k',
    'k',
    '\r',
    escapeKey,
    'B',
    escapeKey,
    'Q',
    escapeKey,
    'G',
  );
  await press(shell, '1', 'G', 'l', 'v', 'k', 'l', 'j', 'j', 'v', '2', 'H', 'f', '1', 'c', '!', escapeKey);
  await press(
    shell,
    ':',
    paste,
    escapeKey,
    '/',
    paste,
    escapeKey,
    '4',
    '5',
    '6',
    '1',
    ':',
    'du',
    '\r',
    escapeKey,
    escapeKey,
  );
  shell.resize(80, 24);
  await press(shell, '1', '2', '3', '4', '5', '6', '1');
  shell.type('q');
  await shell.see('that was all.');
  const written = shell.written();
  const ours = written.slice(0, written.lastIndexOf('exit code'));
  const shown = ownSequences.reduce((rest, own) => rest.replaceAll(own, ''), ours);
  assertHarmless(shown.replaceAll(/[\r\n]/gu, ''), 'the inspector');
});
