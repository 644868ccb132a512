import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fitColumns, requiredRank } from '../../../../source/base/text/fit-columns.js';

const name = [
  { width: 10, rank: requiredRank },
  { width: 30, rank: 2 },
];
const [node, age] = [[{ width: 8, rank: 1 }], [{ width: 3, rank: 3 }]];

test('columns get their room by rank, and a gap only between them', () => {
  const fit = (room: number) => fitColumns([name, age, node], room, 2);
  assert.deepEqual(fit(100), [30, 3, 8]);
  assert.deepEqual(fit(45), [30, 3, 8]);
  assert.deepEqual(fit(44), [30, 0, 8]);
  assert.deepEqual(fit(25), [15, 0, 8]);
  assert.deepEqual(fit(20), [10, 0, 8]);
  assert.deepEqual(fit(19), [19, 0, 0]);
});

test('a required column is shown without room, and a column without claims never', () => {
  assert.deepEqual(fitColumns([name, [], name, node], 5, 2), [10, 0, 10, 0]);
  assert.deepEqual(fitColumns([[], node], 8, 2), [0, 8]);
});

test('a narrow column does not take the place of a more important one', () => {
  assert.deepEqual(fitColumns([name.slice(0, 1), node, age], 19, 2), [10, 0, 0]);
});
