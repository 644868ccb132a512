import { resolve } from 'node:path';
import { campaignOptions } from '../../support/campaign-options.js';
import { bundle } from '../../support/program/bundle.js';
import { defaultJobs, findObstacle, hasFailed, playSeed } from '../game-day/run-seeds.js';
import { findUncovered } from './coverage.js';
import { hazards } from './hazards/hazard-list.js';
import { drawChoices, drawSample, type Pair, pairs } from './matrix.js';
import { operations } from './operations/operation-list.js';

const command = 'npm run hazards --';
const options = campaignOptions({
  command,
  summary: 'Runs each command that changes something on real etcd, under each hazard that fits it.',
  counts: {
    seed: { what: "chooses the sample, and each cell's etcd version and timing", defaultValue: 1 },
    sample: { what: 'number of cells; each hazard and each command comes first', defaultValue: pairs.length },
    jobs: { what: 'cells that run at the same time', defaultValue: defaultJobs },
  },
  texts: { program: 'etcdscope.mjs of another build, in place of dist/' },
  choices: {
    command: { what: 'only this command', names: operations.map(({ name }) => name) },
    hazard: { what: 'only this hazard', names: hazards.map(({ name }) => name) },
  },
  switches: { list: 'only list the cells', verbose: 'also print the transcripts of clean cells' },
  examples: ['--sample 100 --seed 7', "--command 'del --prefix' --hazard leased-keys --verbose"],
});
const seed = options.count('seed');
const program = resolve(options.text('program') ?? bundle);

function fail(reason: string): never {
  console.error(reason);
  process.exit(1);
}

/** Prints the result. Returns the command that repeats a failure. */
async function playCell(pair: Pair): Promise<string | undefined> {
  const result = await playSeed(new URL('play.ts', import.meta.url), seed, { program, fault: pair.name });
  const isFailure = hasFailed(result);
  const repeat = `${command} --seed ${seed} --command '${pair.operation.name}' --hazard ${pair.hazard.name}${program === bundle ? '' : ` --program '${program}'`}`;
  const lines = [
    `${isFailure ? '✖' : '✔'} ${pair.name}, etcd ${drawChoices(pair, seed).version}`,
    ...result.violations.map(({ invariant, text }) => `  ✖ ${invariant}: ${text}`),
    ...(result.error === undefined ? [] : [`  ✖ the cell itself failed: ${result.error}`]),
    ...(isFailure || options.has('verbose') ? result.transcript : []),
    ...(isFailure ? [`  Repeat it with: ${repeat}`] : []),
  ];
  console.log(lines.join('\n'));
  return isFailure ? repeat : undefined;
}

async function playCells(cells: readonly Pair[]): Promise<void> {
  const obstacle = findObstacle();
  if (obstacle !== undefined) {
    fail(`The matrix runs on the hosts of the game day, and ${obstacle}.`);
  }
  const failures: string[] = [];
  const queue = cells.values();
  const work = async (): Promise<void> => {
    for (const pair of queue) {
      const repeat = await playCell(pair);
      failures.push(...(repeat === undefined ? [] : [repeat]));
    }
  };
  await Promise.all(Array.from({ length: Math.max(1, options.count('jobs')) }, work));
  console.log(
    [`${cells.length - failures.length} of ${cells.length} cells are clean`, ...failures.toSorted()].join(
      '\n  ',
    ),
  );
  process.exitCode = failures.length > 0 ? 1 : 0;
}

// Loading all commands would take a good part of the time of one cell.
if (options.text('command') === undefined) {
  const { loadCommands } = await import('../../../source/commands/registry.js');
  const uncovered = findUncovered(await loadCommands(), operations);
  if (uncovered.length > 0) {
    fail(
      `The hazard matrix cannot run ${uncovered.join(', ')}. Add an operation in test/stress/hazards/operations/.`,
    );
  }
}
const isChosen = (option: string, name: string): boolean => (options.text(option) ?? name) === name;
const chosen = pairs.filter(
  ({ operation, hazard }) => isChosen('command', operation.name) && isChosen('hazard', hazard.name),
);
const sample = drawSample(chosen, options.count('sample'), seed);
if (sample.length === 0) {
  fail('No cell matches these options. --list shows the hazards that fit each command.');
}
if (options.has('list')) {
  console.log(
    sample
      .map(({ name }) => name)
      .toSorted()
      .join('\n'),
  );
} else {
  await playCells(sample);
}
