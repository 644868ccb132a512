import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, withScreen } from '../../../support/inspector/harness.js';

const open = (columns: number, rows: number) => ({ client: new FakeClient(demoCluster).up(), columns, rows });

/** Returns the cell at which a text begins on the screen. */
function cellOf(screen: Screen, text: string): readonly [number, number] {
  const row = screen.lines.findIndex((line) => line.includes(text));
  assert.ok(row >= 0, `${text} is on the screen`);
  return [screen.lines[row]?.indexOf(text) ?? -1, row];
}

const reports = (screen: Screen) => screen.terminal.reportsMouse;

describe('the mouse', () => {
  test('drags the line between left and right, within bounds, and nothing else', async () => {
    await withScreen(open(120, 40), async (screen) => {
      const drag = (column: number, row: number) => screen.type(`\x1b[<32;${column + 1};${row + 1}M`);
      const rightEdge = () => screen.lines[2]?.indexOf('╮') ?? -1;
      const [column, row] = [rightEdge(), 5];
      assert.equal(column, 59);
      await screen.click(column, row);
      await drag(83, row);
      assert.equal(rightEdge(), 83);
      await drag(119, row);
      assert.equal(rightEdge(), 89);
      await screen.click(10, row);
      await drag(40, row);
      assert.equal(rightEdge(), 89, 'a drag that began elsewhere');
      await screen.type(':split 50');
      await screen.press('return');
      assert.equal(rightEdge(), 59);
    });
  });

  test('goes to a pane and to a line of it', async () => {
    await withScreen(open(120, 40), async (screen) => {
      await screen.press('4');
      await screen.click(...cellOf(screen, 'm3    follower'));
      assert.match(screen.frame, /❯● m3/);
      assert.equal(screen.inspector.runtime.getState().ui.focus, 'members');
      await screen.click(...cellOf(screen, 'm1    follower'));
      assert.match(screen.frame, /❯● m1/);
      await screen.press('1');
      await screen.click(...cellOf(screen, '/registry/'));
      assert.match(screen.frame, /❯▸ \/registry\//);
      await screen.click(...cellOf(screen, 'weird'));
      await screen.click(...cellOf(screen, 'Value ─'));
      assert.equal(screen.inspector.runtime.getState().ui.focus, 'value');
    });
  });

  test('goes to an action across the headings of the groups', async () => {
    await withScreen({ ...open(80, 24), writable: true }, async (screen) => {
      await screen.advance(1_000);
      await screen.press('6');
      await screen.click(...cellOf(screen, 'back up all data'));
      assert.match(screen.frame, /❯Save a snapshot/);
      await screen.click(...cellOf(screen, 'Compact'));
      assert.match(screen.frame, /❯Compact/);
    });
  });

  test('goes to a tab', async () => {
    await withScreen(open(120, 40), async (screen) => {
      await screen.click(...cellOf(screen, 'Triage'));
      assert.match(screen.frame, /╭ Triage/);
      await screen.click(119, 1);
      await screen.click(3, 0);
      assert.match(screen.frame, /╭ Triage/, 'nothing is there');
      await screen.type(':pods\r');
      await screen.press('1');
      await screen.click(...cellOf(screen, 'Objects'));
      assert.match(screen.frame, /╭ Objects ─ pods/);
    });
  });

  test('turns what is under the pointer, whoever has the keys', async () => {
    await withScreen(open(120, 40), async (screen) => {
      await screen.wheel(...cellOf(screen, '▸ /config/'), 1);
      assert.match(screen.frame, /❯ {2}weird/);
      await screen.wheel(90, 5, -1);
      assert.match(screen.frame, /❯ {2}weird/, 'the wheel was over the preview');
      await screen.wheel(...cellOf(screen, '▸ /config/'), -1);
      assert.match(screen.frame, /❯▸ \/config\//);
      assert.equal(screen.inspector.runtime.getState().ui.focus, 'keys');
    });
  });

  test('turns what lies over the panes and clicks through nothing', async () => {
    await withScreen(open(80, 24), async (screen) => {
      const members = cellOf(screen, 'Members');
      await screen.press('?');
      await screen.wheel(40, 12, 1);
      assert.equal(screen.inspector.runtime.getState().ui.reader?.cursor, 3);
      await screen.click(...members);
      await screen.press('escape', ':');
      await screen.wheel(40, 12, 1);
      assert.equal(screen.inspector.runtime.getState().ui.palette?.selected, 3);
      await screen.press('escape');
      assert.match(screen.frame, /╭ Keys/);
    });
  });

  test('types nothing, however its reports are cut', async () => {
    await withScreen(open(80, 24), async (screen) => {
      await screen.press('/');
      await screen.type('con\x1b[<35;4');
      await screen.type('0;12M\x1b[<2;1;1Mf');
      assert.match(screen.frame, /\/ conf▏/);
    });
  });

  test('can be left to the terminal, and comes back after the shell had it', async () => {
    const stop = () => {};
    await withScreen({ ...open(80, 24), stop }, async (screen) => {
      assert.equal(reports(screen), true);
      await screen.press('ctrl+z');
      assert.equal(reports(screen), true);
      await screen.type(':mouse off');
      await screen.press('return');
      assert.equal(reports(screen), false);
      await screen.click(...cellOf(screen, 'Members'));
      assert.match(screen.frame, /╭ Keys/);
      await screen.type(':mouse on');
      await screen.press('return');
      assert.equal(reports(screen), true);
    });
  });

  test('is left alone where nobody sees a pointer', async () => {
    await withScreen({ ...open(80, 24), environment: { INK_SCREEN_READER: 'true' } }, async (screen) => {
      assert.equal(reports(screen), false);
    });
  });
});

describe('a click that opens', () => {
  const keys = { '/app/a': '1', '/app/password': 'Otter4711x', '/config/inside': '2', '/other/a': '3' };
  const withKeys = (use: (screen: Screen) => Promise<void>) =>
    withScreen({ client: new FakeClient({ ...demoCluster, keys }).up(), columns: 80, rows: 24 }, use);

  async function clickOn(screen: Screen, text: string): Promise<void> {
    await screen.click(...cellOf(screen, text));
    await screen.advance(1_000);
  }

  test('is the second click on a directory or a key', () =>
    withKeys(async (screen) => {
      await clickOn(screen, 'config/');
      assert.match(screen.frame, /❯▸ \/config\//u);
      await clickOn(screen, 'config/');
      await clickOn(screen, 'inside');
      assert.match(screen.frame, /❯ +inside/u);
      await clickOn(screen, 'inside');
      assert.match(screen.frame, /Value ─ \/config\/inside/u);
    }));

  test('is the first click on the sign of a directory, also next to marks', () =>
    withKeys(async (screen) => {
      await clickOn(screen, '▸ /other/');
      assert.match(screen.frame, /❯▾ \/other\//u);
      await screen.press('space', 'home');
      await clickOn(screen, '▾ /other/');
      assert.match(screen.frame, /❯✔ ▸ \/other\//u);
    }));

  test('shows no credential in a value that was not opened', () =>
    withKeys(async (screen) => {
      await clickOn(screen, '▸ /app/');
      await clickOn(screen, 'password');
      await clickOn(screen, '2:Value');
      await clickOn(screen, '••••');
      await clickOn(screen, '••••');
      assert.doesNotMatch(screen.frame, /Otter/u);
    }));

  test('works in the other lists', () =>
    withKeys(async (screen) => {
      await screen.press('4');
      await clickOn(screen, 'm3    follower');
      assert.equal(screen.inspector.runtime.getState().members.showsDetails, false);
      await clickOn(screen, 'm3    follower');
      assert.equal(screen.inspector.runtime.getState().members.showsDetails, true);
    }));
});
