import assert from 'node:assert/strict';
import { chmod, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { describe, test } from 'node:test';
import { emptyFolder } from '../../support/empty-folder.js';
import { nasty, values } from '../../support/etcd/hostile-cluster.js';
import { eventually } from '../../support/eventually.js';
import { demoCluster } from '../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../support/inspector/fake-client.js';
import { type Screen, withScreen } from '../../support/inspector/harness.js';
import { unseenCharacter } from '../../support/nasty-text.js';

const sizes = [
  [80, 24],
  [120, 40],
] as const;

/** A notice covers up to three lines of the panes. */
const notice = /^ [✔▲✖] .*(?:\n {3}\S.*){0,2}\n?/gmu;

/** Checks that every line is inside its frame, and that no text from the cluster controlled the terminal. */
function assertWhole(screen: Screen, rows: number, after: string): void {
  const panes = screen.lines.slice(2, rows - 1).join('\n');
  for (const line of panes.replaceAll(notice, '').trimEnd().split('\n')) {
    assert.match(line, /^[╭│╰].*[╮│╯]$/u, `${after}: the frame is whole\n${screen.frame}`);
  }
  for (const line of screen.lines) {
    assert.doesNotMatch(line, unseenCharacter, after);
  }
  assert.doesNotMatch(screen.terminal.title, /pwned/u);
  assert.deepEqual(screen.terminal.clipboard, []);
  assert.ok(screen.terminal.isAlternateScreen);
}

async function pressAll(screen: Screen, rows: number, keys: readonly string[]): Promise<void> {
  for (const key of keys) {
    await screen.press(key);
    assertWhole(screen, rows, `after ${key}`);
  }
}

async function openValue(screen: Screen, key: string): Promise<void> {
  await screen.type(`:key ${key}`);
  await screen.press('return', '2');
  await eventually(`the value of ${key} is read`, async () => {
    await screen.advance(100);
    return screen.inspector.runtime.getState().value.live.content.kind === 'present';
  });
}

const search = ['/', 'a', 'return', 'n', 'escape'];

/** One value for each kind of harm, because the frame is checked after every key press. */
const tried = ['wide', 'broken', 'map', 'nested-protobuf', 'json', 'deep-json', 'tower'] as const;

describe('hostile values in the value pane', () => {
  for (const [index, name] of tried.entries()) {
    test(`${name}: stay inside in every form, wrapped, folded and searched`, async () => {
      const value = values[name];
      assert.ok(value);
      const [columns, rows] = sizes[index % 2] ?? sizes[0];
      const client = new FakeClient({ ...demoCluster, keys: { '/a/value': value } }).up();
      await withScreen({ client, columns, rows }, async (screen) => {
        await openValue(screen, '/a/value');
        for (let form = 0; form < 5; form += 1) {
          await pressAll(screen, rows, [...search, 'ctrl+w', 'G', 'ctrl+w', '_', 'f']);
        }
        client.write('/a/value', Buffer.concat([value, Buffer.from(nasty)]), screen.clock.nowMs());
        await screen.advance(500);
        await pressAll(screen, rows, ['h', 'd', 'G', ...search, 'escape']);
      });
    });
  }

  test('stay inside where they are found by what they have in them', async () => {
    const client = new FakeClient({ ...demoCluster, keys: { '/a/value': values['wide'] ?? '' } }).up();
    await withScreen({ client, columns: 80, rows: 24 }, async (screen) => {
      await openValue(screen, '/a/value');
      for (const wanted of ['漢', '漢漢', '\u0301', 'pwned', 'e\u0301']) {
        await screen.press('/');
        await screen.paste(wanted);
        await pressAll(screen, 24, ['return', 'n', 'ctrl+w', 'n', 'N', 'ctrl+w', 'escape']);
      }
    });
  });

  test('stay inside on both sides of a conflict', async (t) => {
    const directory = await emptyFolder(t);
    const editor = path.join(directory, 'editor');
    // Without control characters: a value that has some is refused before the editor opens.
    const text = Buffer.from(values['wide'] ?? '').toString();
    const mine = [...text].filter((each) => each >= ' ' || each === '\n').join('');
    const tame = mine.replaceAll('\x7f', '');
    await writeFile(`${editor}.mine`, `${tame}\n`);
    await writeFile(editor, '#!/bin/sh\ncp "$0.mine" "$1"\n');
    await chmod(editor, 0o700);
    const environment = { EDITOR: editor, XDG_STATE_HOME: directory, XDG_RUNTIME_DIR: directory };
    const [single] = demoCluster.members;
    assert.ok(single);
    for (const [columns, rows] of sizes) {
      const cluster = {
        ...demoCluster,
        members: [single],
        leaderId: single.id,
        keys: { '/a/value': 'one\n' },
      };
      const client = new FakeClient(cluster).up();
      const options = { client, columns, rows, writable: true, environment };
      await withScreen(options, async (screen) => {
        await openValue(screen, '/a/value');
        await screen.press('e');
        const sees = (words: string) =>
          eventually(`the screen says ${words}`, async () => {
            await screen.settle();
            return screen.frame.includes(words);
          });
        await sees('Write /a/value');
        assertWhole(screen, rows, 'the plan');
        client.write('/a/value', `${tame.split('').toReversed().join('')}\n${nasty}`, screen.clock.nowMs());
        await screen.press(...Array.from({ length: 8 }, () => 'pagedown'));
        await screen.type('prod-a');
        await screen.press('return');
        await sees('Changed meanwhile');
        await pressAll(screen, rows, ['pagedown', 'pagedown', 'pageup', 'escape']);
      });
    }
  });
});
