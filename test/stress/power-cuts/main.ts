import { resolve } from 'node:path';
import { campaignOptions } from '../../support/campaign-options.js';
import { runPowerCuts } from './run-power-cuts.js';
import { formatTable } from './table.js';

const options = campaignOptions({
  command: 'npm run power-cuts --',
  summary:
    'Damages the files of real etcds that were killed under a real API server, and rescues them.\n' +
    'Triage must name the cause, etcd must start on the result, and no proven key may differ from the truth.',
  counts: {
    seeds: { what: 'number of damages', defaultValue: 76 },
    seed: { what: 'the first seed', defaultValue: undefined },
    sample: { what: 'start an API server on the result of every Nth seed', defaultValue: 25 },
  },
  texts: { fixtures: 'a directory that keeps the undamaged files; a seed repeats only on the same ones' },
  examples: ['--seeds 304 --seed 1', '--seeds 1 --seed 4711 --fixtures /tmp/fixtures'],
});
const first = options.count('seed');
const fixtures = options.text('fixtures');
const report = (line: string) => process.stdout.write(`${line}\n`);
// Exits normally on a signal, so that the servers end, too.
process.once('SIGTERM', () => process.exit(1));
process.once('SIGINT', () => process.exit(1));
const outcomes = await runPowerCuts({
  seeds: Array.from({ length: options.count('seeds') }, (_, more) => first + more),
  versions: ['3.4', '3.5', '3.6', '3.7'],
  apiServerEvery: options.count('sample'),
  fixtureDirectory: fixtures && resolve(fixtures),
  report,
});
const failed = outcomes.filter(({ failures }) => failures.length > 0).length;
const sampled = outcomes.filter(({ hasRunApiServer }) => hasRunApiServer).length;
report(`\n${formatTable(outcomes)}\n`);
report(
  `${failed} of ${outcomes.length} seeds from --seed ${first} failed; an API server became ready on ${sampled} results`,
);
process.exitCode = failed === 0 ? 0 : 1;
