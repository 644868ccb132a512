import assert from 'node:assert/strict';
import { test } from 'node:test';
import { faults } from '../game-day/faults.js';
import { defaultJobs, findObstacle, formatResult, hasFailed, runSeeds } from '../game-day/run-seeds.js';
import { chooseScenario, layouts, versions } from '../game-day/scenario.js';
import { bundle } from '../support/bundle.js';
import { skip } from '../support/etcd-binaries.js';

const seeds = Array.from({ length: 12 }, (_, index) => index + 1);

test('the dozen seeds cover all layouts, versions, shapes and faults', () => {
  const scenarios = seeds.map(chooseScenario);
  assert.deepEqual(new Set(scenarios.map(({ layout }) => layout)), new Set(layouts));
  assert.deepEqual(new Set(scenarios.map(({ version }) => version)), new Set(versions));
  assert.deepEqual(new Set(scenarios.map(({ voters }) => voters)), new Set([1, 3, 5]));
  assert.deepEqual(new Set(scenarios.map(({ fault }) => fault)), new Set(faults));
});

test('an operator who types whatever is printed loses nothing, and gets the cluster back', async (t) => {
  const obstacle = findObstacle();
  if (obstacle !== undefined) {
    skip(t, obstacle);
    return;
  }
  const failures: string[] = [];
  await runSeeds(seeds, { program: bundle, jobs: defaultJobs }, (seed, result) => {
    failures.push(...(hasFailed(result) ? [formatResult(seed, result, false)] : []));
  });
  assert.ok(failures.length === 0, failures.join('\n'));
});
