import assert from 'node:assert/strict';
import { before, describe, test } from 'node:test';
import { listPaneShortcuts } from '../../../../source/inspector/app/input/shortcuts.js';
import { selectionOf } from '../../../../source/inspector/app/input/subjects/action.js';
import { subjectKinds } from '../../../../source/inspector/app/input/subjects/kinds.js';
import { panes } from '../../../../source/inspector/app/layout/panes.js';
import { paneKey } from '../../../../source/inspector/app/layout/tabs.js';
import type { AppState } from '../../../../source/inspector/app/reduce.js';
import { chooseBinding } from '../../../../source/inspector/keymap/binding.js';
import { type PaneId, paneIds } from '../../../../source/inspector/state/intent.js';
import { objectsCluster } from '../objects/objects-cluster.js';
import { captureState, pressKeys } from './sessions.js';

/** Actions that do the same with different kinds of rows. */
const synonyms: readonly (readonly string[])[] = [
  ['selected.logs', 'selected.host-log'],
  ['selected.edit', 'members.update'],
  ['selected.delete', 'members.remove', 'keys.delete-marked'],
  ['selected.export', 'keys.export-marked'],
  ['overview.undelete', 'watch.undelete'],
];

/** These shortcuts belong to a state that the operator has entered, and there they hold on every row. */
const ofOtherView = [
  // While two rows are marked.
  'keys.compare',
  // In the history of a value.
  'value.newer',
  'value.diff-newer',
];

const meaningOf = (action: string): string => synonyms.find((all) => all.includes(action))?.[0] ?? action;

/** The actions that a key can stand for in a pane, on any kind of row. */
function listUses(app: AppState, pane: PaneId) {
  const own = panes[pane].bindings.filter(({ action }) => !ofOtherView.includes(action));
  const kept = own.flatMap(({ keys, isOffered, yields }) => (isOffered || yields ? [] : keys));
  const ofSubjects = subjectKinds
    .flatMap(({ isIn, actions }) => (isIn(pane) ? actions : []))
    .filter(({ isOffered }) => isOffered?.({ app, pane, subject: {} }) !== false)
    .map(({ keys, action }) => ({ keys: keys.filter((key) => !kept.includes(key)), action }));
  return [...own, ...ofSubjects].flatMap(({ keys, action }) => keys.map((key) => ({ key, action })));
}

function* walkRows(session: AppState, pane: PaneId): Generator<AppState> {
  let { state } = pressKeys(session, paneKey(pane));
  for (const move of ['g', ...Array.from({ length: 25 }, () => ['down', 'right']).flat()]) {
    const moved = pressKeys(state, move).state;
    state = moved.ui.focus === pane && moved.value.past === undefined ? moved : state;
    yield state;
  }
}

describe('inside one pane', () => {
  let session: AppState;

  before(async () => {
    const keys = objectsCluster.keys as Record<string, string>;
    session = await captureState(keys, { writable: true }, ':tail\r', ':pods\r', ':key /registry/pods/\r');
  });

  test('a key has one meaning for all kinds of rows', () => {
    const own = { members: [], isTemporary: true, dialog: undefined, drill: undefined, changedMs: 0 };
    const local = { ...session, members: { ...session.members, own } };
    const conflicts = paneIds.flatMap((pane) =>
      Array.from(Map.groupBy(listUses(local, pane), ({ key }) => key))
        .filter(([, uses]) => new Set(uses.map(({ action }) => meaningOf(action))).size > 1)
        .map(([key, uses]) => `${key} in ${pane}: ${uses.map(({ action }) => action).join(', ')}`),
    );
    assert.deepEqual(conflicts, []);
  });

  test('a key keeps its meaning while the cursor walks through the rows', () => {
    for (const pane of paneIds) {
      const meanings = new Map<string, string>();
      for (const state of walkRows(session, pane)) {
        const selection = selectionOf(state, pane);
        for (const { noun, isIn, isSelected } of subjectKinds) {
          assert.ok(isIn(pane) || !isSelected(selection), `${pane} has a ${noun}`);
        }
        const shortcuts = listPaneShortcuts(state);
        for (const key of shortcuts.flatMap(({ keys }) => keys).filter((each) => each !== 'escape')) {
          const { action = '' } = chooseBinding(shortcuts, state, key) ?? {};
          meanings.set(key, meanings.get(key) ?? meaningOf(action));
          assert.equal(meaningOf(action), meanings.get(key), `${key} in ${pane}`);
        }
      }
    }
  });

  test('a key that the pane refuses does not fall to the selected pod', (t) => {
    t.mock.method(panes.triage as Required<typeof panes.triage>, 'subject', () => ({
      root: '/registry/',
      key: '/registry/pods/shop/web',
    }));
    const alone = { ...session, triage: { ...session.triage, evidence: undefined } };
    const { state, effects } = pressKeys(alone, '5', 'd');
    assert.deepEqual(
      effects.filter(({ from }) => from === 'objects'),
      [],
    );
    assert.match(state.ui.toast?.text ?? '', /no data to compare\. Press D to describe/u);
  });
});
