import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { globalBindings } from '../../../../source/inspector/app/input/bindings.js';
import { keySections } from '../../../../source/inspector/app/input/help/sections.js';
import { panes } from '../../../../source/inspector/app/layout/panes.js';
import { findListStep } from '../../../../source/inspector/keymap/list-bindings.js';
import { paneIds } from '../../../../source/inspector/state/intent.js';

const globalKeys = globalBindings.flatMap(({ keys }) => keys);

/** The meaning of an action is the last part of its name, unless it is listed here. */
const synonyms: Readonly<Record<string, readonly string[]>> = {
  'fold-all': ['keys.collapse-all'],
  new: ['members.add'],
  more: ['keys.search-all'],
  'search-everything': ['keys.search-everywhere', 'objects.search-rest'],
  repair: ['members.replace'],
  wide: ['value.wrap', 'objects.columns'],
  reload: ['overview.refresh', 'members.refresh', 'triage.refresh'],
  filter: ['keys.search', 'value.search'],
  undelete: ['value.undo', 'actions.undo-change'],
  delete: ['members.remove', 'keys.delete-marked'],
  edit: ['members.update'],
  backup: ['overview.snapshot', 'triage.check-store'],
  details: ['value.diff', 'watch.detail', 'triage.compare-data', 'keys.compare'],
};

/** These keys move, open and leave. What that is depends on the pane. */
const navigationKeys = ['return', 'escape', 'space', 'left', 'right', 'h', 'l'];

/** These work only while a search is open, as in vi and k9s. */
const searchActions = ['value.next-hit', 'value.previous-hit'];

/** `m` adds a marker as in the logs of k9s. Elsewhere it reads more, which Watch does by scrolling. */
const logActions = ['watch.marker', 'tail.marker'];

/** `p` has no pane to open in the tail. */
const ownKeys: Readonly<Record<string, readonly string[]>> = { tail: ['p'] };

function listMeanings(action: string): readonly (string | undefined)[] {
  const listed = Object.keys(synonyms).filter((name) => synonyms[name]?.includes(action));
  return listed.length > 0 ? listed : [action.split('.')[1]];
}

describe('key bindings', () => {
  test('mean the same in every pane', () => {
    // The keys of drills exist only on a cluster that this program has started.
    const uses = paneIds.flatMap((id) =>
      panes[id].bindings
        .filter(
          ({ action, changes }) =>
            changes !== 'this-host' && !['members.drills', ...searchActions, ...logActions].includes(action),
        )
        .flatMap(({ keys, action }) => keys.map((key) => ({ id, key, action }))),
    );
    for (const [key, all] of Map.groupBy(uses, (use) => use.key)) {
      if (navigationKeys.includes(key) || findListStep({ name: key, text: '' }) !== undefined) {
        continue;
      }
      const actions = all.map(({ action }) => action);
      const common = actions
        .map(listMeanings)
        .reduce((one, other) => one.filter((each) => other.includes(each)));
      assert.notDeepEqual(common, [], `${key} means ${actions.join(', ')}`);
    }
  });

  test('mean one thing each: no key twice in a pane, none that works everywhere', () => {
    assert.equal(new Set(globalKeys).size, globalKeys.length);
    for (const id of paneIds) {
      const keys = panes[id].bindings.flatMap((binding) => binding.keys);
      assert.equal(new Set(keys).size, keys.length, `a key twice in ${id}: ${keys.join(' ')}`);
      const taken = keys.filter(
        (key) => globalKeys.includes(key) && !['escape', '/', ...(ownKeys[id] ?? [])].includes(key),
      );
      assert.deepEqual(taken, [], `${id} uses keys that mean something everywhere`);
    }
  });

  test('have names of their own', () => {
    const actions = [
      ...globalBindings.map(({ action }) => action),
      ...paneIds.flatMap((id) => panes[id].bindings.map(({ action }) => action)),
    ];
    assert.equal(new Set(actions).size, actions.length);
    for (const id of paneIds) {
      for (const { action } of panes[id].bindings) {
        assert.ok(action.startsWith(`${id}.`), action);
      }
    }
  });

  test('are all in the help', () => {
    const described = keySections().flatMap(({ lines }) => lines.map(({ description }) => description));
    for (const id of paneIds) {
      for (const { description } of panes[id].bindings) {
        assert.ok(described.includes(description), description);
      }
    }
  });
});
