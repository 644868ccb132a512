import { campaignOptions } from '../../support/campaign-options.js';
import type { EtcdVersion } from '../../support/etcd/etcd-binaries.js';
import { replayControlPlane } from './control-plane/replay.js';
import { runControlPlane } from './control-plane/run.js';
import { describeShares, type Outcome } from './outcome.js';
import { planOf } from './programs/program.js';
import { runProgram } from './programs/run.js';

const allVersions: readonly EtcdVersion[] = ['3.4', '3.5', '3.6', '3.7'];
/** One failure of each kind is shown. */
const failuresShown = 8;
const linesShown = 4;

const options = campaignOptions({
  command: 'npm run history-check --',
  summary:
    'Compares the history from the logs of real etcds with a watch that ran all the time.\n' +
    'No change may be wrong, and all that is missing must be marked.',
  counts: {
    seeds: { what: 'runs of a control plane on each version', defaultValue: 1 },
    programs: { what: 'random programs on each version', defaultValue: 20 },
    seed: { what: 'the first seed', defaultValue: undefined },
  },
  choices: { etcd: { what: 'only this version', names: allVersions } },
  texts: { replay: 'judges the directory that a failed run of a control plane has kept' },
  examples: ['--seeds 3 --programs 100 --seed 1', '--seeds 0 --programs 1 --seed 4711 --etcd 3.6'],
});
const first = options.count('seed');
const report = (line: string) => process.stdout.write(`${line}\n`);
// Exits normally on a signal, so that the servers end, too.
process.once('SIGTERM', () => process.exit(1));
process.once('SIGINT', () => process.exit(1));

function reportOutcome(name: string, outcome: Outcome): Outcome {
  const { failures, directory } = outcome;
  report(`${failures.length === 0 ? 'ok' : 'FAILED'} ${name}: ${describeShares([outcome])}`);
  const kinds = Map.groupBy(failures, (failure) => failure.replaceAll(/"[^"]*"|\d+/gu, ''));
  for (const [failure] of [...kinds.values()].slice(0, failuresShown)) {
    report(`  ${failure?.split('\n', linesShown).join('\n')}`);
  }
  if (failures.length > 0) {
    process.exitCode = 1;
    report(
      `  failures: ${failures.length}${directory === undefined ? '' : `; the files are in ${directory}`}`,
    );
  }
  return outcome;
}

/** Runs seeds one after the other, and returns a line of the summary. */
async function runSeeds(
  title: string,
  count: number,
  run: (seed: number) => Promise<Outcome>,
  nameOf: (seed: number) => string = String,
): Promise<string> {
  const outcomes: Outcome[] = [];
  for (let seed = first; seed < first + count; seed += 1) {
    outcomes.push(reportOutcome(`${title}, seed ${nameOf(seed)}`, await run(seed)));
  }
  const failed = outcomes.filter(({ failures }) => failures.length > 0).length;
  return count === 0 ? '' : `${title}: ${failed} of ${count} seeds failed; ${describeShares(outcomes)}\n`;
}

const replay = options.text('replay');
if (replay === undefined) {
  const nameProgram = (seed: number) => `${seed} (${Object.values(planOf(seed)).join(', ')})`;
  let summary = '';
  for (const version of allVersions.filter((each) => each === (options.text('etcd') ?? each))) {
    summary += await runSeeds(
      `etcd ${version}, programs`,
      options.count('programs'),
      (seed) => runProgram(version, seed),
      nameProgram,
    );
    summary += await runSeeds(`etcd ${version}, control plane`, options.count('seeds'), (seed) =>
      runControlPlane({ version, seed, isShort: false }),
    );
  }
  process.stdout.write(`\n${summary}`);
} else {
  reportOutcome(replay, await replayControlPlane(replay, first));
}
