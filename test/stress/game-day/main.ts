import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import { campaignOptions } from '../../support/campaign-options.js';
import { bundle } from '../../support/program/bundle.js';
import { controlPlaneFaults } from './control-plane/faults/fault-list.js';
import { choosePlan, describePlan } from './control-plane/plan.js';
import { namedFaults } from './faults/fault-list.js';
import {
  defaultJobs,
  findObstacle,
  formatResult,
  formatSituations,
  type Game,
  hasFailed,
  runSeeds,
} from './run-seeds.js';
import { chooseScenario, describeScenario } from './scenario.js';
import type { Situation } from './transcript.js';

const etcdGame: Game = {
  entry: new URL('play.ts', import.meta.url),
  command: 'npm run game-day --',
  describe: (seed, fault) => describeScenario(chooseScenario(seed, fault)),
};
const controlPlaneGame: Game = {
  entry: new URL('control-plane/play.ts', import.meta.url),
  command: 'npm run game-day -- --control-plane',
  describe: (seed, fault) => describePlan(choosePlan(seed, fault)),
};
const isControlPlane = process.argv.includes('--control-plane');
const game = isControlPlane ? controlPlaneGame : etcdGame;

const options = campaignOptions({
  command: 'npm run game-day --',
  summary:
    'Breaks real etcd clusters on hosts in namespaces, and lets a blind operator type whatever etcdscope prints.\n' +
    'No second cluster may take writes, no healthy member may be harmed, and no write may be lost unannounced.',
  counts: {
    seeds: { what: 'number of seeds', defaultValue: 12 },
    seed: { what: 'the first seed', defaultValue: 1 },
    jobs: {
      what: 'seeds that run at the same time',
      defaultValue: isControlPlane ? availableParallelism() : defaultJobs,
    },
  },
  texts: { program: 'etcdscope.mjs of another build, in place of dist/' },
  choices: {
    fault: {
      what: 'the fault of all seeds',
      names: (isControlPlane ? controlPlaneFaults : namedFaults).map(({ name }) => name),
    },
  },
  switches: {
    'control-plane': ' break a Kubernetes control plane in place of etcd, and judge kube triage',
    verbose: 'also print the transcripts of clean seeds',
  },
  examples: [
    '--seeds 200',
    '--seeds 1 --seed 17 --verbose',
    '--seeds 20 --fault stale-database',
    '--control-plane --seeds 30',
  ],
});
const obstacle = findObstacle();
if (obstacle !== undefined) {
  process.stderr.write(`${obstacle}\n`);
  process.exit(1);
}
const seeds = Array.from({ length: options.count('seeds') }, (_, index) => options.count('seed') + index);
const campaign = {
  game,
  program: resolve(options.text('program') ?? bundle),
  fault: options.text('fault'),
  jobs: options.count('jobs'),
  isVerbose: options.has('verbose'),
};
const failures: string[] = [];
const situations: Situation[] = [];
await runSeeds(seeds, campaign, (seed, result) => {
  process.stdout.write(`${formatResult(seed, result, campaign)}\n`);
  situations.push(...result.situations);
  if (hasFailed(result)) {
    const reasons = result.violations.map(({ invariant }) => invariant).join(', ');
    failures.push(`  seed ${seed}: ${reasons || 'the game itself failed'}\n`);
  }
});
for (const line of formatSituations(situations)) {
  process.stdout.write(`${line}\n`);
}
process.stdout.write(
  `${seeds.length - failures.length} of ${seeds.length} seeds are clean\n${failures.join('')}`,
);
process.exitCode = failures.length > 0 ? 1 : 0;
