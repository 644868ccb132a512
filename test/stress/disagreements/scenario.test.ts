import assert from 'node:assert/strict';
import { test } from 'node:test';
import { layouts, versions } from '../game-day/scenario.js';
import { chooseScenario, disagreements, type Scenario } from './scenario.js';

const scenarios = Array.from({ length: 60 }, (_, index) => chooseScenario(index + 1));
const countKinds = (describe: (scenario: Scenario) => string) => new Set(scenarios.map(describe)).size;

test('the first 60 seeds play each disagreement before the first start, and later', () => {
  assert.equal(
    countKinds(({ disagreement, moment }) => `${disagreement.name} ${moment === 'later'}`),
    2 * disagreements.length,
  );
});

test('the first 60 seeds meet each version, layout, scheme, moment and odd member', () => {
  assert.deepEqual(
    [
      countKinds(({ version }) => version),
      countKinds(({ layout }) => layout.name),
      countKinds(({ layout }) => layout.scheme),
      countKinds(({ moment }) => moment),
      countKinds(({ order }) => String(order[0])),
    ],
    [versions.length, layouts.length, 2, 3, 3],
  );
});
