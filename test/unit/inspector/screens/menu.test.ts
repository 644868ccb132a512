import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findHelpSections } from '../../../../source/inspector/app/input/help/search.js';
import { handleKey } from '../../../../source/inspector/app/input/keyboard.js';
import { paletteContent } from '../../../../source/inspector/app/input/palette/palette.js';
import { type AppState, reduceApp } from '../../../../source/inspector/app/reduce.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, withScreen } from '../../../support/inspector/harness.js';
import { captureState, pressKeys } from '../app/sessions.js';
import { objectsCluster } from '../objects/objects-cluster.js';

const stateOf = (screen: Screen) => screen.inspector.runtime.getState();
const keys = { '/app/a': '1', '/app/b': '2' };

/** Moves the cursor of the open help to an action: in the menu, or else in the list of the search. */
function choose(menu: AppState, action: string): AppState {
  const state = menu.ui.reader?.help?.menu.includes(action) ? menu : pressKeys(menu, '/').state;
  assert.ok(state.ui.reader);
  const index = findHelpSections(state.ui.reader)
    .flatMap(({ lines }) => lines)
    .findIndex((line) => line.action === action);
  assert.ok(index >= 0, action);
  return reduceApp(state, { to: 'ui', event: { type: 'help-moved', cursor: index, top: 0 } }).state;
}

test('at 80×24, the menu of every pane fits on the screen, with all its entries and the panes', async () => {
  const client = new FakeClient(objectsCluster).up();
  const [pod = '', value] =
    Object.entries(objectsCluster.keys ?? {}).find(([key]) => key.includes('/pods/')) ?? [];
  await withScreen({ client, columns: 80, rows: 24, writable: true }, async (screen) => {
    await screen.advance(1_000);
    client.write(pod, value, screen.clock.nowMs());
    await screen.press(':', `key ${pod}`);
    for (const typed of '\r023456p7') {
      await screen.type(typed);
      await screen.advance(500);
      await screen.press('?');
      assert.match(screen.frame, /Panes.*4 +Members.*─ ⏎ run/su);
      for (const { name = '' } of stateOf(screen).ui.reader?.help?.sections.flatMap(({ lines }) => lines) ??
        []) {
        assert.ok(screen.frame.includes(` ${name} `), name);
      }
      await screen.press('escape');
    }
    await screen.press('?', 'end', 'left');
    assert.match(screen.frame, /❯6 +Actions +p +Pods/u);
    await screen.press('return');
    assert.equal(stateOf(screen).ui.focus, 'actions');
  });
});

test('return runs a match from any pane: an action, a command or a shortcut', async () => {
  const start = await captureState(keys, { writable: true }, '0');
  const run = (word: string) => pressKeys(start, ...`?/${word}`, 'return').state;
  assert.deepEqual(run('defrag').actions.dialog, { kind: 'planning', action: 'defragment' });
  assert.equal(run('compact').actions.dialog?.kind, 'target');
  assert.equal(run('certificates').ui.reader?.page, 'certificates');
  assert.equal(run(':skin').ui.palette?.text, 'skin ');
  assert.equal(run('reload').ui.focus, 'keys');
});

test('a first match that changes something without a plan needs a second return', async () => {
  const start = await captureState(keys, { writable: true }, '0');
  const { state } = pressKeys(start, ...'?/:save');
  const saves = (from: AppState) =>
    handleKey(from, { name: 'return', text: '' }).some(({ event }) => event.type === 'settings-kept');
  assert.equal(saves(state), false);
  assert.equal(saves(pressKeys(state, 'return').state), true);
});

test('the help begins with what the selection can do, and each line does what its shortcut does', async () => {
  await withScreen(
    { client: new FakeClient({ ...demoCluster, keys }).up(), writable: true },
    async (screen) => {
      await screen.type(':key /app/a\r');
      const start = stateOf(screen);
      await screen.press('?');
      assert.match(screen.frame, /Selected: \/app\/a.*❯⏎ +open.* M +rename.* C +duplicate/su);
      const help = stateOf(screen);
      for (const [action, shortcut] of [
        ['keys.enter', 'return'],
        ['selected.history', 'H'],
        ['selected.rename', 'M'],
        ['selected.delete', 'delete'],
        ['keys.new', 'N'],
        ['app.users', 'U'],
      ] as const) {
        const { state, effects } = pressKeys(start, shortcut);
        const expected = [state.ui.focus, state.actions.dialog, undefined, effects];
        const ran = pressKeys(choose(help, action), 'return');
        assert.deepEqual(
          [ran.state.ui.focus, ran.state.actions.dialog, ran.state.ui.reader, ran.effects],
          expected,
        );
      }
      assert.equal(pressKeys(help, 'M').state.actions.dialog?.kind, 'keys-form');
      assert.match(
        pressKeys(choose(help, 'members.remove'), 'return').state.ui.toast?.text ?? '',
        /selection of Members. Go there first/u,
      );
      await screen.press('/', 'duplic', 'return');
      assert.deepEqual(stateOf(screen).actions.dialog, pressKeys(start, 'C').state.actions.dialog);
    },
  );
});

