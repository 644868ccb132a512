import { resolve } from 'node:path';
import { campaignOptions } from '../../support/campaign-options.js';
import { bundle } from '../../support/program/bundle.js';
import { faults } from './faults/fault-list.js';
import { defaultJobs, findObstacle, formatResult, hasFailed, runSeeds } from './run-seeds.js';

const options = campaignOptions({
  command: 'npm run game-day --',
  summary:
    'Breaks real etcd clusters on hosts in namespaces, and lets a blind operator type whatever etcdscope prints.\n' +
    'No second cluster may take writes, no healthy member may be harmed, and no write may be lost unannounced.',
  counts: {
    seeds: { what: 'number of seeds', defaultValue: 12 },
    seed: { what: 'the first seed', defaultValue: 1 },
    jobs: { what: 'seeds that run at the same time', defaultValue: defaultJobs },
  },
  texts: { program: 'etcdscope.mjs of another build, in place of dist/' },
  choices: { fault: { what: 'the fault of all seeds', names: faults.map(({ name }) => name) } },
  switches: { verbose: 'also print the transcripts of clean seeds' },
  examples: ['--seeds 200', '--seeds 1 --seed 17 --verbose', '--seeds 20 --fault stale-database'],
});
const obstacle = findObstacle();
if (obstacle !== undefined) {
  process.stderr.write(`${obstacle}\n`);
  process.exit(1);
}
const seeds = Array.from({ length: options.count('seeds') }, (_, index) => options.count('seed') + index);
const campaign = {
  program: resolve(options.text('program') ?? bundle),
  fault: options.text('fault'),
  jobs: options.count('jobs'),
  isVerbose: options.has('verbose'),
};
const failures: string[] = [];
await runSeeds(seeds, campaign, (seed, result) => {
  process.stdout.write(`${formatResult(seed, result, campaign)}\n`);
  if (hasFailed(result)) {
    const reasons = result.violations.map(({ invariant }) => invariant).join(', ');
    failures.push(`  seed ${seed}: ${reasons || 'the game itself failed'}\n`);
  }
});
process.stdout.write(
  `${seeds.length - failures.length} of ${seeds.length} seeds are clean\n${failures.join('')}`,
);
process.exitCode = failures.length > 0 ? 1 : 0;
