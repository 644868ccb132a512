import { test } from 'node:test';
import { runCrashRounds } from '../../crash/crash-rounds.js';
import { testSeed } from '../../node-core/mvcc/seeded-random.js';

const rounds = 5;

test('SIGKILL in the middle of writes loses nothing that was acknowledged', async (t) => {
  const seed = testSeed();
  t.diagnostic(`TEST_SEED=${seed}`);
  await runCrashRounds({ rounds, seed, onRound: () => undefined });
});
