import { readFile } from 'node:fs/promises';
import { campaignOptions } from '../../support/campaign-options.js';
import type { Program } from '../../support/wire/random-program.js';
import { differenceOf, runCampaign } from './campaign.js';
import { Lane } from './lane.js';
import { keepDataInMemory } from './memory-directory.js';

const options = campaignOptions({
  command: 'npm run differential --',
  summary:
    'Runs random programs, or one from a file, on node-core and on real etcds. All answers and watch events must be\n' +
    'equal. The first difference ends the run, and is printed with the shortest program that shows it.',
  counts: {
    programs: { what: 'number of programs', defaultValue: 200 },
    seed: {
      what: 'seed of the first program. The others have the following numbers',
      defaultValue: undefined,
    },
    lanes: { what: 'number of programs to run at the same time', defaultValue: 3 },
  },
  texts: { replay: 'run the program in this file, as printed with a difference' },
  switches: { all: 'continue after a difference' },
  examples: ['--programs 1000', '--programs 1 --seed 4711', '--replay program.json'],
});

keepDataInMemory();
// Only messages are printed. Without this, every error answer would cost the time for its stack trace.
Error.stackTraceLimit = 0;
// Exits normally on a signal, so that the servers end, too.
process.once('SIGTERM', () => process.exit(1));
process.once('SIGINT', () => process.exit(1));
try {
  const file = options.text('replay');
  await (file === undefined ? campaign() : replay(file));
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
}

async function campaign(): Promise<void> {
  const programs = options.count('programs');
  const firstSeed = options.count('seed');
  const started = performance.now();
  const seconds = () => Math.round((performance.now() - started) / 1000);
  process.stdout.write(`${programs} programs from --seed ${firstSeed}\n`);
  let differences = 0;
  await runCampaign({
    programs,
    firstSeed,
    lanes: options.count('lanes'),
    onProgress: (played) => {
      if (played % 250 === 0) {
        process.stdout.write(`${played} played, ${seconds()} s\n`);
      }
    },
    onDifference: (report) => {
      differences += 1;
      if (!options.has('all')) {
        throw new Error(report);
      }
      process.stdout.write(`${report}\n`);
    },
  });
  if (differences > 0) {
    throw new Error(`${differences} of ${programs} programs show a difference`);
  }
  process.stdout.write(`${programs} programs, no difference, ${seconds()} s\n`);
}

async function replay(file: string): Promise<void> {
  const program: Program = JSON.parse(await readFile(file, 'utf8'));
  const lane = await Lane.open();
  try {
    const report = await differenceOf(lane, program, file);
    if (report !== undefined) {
      throw new Error(report);
    }
    process.stdout.write('no difference\n');
  } finally {
    await lane.close();
  }
}
