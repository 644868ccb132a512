import assert from 'node:assert/strict';
import { before, test } from 'node:test';
import type { AppState } from '../../../../source/inspector/app/reduce.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, withScreen } from '../../../support/inspector/harness.js';
import { captureState, pressKeys } from '../app/sessions.js';

let start: AppState;
before(async () => {
  start = await captureState({ '/a': '1' });
});

/** Types a line into the palette, presses the keys, and types `|` at the cursor. */
function edit(line: string, ...keys: readonly string[]): string | undefined {
  const { state } = pressKeys(start, ':');
  const palette = { text: line, selected: undefined, problem: undefined };
  return pressKeys({ ...state, ui: { ...state.ui, palette } }, ...keys, '|').state.ui.palette?.text;
}

test('a field moves and deletes as readline does', () => {
  for (const [keys, expected] of [
    ['ctrl+a', '|key /app/db-1'],
    ['home right ctrl+f', 'ke|y /app/db-1'],
    ['ctrl+a ctrl+e', 'key /app/db-1|'],
    ['ctrl+a end', 'key /app/db-1|'],
    ['left ctrl+b backspace', 'key /app/d|-1'],
    ['alt+b ctrl+left', 'key /app/|db-1'],
    ['ctrl+a alt+f ctrl+right', 'key /app|/db-1'],
    ['ctrl+w', 'key |'],
    ['alt+backspace alt+backspace', 'key /app/|'],
    ['ctrl+a alt+f alt+d', 'key|/db-1'],
    ['alt+b ctrl+u', '|1'],
    ['ctrl+u', '|'],
    ['ctrl+a alt+f ctrl+k', 'key|'],
    ['ctrl+a ctrl+d delete', '|y /app/db-1'],
    ['ctrl+a backspace left', '|key /app/db-1'],
    ['ctrl+d right', 'key /app/db-1|'],
    ['left down', 'key /app/db-|1'],
  ] as const) {
    assert.equal(edit('key /app/db-1', ...keys.split(' ')), expected, keys);
  }
});

test('the cursor never stands inside a character', () => {
  assert.equal(edit('ae\u0301😀', 'left', 'left'), 'a|e\u0301😀');
  assert.equal(edit('ae\u0301😀', 'home', 'right', 'ctrl+d', 'ctrl+d'), 'a|');
  assert.equal(edit('/配置/cafe\u0301', 'alt+b', 'alt+backspace'), '/|cafe\u0301');
});

test('the next field begins with the cursor at its end', () => {
  const { state } = pressKeys(start, ...'3/ab', 'left', 'return', '/', 'c');
  assert.equal(state.watch.typed, 'abc');
});

test('up in the empty palette recalls earlier lines for editing', () => {
  const { state } = pressKeys(start, ...':watch /a', 'return', ...':members', 'return', ':');
  const typedAfter = (...keys: readonly string[]) => pressKeys(state, ...keys).state.ui.palette?.text;
  assert.equal(typedAfter('up'), 'members');
  assert.equal(typedAfter('up', 'up', 'up', 'b'), 'watch /ab');
  assert.equal(typedAfter('up', 'up', 'down'), 'members');
  assert.equal(typedAfter('up', 'down'), '');
});

function findInverted(screen: Screen, label: string): readonly number[] {
  const row = screen.lines.findLastIndex((line) => line.includes(label));
  const first = (screen.lines[row]?.indexOf(label) ?? 0) + label.length;
  return Array.from({ length: 80 - first }, (_, at) => at).filter(
    (at) => screen.look(first + at, row).inverse,
  );
}

test('the cursor is drawn on its character, also in a line that is longer than the field', async () => {
  await withScreen({ client: new FakeClient(demoCluster).up() }, async (screen) => {
    await screen.press(':', 'a配置b', '\x1b[1;5D', 'right', 'right');
    assert.deepEqual(findInverted(screen, '│ : '), [3, 4]);
    await screen.press('ctrl+e', 'x'.repeat(100), 'z');
    assert.match(screen.frame, /: …x+z▏/u);
    await screen.press('\x1bb');
    assert.match(screen.frame, /: a配置bx+…/u);
    assert.deepEqual(findInverted(screen, '│ : '), [0]);
  });
});
