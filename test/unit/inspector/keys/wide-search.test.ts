import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  initialKeys,
  type KeysEvent,
  type KeysState,
  reduceKeys,
} from '../../../../source/inspector/keys/reduce.js';
import type { SearchReport } from '../../../../source/keyspace/search/key-search.js';

const extent = { keys: 1_000, revision: 7, bytes: 100_000 };

const report = (searched: number): SearchReport => ({
  searched,
  of: 1_000,
  matchCount: 1,
  cost: { requests: 1, bytes: 10 },
  revision: 7,
  shifts: [],
  position: 'm',
  isDone: searched === 1_000,
});

function after(state: KeysState, ...events: readonly KeysEvent[]) {
  let next = { state, effects: [] as readonly { readonly type: string }[] };
  for (const event of events) {
    next = reduceKeys(next.state, event);
  }
  return next;
}

const ready: KeysEvent = {
  type: 'connection-changed',
  state: { kind: 'ready', endpoint: 'http://a' },
  nowMs: 0,
};

function offered(): KeysState {
  const begun = after(
    initialKeys,
    { type: 'search-begun' },
    { type: 'search-typed', text: 'pod' },
    { type: 'search-widened', isEverywhere: true },
  );
  assert.deepEqual(
    begun.effects.map(({ type }) => type),
    ['plan-search'],
  );
  return after(begun.state, { type: 'search-planned', extent, cost: 'much', isCheap: false }).state;
}

test('nothing is read before the cost is agreed to', () => {
  const state = offered();
  const declined = after(state, { type: 'search-left' });
  assert.deepEqual(
    declined.effects.map(({ type }) => type),
    ['search-keys'],
  );
  assert.equal(declined.state.search?.text, 'pod');
  assert.deepEqual(
    after(state, { type: 'search-agreed' }).effects.map(({ type }) => type),
    ['search-all'],
  );
});

test('esc stops a search and keeps its matches; esc again closes it', () => {
  const state = offered();
  const match = { path: 'a/pod', score: 3, isDirectory: false };
  const running = after(
    state,
    { type: 'search-agreed' },
    { type: 'search-progressed', matches: [match], report: report(400) },
  );
  const stopped = after(running.state, { type: 'search-left' });
  assert.deepEqual(stopped.effects, [{ type: 'pause-search' }]);
  // A late response is still shown, but does not start the search again.
  const late = after(stopped.state, {
    type: 'search-progressed',

    matches: [match],
    report: report(500),
  });
  assert.deepEqual([late.state.search?.wide?.phase.kind, late.state.search?.searched], ['stopped', 500]);
  assert.deepEqual(late.state.search?.matches, [match]);
  assert.equal(after(late.state, { type: 'search-left' }).state.search, undefined);
});

test('an interrupted search continues where it stopped once the server is back', () => {
  const state = offered();
  const cut = after(
    state,
    { type: 'search-agreed' },
    { type: 'search-progressed', matches: [], report: report(400) },
    { type: 'search-failed', reason: 'cut' },
  );
  const back = after(cut.state, ready);
  const resumed = back.effects.find(({ type }) => type === 'search-all');
  assert.ok(resumed !== undefined && 'goesOn' in resumed && resumed.goesOn === true);
  assert.equal(back.state.search?.searched, 400);
});
