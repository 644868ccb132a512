import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { eventually } from '../../../support/eventually.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, type ScreenOptions, withScreen } from '../../../support/inspector/harness.js';
import { objectsCluster } from '../objects/objects-cluster.js';

function onScreen(
  options: Partial<ScreenOptions>,
  happen: (screen: Screen, client: FakeClient) => Promise<void>,
): Promise<void> {
  const client = new FakeClient({
    ...objectsCluster,
    keys: { ...objectsCluster.keys, '/motd': 'hello' },
  }).up();
  return withScreen({ client, ...options }, (screen) => happen(screen, client));
}

const see = (screen: Screen, pattern: RegExp): Promise<unknown> =>
  eventually(`the screen shows ${pattern}`, async () => {
    await screen.advance(100);
    return pattern.test(screen.frame);
  });

async function run(screen: Screen, command: string): Promise<void> {
  await screen.type(`:${command}`);
  await screen.press('return');
}

const stateOf = (screen: Screen) => screen.inspector.runtime.getState();

describe('filters', () => {
  for (const typed of [
    'pods app=web',
    'pods shop -l app=web',
    'pods -n shop app=web',
    'pods -A /-l app in (web)',
  ]) {
    test(`may follow the kind, as in :${typed}`, () =>
      onScreen({}, async (screen) => {
        await run(screen, typed);
        await see(screen, /2x9lq/u);
        assert.deepEqual(
          stateOf(screen).objects.open?.shown.map(({ name }) => name.slice(-5)),
          ['2x9lq', '8s7mn'],
        );
      }));
  }

  test('of a table take words and labels, and an empty result counts the hidden rows', () =>
    onScreen({}, async (screen) => {
      await run(screen, 'pods shop');
      await screen.press('/');
      assert.match(screen.frame, /!exclude +this\|that +-l app=web/u);
      const shownBy = async (filter: string) => {
        await screen.press('ctrl+u');
        await screen.type(filter);
        return stateOf(screen).objects.open?.shown.map(({ name }) => name.slice(-5));
      };
      assert.deepEqual(await shownBy('!web -red'), ['x7k2p']);
      assert.deepEqual(await shownBy('batch|2x9'), ['x7k2p', '2x9lq']);
      assert.deepEqual(await shownBy('! web -red'), ['x7k2p']);
      assert.deepEqual(await shownBy('!(web|red)'), ['x7k2p']);
      assert.deepEqual(await shownBy('batch | 2x9'), ['x7k2p', '2x9lq']);
      const batch = stateOf(screen).objects.open?.shown[0];
      assert.deepEqual(await shownBy(`${batch?.namespace}/batch`), ['x7k2p']);
      assert.deepEqual(await shownBy('-f batch'), ['x7k2p']);
      assert.deepEqual(await shownBy('!^web'), []);
      assert.match(screen.frame, /not a regular\W+expression/u);
      assert.deepEqual(await shownBy('app=web'), ['2x9lq', '8s7mn']);
      assert.deepEqual(await shownBy('-l app in (web, db) !pull'), ['2x9lq']);
      assert.deepEqual(await shownBy('app=db'), []);
      assert.match(screen.frame, /The filter \/app=db hides 4 rows/u);
      await screen.press('escape');
      await run(screen, 'filter batch');
      assert.equal(stateOf(screen).objects.open?.shown.length, 1);
    }));

  test('of Watch say how many changes they hide', () =>
    onScreen({}, async (screen, client) => {
      await screen.press('3');
      client.write('/motd', 'bye', screen.clock.nowMs());
      await see(screen, /motd/u);
      await screen.type('/!motd');
      await see(screen, /The filter \/!motd hides 1 change/u);
    }));

  test('of Keys fall back to the loaded keys while no member responds', () =>
    onScreen({}, async (screen, client) => {
      await see(screen, /motd/u);
      client.down(screen.clock.nowMs());
      await screen.type('/motd');
      await screen.advance(2_000);
      await see(screen, /search in loaded keys.*❯\/motd/su);
    }));

  test('of the help keep the matching shortcuts', () =>
    onScreen({}, async (screen) => {
      await screen.type('?/suspend');
      assert.match(screen.frame, /Everywhere.*suspend and return to the shell/su);
      assert.doesNotMatch(screen.frame, /next pane/u);
      await screen.type('q');
      assert.match(screen.frame, /The filter \/suspendq hides \d+ lines/u);
      await screen.press('escape', 'q');
      assert.equal(stateOf(screen).ui.reader, undefined);
    }));
});

describe('shortcuts', () => {
  test('of a description search, copy, close and change the pane', () =>
    onScreen({}, async (screen) => {
      await run(screen, 'pods shop');
      await screen.press('end', 'd');
      await screen.type('/waits');
      await screen.press('return', 'c');
      assert.match(screen.lines.at(-1) ?? '', /Copied/u);
      assert.match(
        screen.terminal.clipboard.join(),
        /^\s*Containers\n +main +waits: ImagePullBackOff[^\n]*$/u,
      );
      await screen.press('q');
      assert.equal(stateOf(screen).objects.description, undefined);
      assert.equal(screen.ended, undefined);
      await screen.press('d', '4');
      assert.match(screen.frame, /╭ Members/u);
    }));

  test('y shows the value, e goes to its edit, and d, ctrl+d and l say what to press', () =>
    onScreen({}, async (screen) => {
      await run(screen, 'key /motd');
      await screen.press('1', 'y');
      await see(screen, /╭ Value.*hello/su);
      await screen.press('1', 'e');
      assert.match(screen.frame, /╭ Value.*Allow changes/su);
      await screen.press('escape', '1', 'd');
      assert.match(screen.frame, /Press Del to delete/u);
      await run(screen, 'pods shop');
      await screen.press('ctrl+d');
      assert.match(screen.frame, /To delete, use kubectl/u);
      await screen.press('up', 'ctrl+d');
      assert.doesNotMatch(screen.frame, /To delete/u, 'the advice is given once');
      await screen.press('l');
      await see(screen, /This host has no logs|run with sudo/u);
      await screen.press('y');
      await see(screen, /╭ Value.*kind: Pod/su);
    }));
});

describe('Value', () => {
  test('follows the list that the user returns to', () =>
    onScreen({ columns: 140, rows: 40 }, async (screen) => {
      await run(screen, 'pods');
      const pod = stateOf(screen).value.key;
      assert.match(pod ?? '', /^\/registry\/pods\//u);
      await run(screen, 'key /motd');
      await see(screen, /hello/u);
      await run(screen, 'pods');
      assert.equal(stateOf(screen).value.key, pod);
      await screen.press('1');
      assert.equal(stateOf(screen).value.key, '/motd');
      await screen.press('7');
      assert.equal(stateOf(screen).value.key, pod);
    }));

  test('is next to Keys on a wide terminal with few rows, until z zooms', () =>
    onScreen({ columns: 120, rows: 36 }, async (screen) => {
      assert.match(screen.lines[2] ?? '', /╭ Keys.*╭ Value/u);
      await screen.press('z');
      assert.doesNotMatch(screen.frame, /╭ Value/u);
    }));
});