test('a row that vanishes behind the help is no target, and the lines stay in place', async () => {
  const client = new FakeClient({ ...demoCluster, keys }).up();
  await withScreen({ client, writable: true }, async (screen) => {
    await screen.type(':key /app/a\r');
    await screen.press('?', '/', 'delete plan first');
    client.write('/app/a', undefined, screen.clock.nowMs());
    await screen.advance(500);
    assert.match(screen.frame, /Selected: \/app\/a.*❯Del /su);
    await screen.press('return');
    assert.match(screen.frame, /The selected row is gone/u);
    assert.equal(stateOf(screen).actions.dialog, undefined);
  });
});

test('a list that follows its newest row does not take the help along', async () => {
  const client = new FakeClient({ ...demoCluster, keys }).up();
  await withScreen({ client, writable: true }, async (screen) => {
    await screen.press('3');
    client.write('/app/a', 'first', screen.clock.nowMs());
    await screen.advance(500);
    await screen.press('?');
    client.write('/app/b', 'second', screen.clock.nowMs());
    await screen.advance(500);
    const run = (action: string) => pressKeys(choose(stateOf(screen), action), 'return').state;
    assert.equal(run('selected.value').value.key, '/app/a');
    assert.notEqual(run('watch.pause').watch.pause, undefined);
    for (const action of ['watch.detail', 'watch.follow-key', 'selected.delete']) {
      assert.match(run(action).ui.toast?.text ?? '', /selection has changed/u, action);
    }
  });
});

test('the palette lists one name for an action, and runs the others when they are typed whole', async () => {
  const start = await captureState(keys, { writable: true }, ':key /app/a\r');
  const list = (text: string) =>
    paletteContent(reduceApp(start, { to: 'ui', event: { type: 'palette-typed', text } }).state)?.lines.map(
      ({ line }) => line,
    ) ?? [];
  const listEnding = (end: string) => list(end).filter((line) => line.split(' ')[0]?.endsWith(end));
  assert.deepEqual(listEnding('rename'), ['rename']);
  assert.deepEqual(listEnding('sort'), ['sort ORDER']);
  assert.deepEqual(
    list('').filter((line) => /^selected\.|\.(?:up|page-down)$/u.test(line)),
    [],
  );
  const { dialog } = pressKeys(start, 'M').state.actions;
  assert.equal(dialog?.kind, 'keys-form');
  for (const name of ['rename', 'selected.rename']) {
    assert.deepEqual(pressKeys(start, ...`:${name}`, 'return').state.actions.dialog, dialog, name);
  }
});

test('a chosen namespace stays for other kinds, until n or -A shows all again', async () => {
  const namespace = '{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"shop"}}';
  const all = { ...objectsCluster.keys, '/registry/namespaces/shop': namespace };
  await withScreen({ client: new FakeClient({ ...objectsCluster, keys: all }).up() }, async (screen) => {
    await screen.advance(1_000);
    for (const [typed, title] of [
      [':ns shop\r', /namespaces ─/u],
      ['\r', /pods in shop/u],
      [':nodes\r', /nodes ─/u],
      [':deploy\r', /deployments in shop ─ live ─ n all namespaces/u],
      ['n', /deployments in all namespaces/u],
      [':pods\r', /pods in all namespaces/u],
      [':deploy shop\r', /deployments in shop/u],
      [':pods app=web\r', /pods in shop/u],
      [':pods -A\r', /pods in all namespaces/u],
      [':deploy\r', /deployments in all namespaces/u],
      ['\r', /pods of deployment/u],
      [':deploy\r', /deployments in all namespaces/u],
    ] as const) {
      await screen.type(typed);
      await screen.advance(500);
      assert.match(screen.frame, title, `${typed}\n${screen.frame}`);
    }
  });
});
