import { campaignOptions } from '../../support/campaign-options.js';
import { runCrashRounds } from './crash-rounds.js';

const options = campaignOptions({
  command: 'npm run crash --',
  summary:
    'Kills a node-core process repeatedly during writes of all kinds. No acknowledged write may be lost.',
  counts: {
    rounds: { what: 'number of kills', defaultValue: 50 },
    seed: { what: 'seed of the writes and of the times of the kills', defaultValue: undefined },
  },
  examples: ['--rounds 200', '--rounds 1 --seed 4711'],
});
const rounds = options.count('rounds');
const seed = options.count('seed');
// Exits normally on a signal, so that the member ends, too.
process.once('SIGTERM', () => process.exit(1));
process.once('SIGINT', () => process.exit(1));
process.stdout.write(`${rounds} rounds from --seed ${seed}\n`);
await runCrashRounds({
  rounds,
  seed,
  onRound: (round, acknowledged) => {
    if (round % 25 === 0) {
      process.stdout.write(`${round} rounds, ${acknowledged} writes acknowledged\n`);
    }
  },
});
process.stdout.write(`${rounds} rounds, no acknowledged write was lost\n`);
