import assert from 'node:assert/strict';
import { before, describe, test } from 'node:test';
import { isTooSmall, placementsFor } from '../../../../source/inspector/app/layout/layout.js';
import { paneKey } from '../../../../source/inspector/app/layout/tabs.js';
import { type AppEvent, type AppState, reduceApp } from '../../../../source/inspector/app/reduce.js';
import { type PaneId, paneIds } from '../../../../source/inspector/state/intent.js';
import { seededRandom, testSeed } from '../../../support/seeded-random.js';
import { captureState, kubernetesKeys, pressKeys } from './sessions.js';

const send = (state: AppState, event: AppEvent): AppState => reduceApp(state, event).state;

const resize = (state: AppState, columns: number, rows: number): AppState =>
  send(state, { to: 'ui', event: { type: 'window-resized', columns, rows } });

const shown = ({ ui }: AppState): readonly PaneId[] => placementsFor(ui).map(({ pane }) => pane);

/** The panes lie side by side from edge to edge, between the two head lines and the footer. */
function assertFilled({ ui }: AppState, story: string): void {
  let edge = 0;
  for (const { left, top, columns, rows } of placementsFor(ui)) {
    assert.deepEqual([left, top], [edge, 2], story);
    const freeRows = ui.rows - 3 - rows;
    const isMakingRoom = (ui.toast ?? ui.keyAdvice) !== undefined;
    assert.ok(freeRows >= 0 && freeRows <= (isMakingRoom ? ui.rows / 2 : 0), story);
    edge += columns;
  }
  assert.equal(edge, ui.columns, story);
}

function assertRule(state: AppState, story: string): void {
  const { ui } = state;
  const hasPreview = ui.focus === 'keys' && ui.columns >= 120 && !ui.isZoomed;
  assert.deepEqual(shown(state), hasPreview ? ['keys', 'value'] : [ui.focus], story);
  assertFilled(state, story);
  if (hasPreview) {
    assert.equal(state.value.key, state.keys.shown, `the preview shows another key; ${story}`);
  }
  const later = send(state, { to: 'all', event: { type: 'second-passed', nowMs: ui.nowMs + 1_000 } });
  assert.deepEqual(placementsFor(later.ui), placementsFor(ui), `a pane moved by itself; ${story}`);
}

describe('layout', () => {
  let start: AppState;

  before(async () => {
    start = await captureState(kubernetesKeys, { columns: 140, rows: 40 }, '7', ':key /config/limits\r', '1');
  });

  test('needs 40×10', () => {
    assert.equal(isTooSmall({ columns: 40, rows: 10 }), false);
    assert.deepEqual(shown(resize(start, 39, 10)), []);
    assert.deepEqual(shown(resize(start, 40, 9)), []);
  });

  test('previews the value next to Keys from 120 columns on, and gives it the screen when it is opened', () => {
    assert.deepEqual(shown(resize(start, 119, 60)), ['keys']);
    assert.deepEqual(shown(resize(start, 120, 10)), ['keys', 'value']);
    assert.deepEqual(shown(pressKeys(start, 'y').state), ['value']);
  });

  test('gives the focused pane the screen, whatever was pressed and however the terminal was resized', () => {
    const keys = [...paneIds.map(paneKey), ...'zyvwpT[]jk', 'tab', 'shift+tab', 'return', 'escape'];
    const seed = testSeed();
    const random = seededRandom(seed);
    for (let round = 0; round < 100; round += 1) {
      let state = start;
      let story = `seed ${seed}:`;
      for (let count = 0; count < 30; count += 1) {
        const [key, columns, rows] = [random.pick(keys), 40 + random.below(220), 10 + random.below(70)];
        const isResize = random.below(5) === 0;
        state = isResize ? resize(state, columns, rows) : pressKeys(state, key).state;
        story += isResize ? ` ${columns}×${rows}` : ` ${key}`;
        assertRule(state, story);
      }
    }
  });

  test('goes back on escape to the pane that opened it', () => {
    const focusAfter = (...keys: readonly string[]): PaneId => pressKeys(start, ...keys).state.ui.focus;
    assert.equal(focusAfter('y', 'escape'), 'keys');
    assert.equal(focusAfter('7', 'y', 'escape'), 'objects');
    assert.equal(focusAfter('0', 'p', 'escape'), 'overview');
    assert.equal(focusAfter('7', '3', '2', 'escape'), 'watch');
    assert.equal(focusAfter('7', '3', '2', 'escape', 'escape'), 'objects');
    assert.equal(focusAfter('y', '4', 'escape'), 'value');
  });
});
