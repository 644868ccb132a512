import { availableParallelism } from 'node:os';
import { campaignOptions } from '../../support/campaign-options.js';
import { playCampaign } from './campaign.js';
import { controlPlaneFaults } from './control-plane/faults/fault-list.js';
import { choosePlan, describePlan } from './control-plane/plan.js';
import { namedFaults } from './faults/fault-list.js';
import { defaultJobs, type Game } from './run-seeds.js';
import { chooseScenario, describeScenario } from './scenario.js';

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
await playCampaign(game, options);
