import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledger } from './ledger.js';

/** Returns a function that writes to a store, as the writer's transaction does. It returns true for two clusters. */
function createWriter(): (store: Set<string>, clusterId: string) => boolean {
  const ledger = new Ledger();
  let nowMs = 0;
  return (store, clusterId) => {
    const key = `key-${nowMs}`;
    const hasMarker = ledger.listMarkers().map((marker) => store.has(marker));
    store.add(key);
    const write = { key, host: 'm1', clusterId, revision: store.size, startMs: nowMs++, endMs: nowMs++ };
    return ledger.record(write, hasMarker) !== undefined;
  };
}

for (const [id, name] of [
  ['1', 'the same cluster id'],
  ['2', 'a new cluster id'],
] as const) {
  for (const missing of [0, 1]) {
    test(`a copy with ${name} and ${missing} missing writes is a second cluster only once the first continues`, () => {
      const write = createWriter();
      const old = new Set<string>();
      assert.deepEqual([write(old, '1'), write(old, '1')], [false, false]);
      const copy = new Set([...old].slice(0, old.size - missing));
      assert.deepEqual([write(copy, id), write(copy, id)], [false, false]);
      assert.ok([write(old, '1'), write(copy, id)].includes(true));
    });
  }
}
