import assert from 'node:assert/strict';
import { test } from 'node:test';
import { selectKey, selectMarked, selectPrefix } from '../../../../source/actions/edit/selection.js';
import { createMarkedCommand, parseMarkedOperands } from '../../../../source/actions/keys/marked-operands.js';
import { reduceKeys } from '../../../../source/inspector/keys/reduce.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { eventually } from '../../../support/eventually.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, withScreen } from '../../../support/inspector/harness.js';

const keys = { '/svc/a': '1', '/svc/b': '2', '/svc/c': '3', '/svc/dir/x': '4', '/svc/dir/y': '5' };
const createClient = () => new FakeClient({ ...demoCluster, keys }).up();
const keysOf = (screen: Screen) => screen.inspector.runtime.getState().keys;
const listMarks = (screen: Screen) => keysOf(screen).marks.map(({ path }) => path);

test('space marks and moves on, a search keeps the marks, and esc clears them', async () => {
  await withScreen({ client: createClient() }, async (screen) => {
    await screen.type(':key /svc/a\r');
    await screen.press('space', 'down', 'space');
    assert.deepEqual(listMarks(screen), ['/svc/a', '/svc/c']);
    assert.match(screen.frame, /✔ +a .*\n[^✔]* b .*\n.*✔ +c /u);
    assert.match(screen.lines.at(-1) ?? '', /d compare {2}Del delete marked {2}E export {2}esc clear/u);
    await screen.type('/dir/y\r');
    await screen.advance(500);
    await screen.type(':mark\r');
    assert.match(screen.frame, /3 marked, 2 out of sight/u);
    await screen.press('escape');
    assert.deepEqual(listMarks(screen), ['/svc/a', '/svc/c', '/svc/dir/y']);
    await screen.press('escape');
    assert.deepEqual(listMarks(screen), []);
  });
});

test('y confirms a deletion by marks only if the one mark is the selected row', async (t) => {
  const environment = { XDG_STATE_HOME: await emptyFolder(t) };
  await withScreen({ client: createClient(), writable: true, environment }, async (screen) => {
    const readAskedText = async () => {
      await screen.press('delete');
      await eventually('the plan is shown', async () => {
        await screen.advance(100);
        return screen.frame.includes('to confirm');
      });
      const [, text] = /Type (\S+) to confirm/u.exec(screen.frame) ?? [];
      await screen.press('escape');
      return text;
    };
    await screen.type(':key /svc/a\r');
    assert.equal(await readAskedText(), 'y');
    await screen.press('space');
    assert.equal(await readAskedText(), 'prod-a');
    await screen.press('up');
    assert.equal(await readAskedText(), 'y');
  });
});

test('in the past, Del advises a way back that keeps the marks', async () => {
  await withScreen({ client: createClient() }, async (screen) => {
    await screen.type(':key /svc/a\r');
    await screen.press('space');
    await screen.type(`:at ${demoCluster.revision}\r`);
    await screen.advance(1_000);
    await screen.press('delete');
    assert.match(screen.frame, /return to now first, with :at now/u);
    await screen.type(':at now\r');
    assert.deepEqual(listMarks(screen), ['/svc/a']);
  });
});

test('a directory replaces the marks inside it, and none of its keys can be left out', async () => {
  await withScreen({ client: createClient() }, async (screen) => {
    await screen.type(':key /svc/dir/x\r');
    await screen.press('space', 'left', 'space', 'down', 'space');
    assert.deepEqual(listMarks(screen), ['/svc/dir/']);
    assert.match(screen.frame, /All of \/svc\/dir\/ is marked/u);
  });
});

test('a mark stays on its name when the key vanishes, and ends with the history', async () => {
  const client = createClient();
  await withScreen({ client }, async (screen) => {
    await screen.type(':key /svc/a\r');
    await screen.press('space');
    client.write('/svc/a', undefined, screen.clock.nowMs());
    await screen.advance(300);
    assert.deepEqual(listMarks(screen), ['/svc/a']);
    assert.doesNotMatch(screen.frame, /✔/u);
    const discontinuity = { kind: 'broken', seenRevision: 9, revision: 1 } as const;
    const reset = { type: 'history-reset', discontinuity, nowMs: 0 } as const;
    assert.deepEqual(reduceKeys(keysOf(screen), reset).state.marks, []);
  });
});

test('the undo command names each mark once, also for keys that cannot be typed', () => {
  const marks = [
    selectKey('/b/'),
    selectPrefix('/b/'),
    selectKey('/b/x'),
    selectKey('/a=1'),
    selectKey('/b0'),
  ];
  const { words } = createMarkedCommand(selectMarked(marks));
  assert.deepEqual(words, ['del-marked', 'key=/a=1', 'prefix=/b/', 'key=/b0']);
  assert.deepEqual(parseMarkedOperands(words.slice(1), String), selectMarked(marks));
  const binary = createMarkedCommand(selectMarked([selectKey('\xff'), selectPrefix('a/')]));
  assert.deepEqual(binary.words, ['del-marked', 'prefix=612f', 'key=ff', '--hex']);
  for (const operands of [[], ['/a'], ['prefix='], ['key=/a', '/b']]) {
    assert.equal(parseMarkedOperands(operands, String), undefined);
  }
});

test('a comparison shows white space at the end of a value', async () => {
  const long = 'x'.repeat(30);
  const sides = { '/a/log': 'info', '/a/url': long, '/b/log': 'info ', '/b/url': `${long} ` };
  await withScreen({ client: new FakeClient({ ...demoCluster, keys: sides }).up() }, async (screen) => {
    await screen.press('space', 'space', 'd');
    for (let turn = 0; turn < 6; turn += 1) {
      await screen.advance(250);
    }
    assert.match(screen.frame, /~ log +"info" → "info ".*~ url.*white space differs at the end/su);
  });
});

test('a comparison masks credentials until x, also if only one of the keys is named like one', async () => {
  const directories = {
    ...{ '/a/config': '{"host":"db1","token":"QZJ-1"}', '/a/password': 'QZJ-2' },
    ...{ '/b/config': '{"host":"db2","token":"QZJ-3"}', '/b/password': 'QZJ-4' },
  };
  for (const sides of [directories, { '/copy': 'QZJ-5', '/password': 'QZJ-6' }]) {
    await withScreen({ client: new FakeClient({ ...demoCluster, keys: sides }).up() }, async (screen) => {
      await screen.press('space', 'space', 'd');
      await eventually('the comparison has ended', async () => {
        await screen.advance(250);
        return screen.frame.includes('x show secrets');
      });
      const readDialog = () => screen.frame.slice(screen.frame.indexOf('╭ Compare'));
      assert.doesNotMatch(readDialog(), /QZJ/u);
      assert.equal(/db1.*db2/su.test(readDialog()), sides === directories);
      await screen.press('x');
      assert.equal(readDialog().match(/QZJ-\d/gu)?.length, Object.keys(sides).length);
    });
  }
});
