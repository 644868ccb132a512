import { resolve } from 'node:path';
import type { CampaignOptions } from '../../support/campaign-options.js';
import { bundle } from '../../support/program/bundle.js';
import { findObstacle, formatResult, formatSituations, type Game, hasFailed, runSeeds } from './run-seeds.js';
import type { Situation } from './transcript.js';

/** Plays the seeds that the options name, prints their results, and sets the exit code. */
export async function playCampaign(game: Game, options: CampaignOptions): Promise<void> {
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
}
