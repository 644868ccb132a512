import { campaignOptions } from '../../support/campaign-options.js';
import { runOutages } from './run-outages.js';

const options = campaignOptions({
  command: 'npm run outages --',
  summary:
    'Kills, pauses, cuts off, restarts and replaces the processes of a node-core cluster under load.\n' +
    'All answers must be linearizable, and no acknowledged write may be lost.',
  counts: {
    rounds: { what: 'number of faults of each kind', defaultValue: 10 },
    seed: { what: 'seed of the faults', defaultValue: undefined },
  },
  switches: { five: 'run five members, not three' },
  examples: ['--rounds 20', '--five --seed 4711'],
});
const rounds = options.count('rounds');
const seed = options.count('seed');
const report = (line: string) => process.stdout.write(`${line}\n`);
// Exits normally on a signal, so that the members end, too.
process.once('SIGTERM', () => process.exit(1));
process.once('SIGINT', () => process.exit(1));
report(`${rounds} rounds from --seed ${seed}`);
await runOutages({ members: options.has('five') ? 5 : 3, rounds, seed, report });
report('all answers were linearizable, and no acknowledged write was lost');
