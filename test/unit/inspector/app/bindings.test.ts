import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { globalBindings } from '../../../../source/inspector/app/input/bindings.js';
import { keySections } from '../../../../source/inspector/app/input/help.js';
import { panes } from '../../../../source/inspector/app/layout/panes.js';
import { paneIds } from '../../../../source/inspector/state/intent.js';

const globalKeys = globalBindings.flatMap(({ keys }) => keys);

describe('key bindings', () => {
  test('mean one thing each: no key twice in a pane, none that works everywhere', () => {
    assert.equal(new Set(globalKeys).size, globalKeys.length);
    for (const id of paneIds) {
      const keys = panes[id].bindings.flatMap((binding) => binding.keys);
      assert.equal(new Set(keys).size, keys.length, `a key twice in ${id}: ${keys.join(' ')}`);
      const taken = keys.filter((key) => globalKeys.includes(key) && key !== 'escape');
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
