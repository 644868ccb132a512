import assert from 'node:assert/strict';
import { test } from 'node:test';
import { reduceApp } from '../../../../source/inspector/app/reduce.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, withScreen } from '../../../support/inspector/harness.js';
import { pressKeys } from '../app/sessions.js';
import { objectsCluster, pod } from '../objects/objects-cluster.js';

const name = 'web-6d4b75cb6d-8s7mn';
const key = `/registry/pods/shop/${name}`;

const stateOf = (screen: Screen) => screen.inspector.runtime.getState();
const footerOf = (screen: Screen): string => screen.lines.at(-1) ?? '';

async function see(screen: Screen, pattern: RegExp): Promise<void> {
  for (let ticks = 0; ticks < 20 && !pattern.test(screen.frame); ticks += 1) {
    await screen.advance(250);
  }
  assert.match(screen.frame, pattern);
}

const places = [
  { place: 'Overview', lines: ['0'], row: /8s7mn +ImagePull/u, describe: 'd', history: 'h' },
  { place: 'Objects', lines: [':pods /8s7mn\r'], describe: 'd', history: 'h' },
  { place: 'Keys', lines: [':', `key ${key}`, '\r'], describe: 'd', history: 'H', logs: 'L' },
  { place: 'the list of changes', lines: ['3'], describe: 'D', history: 'h' },
  { place: 'the pod tail', lines: [':tail shop\r', '/8s7mn\r', 'jj'], describe: 'd', history: 'h' },
];

for (const { place, lines, row, describe, history, logs = 'l' } of places) {
  test(`a pod in ${place} has its YAML, description, history and logs, and q returns`, async () => {
    const client = new FakeClient(objectsCluster).up();
    await withScreen({ client }, async (screen) => {
      await screen.advance(1_000);
      client.write(key, String(objectsCluster.keys[key]).replace('main:1', 'main:2'), screen.clock.nowMs());
      for (const line of ['2', ...lines]) {
        await screen.type(line);
        await screen.advance(500);
      }
      if (row !== undefined) {
        await see(screen, row);
        const at = screen.lines.findIndex((line) => row.test(line));
        await screen.click(screen.lines[at]?.search(row) ?? 0, at);
        assert.equal(stateOf(screen).ui.focus, 'overview');
      }
      const { focus } = stateOf(screen).ui;
      for (const [shortcut, view] of [
        [history, /Value ─.*(?:changes|history|REVISION)/su],
        ['y', /kind: Pod/u],
        [describe, /╭ pod shop\/web-6d4b75cb6d-8s7mn/u],
      ] as const) {
        await screen.press(shortcut);
        await see(screen, view);
        await screen.press('q');
        const { ui } = stateOf(screen);
        assert.deepEqual([ui.focus, ui.reader, ui.isQuitting], [focus, undefined, false], shortcut);
      }
      assert.partialDeepStrictEqual(pressKeys(stateOf(screen), logs).effects, [
        { effect: { type: 'follow-logs', key } },
      ]);
      await screen.press('c');
      assert.ok(screen.terminal.clipboard[0]?.includes(key));
    });
  });
}

test('a description follows its object without a table, and leads to the YAML', async () => {
  const client = new FakeClient(objectsCluster).up();
  await withScreen({ client }, async (screen) => {
    await screen.press(':', `key ${key}`, 'return');
    await screen.press('d');
    await see(screen, /ImagePullBackOff/u);
    client.write(key, pod('shop', name, { waiting: 'RunContainerError' }), screen.clock.nowMs());
    await see(screen, /RunContainerError/u);
    assert.match(footerOf(screen), /l logs {2}y YAML {2}h history/u);
    await screen.press('y');
    await see(screen, /kind: Pod.*q close/su);
    await screen.press('q', ':', 'key /registry/acme.io/widgets/shop/large', 'return');
    await screen.press('d');
    await see(screen, /╭ widget shop\/large/u);
    assert.equal(pressKeys(stateOf(screen), 'q', 'q').state.ui.isQuitting, true);
  });
});

test('a change is copied with its diff, and a Secret only as it is shown', async () => {
  const secret = (text: string) =>
    JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'db' }, data: { a: btoa(text) } });
  const client = new FakeClient({
    ...demoCluster,
    keys: { '/a': 'one', '/registry/secrets/shop/db': secret('old') },
  }).up();
  await withScreen({ client }, async (screen) => {
    await screen.press('3');
    client.write('/a', 'two', screen.clock.nowMs());
    await see(screen, /two/u);
    await screen.press('c');
    client.write('/registry/secrets/shop/db', secret('hunter2'), screen.clock.nowMs());
    await see(screen, /shop\/db/u);
    await screen.press('c', 'return', 'c', 'x', 'c');
    const [plain = '', ...secrets] = screen.terminal.clipboard;
    assert.match(plain, /key +\/a\n.*one.*two/su);
    assert.deepEqual(
      secrets.map((text) => text.includes('hunter2') || text.includes(btoa('hunter2'))),
      [false, false, true],
    );
  });
});

test('the details of the oldest change stay when there is no previous one', async () => {
  const client = new FakeClient(demoCluster).up();
  await withScreen({ client }, async (screen) => {
    await screen.press('3');
    client.write('/a', 'oldest', screen.clock.nowMs());
    await see(screen, /oldest/u);
    await screen.press('return');
    const { dialog, log } = stateOf(screen).watch;
    assert.equal(dialog?.kind, 'change');
    assert.notEqual(log?.at(log.first)?.kind, 'change');
    const { state } = reduceApp(stateOf(screen), { to: 'watch', event: { type: 'detail-moved', by: -1 } });
    assert.equal(state.watch.dialog, dialog);
  });
});

test('80 columns have room for the main actions, and a console names Enter', async () => {
  const environment = { TERM: 'linux' };
  await withScreen(
    { client: new FakeClient(demoCluster).up(), writable: true, environment },
    async (screen) => {
      await screen.type(':key /config/limits\r');
      assert.match(footerOf(screen), /Enter open.*N new {2}Del delete.*q quit/u);
      await screen.press('?');
      assert.match(screen.frame, /Enter +open .*open the directory.*Enter run/su);
      await screen.press('/', 'close a dir');
      assert.match(screen.frame, /Left h +close a directory/u);
      await screen.press('escape', 'q', 'return');
      await see(screen, /\/ search {2}c copy {2}e edit {2}h history/u);
      await screen.press('0');
      await see(screen, /- Enter all checks -/u);
      assert.doesNotMatch(screen.frame, /< \w|[^ -~\n]/u);
    },
  );
});
