import { availableParallelism } from 'node:os';
import { campaignOptions } from '../../support/campaign-options.js';
import { playCampaign } from '../game-day/campaign.js';
import { chooseScenario, describeScenario, disagreements, verboseVariable } from './scenario.js';

const command = 'npm run disagreements --';
const options = campaignOptions({
  command,
  summary:
    'Gives one of three real members a wrong peer setting, or changes the path between two of them.\n' +
    'On each host, the first finding of triage must name the fault, and its steps must lead to the correction.',
  counts: {
    seeds: { what: 'number of seeds', defaultValue: 2 * disagreements.length },
    seed: { what: 'the first seed', defaultValue: 1 },
    jobs: { what: 'seeds that run at the same time', defaultValue: availableParallelism() },
  },
  texts: { program: 'etcdscope.mjs of another build, in place of dist/' },
  choices: { fault: { what: 'the disagreement of all seeds', names: disagreements.map(({ name }) => name) } },
  switches: { verbose: "also print the transcripts of clean seeds, and triage's text on each host" },
  examples: ['--seeds 60', '--seeds 1 --seed 17 --verbose', '--seeds 2 --fault other-token'],
});
if (options.has('verbose')) {
  process.env[verboseVariable] = '1';
}
await playCampaign(
  {
    entry: new URL('play.ts', import.meta.url),
    command,
    describe: (seed, fault) => describeScenario(chooseScenario(seed, fault)),
  },
  options,
);
