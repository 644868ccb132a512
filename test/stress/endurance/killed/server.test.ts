import { test } from 'node:test';
import { testSeed } from '../../../support/seeded-random.js';
import { runCrashRounds } from '../../crash/crash-rounds.js';

const rounds = 5;

test('SIGKILL in the middle of writes loses nothing that was acknowledged', async (t) => {
  const seed = testSeed();
  t.diagnostic(`TEST_SEED=${seed}`);
  await runCrashRounds({ rounds, seed, onRound: () => undefined });
});
