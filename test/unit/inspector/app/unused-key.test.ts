import assert from 'node:assert/strict';
import { before, describe, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { globalBindings } from '../../../../source/inspector/app/input/bindings.js';
import { listPaneShortcuts } from '../../../../source/inspector/app/input/shortcuts.js';
import { subjectKinds } from '../../../../source/inspector/app/input/subjects/kinds.js';
import { memberActions } from '../../../../source/inspector/app/input/subjects/member.js';
import { panes } from '../../../../source/inspector/app/layout/panes.js';
import { listTabbedPanes, paneKey } from '../../../../source/inspector/app/layout/tabs.js';
import type { AppState } from '../../../../source/inspector/app/reduce.js';
import { spokenLines } from '../../../../source/inspector/app/screen/screen-reader.js';
import { keyLabel } from '../../../../source/inspector/keymap/labels.js';
import { findListStep } from '../../../../source/inspector/keymap/list-bindings.js';
import { type PaneId, paneIds } from '../../../../source/inspector/state/intent.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, withScreen } from '../../../support/inspector/harness.js';
import { captureState, kubernetesKeys, pressKeys } from './sessions.js';

/** The keys of a pane on a cluster that this program has not started. */
const keysOf = (id: PaneId): readonly string[] =>
  panes[id].bindings.flatMap(({ keys, changes }) => (changes === 'this-host' ? [] : keys));

const globalKeys = globalBindings.flatMap(({ keys }) => keys);
const paneKeys = [
  ...new Set([
    ...paneIds.flatMap(keysOf),
    ...subjectKinds.flatMap(({ actions }) => actions.flatMap(({ keys }) => keys)),
  ]),
].filter((key) => !globalKeys.includes(key));

/** These keys name the key to press instead. screens/k9s-habits.test.ts covers the habits from k9s. */
const advised: Partial<Record<PaneId, string[]>> = {
  keys: [...'de'],
  value: ['w'],
  objects: ['e'],
};

const isHandled = (id: PaneId, key: string): boolean =>
  keysOf(id).includes(key) || advised[id]?.includes(key) === true;

const focusOn = (state: AppState, id: PaneId): AppState => pressKeys(state, paneKey(id)).state;

describe('a key that does nothing', () => {
  let empty: AppState;
  let readOnly: AppState;
  let writable: AppState;

  before(async () => {
    empty = await captureState({});
    readOnly = await captureState(kubernetesKeys, {}, '7', ':key /config/limits\r');
    writable = await captureState(kubernetesKeys, { writable: true }, '7', ':key /config/limits\r');
  });

  test('names every pane that has it, and no other', () => {
    for (const id of paneIds) {
      const state = focusOn(readOnly, id);
      const ofOtherRows = subjectKinds.flatMap(({ isIn, actions }) => (isIn(id) ? actions : []));
      const bound = [...listPaneShortcuts(state), ...ofOtherRows].flatMap(({ keys }) => keys);
      for (const key of paneKeys.filter((each) => !isHandled(id, each) && !bound.includes(each))) {
        const others = paneIds.filter((other) =>
          [...panes[other].bindings, ...(other === 'members' ? memberActions : [])].some(({ keys }) =>
            keys.includes(key),
          ),
        );
        const text = pressKeys(state, key).state.ui.keyAdvice?.text ?? '';
        assert.ok(text.startsWith(`${keyLabel(key)} does nothing in ${panes[id].name}.`), `${key} in ${id}`);
        for (const [, name, number] of text.matchAll(/(\w+) \((\d)\)/gu)) {
          assert.equal(panes[paneIds[Number(number)] ?? id].name, name);
        }
        for (const other of paneIds) {
          const isAlways = panes[other].bindings.some(
            ({ keys, isOffered }) => !isOffered && keys.includes(key),
          );
          const isNamed = text.includes(`${panes[other].name} (`);
          assert.ok(isNamed ? others.includes(other) : !isAlways, `${other}: ${text}`);
        }
      }
    }
  });

  test('is never silent, in any pane: only a cursor may stay at the end of its list', () => {
    const silent: string[] = [];
    for (const [name, session] of Object.entries({ empty, readOnly, writable })) {
      for (const id of listTabbedPanes(session)) {
        const state = focusOn(session, id);
        const isMove = (key: string): boolean =>
          findListStep({ name: key, text: '' }) !== undefined ||
          panes[id].bindings.some(
            ({ keys, action }) => keys.includes(key) && /page-down|collapse|expand/u.test(action),
          );
        for (const key of [...paneKeys, 'Z', '9'].filter((each) => !isMove(each))) {
          const after = pressKeys(state, key);
          if (after.effects.length === 0 && isDeepStrictEqual(after.state, state)) {
            silent.push(`${key} in ${id} (${name})`);
          }
        }
      }
    }
    assert.deepEqual(silent, []);
  });

  test('says that it needs :write, and offers no pane that has no tab', () => {
    const explain = (state: AppState, key: string) => spokenLines(pressKeys(state, '6', key).state)[1];
    assert.equal(
      explain(readOnly, 'delete'),
      'Notice: Del does nothing in Actions. It works in Value (2) (needs :write), in Members (4) (needs :write) and on a key or directory.',
    );
    assert.doesNotMatch(explain(writable, 'delete') ?? '', /:write/u);
    assert.equal(explain(empty, 'O'), 'Notice: O does nothing in Actions. ? shows the shortcuts.');
  });

  test('names only the kinds of rows that the pane has', () => {
    const explain = (...keys: string[]) => pressKeys(writable, ...keys).state.ui.keyAdvice?.text ?? '';
    assert.match(explain('3', 'V'), /^V does nothing in Watch\. In Keys \(1\)/u);
    assert.match(explain('0', 'V'), /^V does nothing on this row\. On a member: make a learner/u);
  });

  test('is explained until the next key, and hides no notice', async () => {
    await withScreen({ client: new FakeClient(demoCluster).up(), notes: ['A note.'] }, async (screen) => {
      await screen.press('3', 'delete');
      assert.match(
        screen.frame,
        /▲ Del does nothing on this row\. On a key or directory: delete[\s\S]*A note\./u,
      );
      await screen.press('2');
      assert.doesNotMatch(screen.frame, /does nothing/u);
      assert.match(screen.frame, /A note\./u);
    });
  });
});

describe('a hint', () => {
  for (const [name, act, hint] of [
    ['for a refused shortcut', (screen) => screen.press('A'), /type a part of a key first/u],
    ['for a habit from k9s', (screen) => screen.press('ctrl+d'), /ctrl\+d moves a page down/u],
    [
      'for r, which does not rename',
      (screen) => screen.press('r'),
      /r reloads the keys\. Press M to rename/u,
    ],
    ['from a pane', (screen) => screen.type(':at yesterdayish\r'), /neither a revision nor a time/u],
  ] as const satisfies readonly (readonly [string, (screen: Screen) => Promise<void>, RegExp])[]) {
    test(`${name} ends with the next key or click, and hides no notice`, async () => {
      for (const next of [(screen: Screen) => screen.press('/'), (screen: Screen) => screen.click(5, 4)]) {
        await withScreen({ client: new FakeClient(demoCluster).up(), notes: ['A note.'] }, async (screen) => {
          await screen.press('1');
          await act(screen);
          assert.match(screen.frame, hint);
          await next(screen);
          assert.doesNotMatch(screen.frame, hint);
          assert.match(screen.frame, /A note\./u);
        });
      }
    });
  }
});
