import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { initialKeys, type KeysEvent, reduceKeys } from '../../../../source/inspector/keys/reduce.js';
import type { Feed } from '../../../../source/inspector/keys/state.js';

const written: KeysEvent = {
  type: 'write-ended',
  result: { outcome: 'done', message: '', steps: [], auditPath: '' },
};

function readAgain(feed: Feed): readonly string[] {
  const facts = { contextName: 'c', source: 'flags', writable: true, endpoints: [] };
  const started = reduceKeys(initialKeys, { type: 'session-started', facts, nowMs: 0 }).state;
  const opened = reduceKeys(started, {
    type: 'connection-changed',
    state: { kind: 'ready', endpoint: 'http://m1' },
    nowMs: 0,
  }).state;
  const { state } = reduceKeys(opened, { type: 'feed-changed', feed });
  return reduceKeys(state, written).effects.flatMap((effect) =>
    effect.type === 'list-directory' ? [effect.path] : [],
  );
}

describe('the keys pane after a key was written in this session', () => {
  test('reads the open directories again if the user may not watch', () =>
    assert.deepEqual(readAgain({ kind: 'refused', reason: 'no role' }), ['']));
  test('waits for the live feed otherwise', () =>
    assert.deepEqual(readAgain({ kind: 'live', from: 1, revision: 1 }), []));
});
