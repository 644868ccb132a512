import assert from 'node:assert/strict';
import { test } from 'node:test';
import { faults } from './faults.js';
import { chooseScenario, layouts, versions } from './scenario.js';

const seeds = Array.from({ length: 12 }, (_, index) => index + 1);

test('the dozen seeds of CI cover all layouts, versions, shapes and faults', () => {
  const scenarios = seeds.map(chooseScenario);
  assert.deepEqual(new Set(scenarios.map(({ layout }) => layout)), new Set(layouts));
  assert.deepEqual(new Set(scenarios.map(({ version }) => version)), new Set(versions));
  assert.deepEqual(new Set(scenarios.map(({ voters }) => voters)), new Set([1, 3, 5]));
  assert.deepEqual(new Set(scenarios.map(({ fault }) => fault)), new Set(faults));
});
