import assert from 'node:assert/strict';
import { test } from 'node:test';
import { skip } from '../../support/etcd/etcd-binaries.js';
import { bundle } from '../../support/program/bundle.js';
import { findObstacle, type Game, runSeeds } from './run-seeds.js';

const game: Game = {
  entry: new URL('control-plane/first-screens.ts', import.meta.url),
  command: 'npm test -- test/stress/game-day/first-screens.test.ts',
  describe: () => 'first screens',
};

test('the first screen on a master says what is wrong: nothing, NOSPACE, the API server, or the start of etcd', async (t) => {
  const obstacle = findObstacle();
  if (obstacle !== undefined) {
    skip(t, obstacle);
    return;
  }
  const campaign = { game, program: bundle, fault: undefined, jobs: 1, isVerbose: false };
  await runSeeds([2], campaign, (_, { error }) => assert.ok(error === undefined, error));
});
