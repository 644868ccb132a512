import assert from 'node:assert/strict';
import { test } from 'node:test';
import { InFlightMap } from '../../../../node-core/ports/in-flight-map.js';

test('an iteration that deletes entries sees what it would see in a Map', () => {
  const visit = (map: InFlightMap<number, number> | Map<number, number>) => {
    for (let key = 0; key < 3_000; key += 1) {
      map.set(key, -key);
    }
    const seen: number[] = [];
    for (const [key] of map.entries()) {
      seen.push(key);
      map.delete(key + 1);
      if (key % 10 !== 0) {
        map.delete(key);
      }
    }
    return { seen, size: map.size, left: [...map.entries()] };
  };
  assert.deepEqual(visit(new InFlightMap()), visit(new Map()));
});
