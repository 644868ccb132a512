import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EtcdVersion } from '../../support/etcd/etcd-binaries.js';
import { type Fixture, provideFixtures } from './fixtures.js';
import { examine, type Outcome, playSeed } from './play-seed.js';

export interface PowerCuts {
  readonly seeds: readonly number[];
  /** The seeds take them in turn. */
  readonly versions: readonly [EtcdVersion, ...EtcdVersion[]];
  /** An API server is started on the result of each seed that is a multiple of this. */
  readonly apiServerEvery: number;
  /** Keeps the undamaged files for later runs. */
  readonly fixtureDirectory?: string | undefined;
  report(line: string): void;
}

const failuresShown = 4;

/** Plays all seeds. The files of those that fail are kept, with the fixtures that repeat them. */
export async function runPowerCuts(options: PowerCuts): Promise<readonly Outcome[]> {
  const { seeds, versions, apiServerEvery, report } = options;
  const root = mkdtempSync(join(tmpdir(), 'etcdscope-power-cuts-'));
  const fixtureDirectory = options.fixtureDirectory ?? join(root, 'fixtures');
  const made = new Map<EtcdVersion, readonly Fixture[]>();
  const outcomes: Outcome[] = [];
  for (const seed of seeds) {
    const version = versions[seed % versions.length] ?? versions[0];
    const fixtures =
      made.get(version) ?? (await requireNoCause(await provideFixtures(version, fixtureDirectory)));
    made.set(version, fixtures);
    const directory = join(root, `seed-${seed}`);
    mkdirSync(directory);
    const outcome = await playSeed({ seed, fixtures, directory, runsApiServer: seed % apiServerEvery === 0 });
    outcomes.push(outcome);
    report(describeOutcome(seed, outcome));
    if (outcome.failures.length === 0) {
      rmSync(directory, { recursive: true });
    } else {
      report(
        `  its files are in ${directory}; --seed ${seed} --seeds 1 --fixtures ${fixtureDirectory} repeats it`,
      );
    }
  }
  if (outcomes.every(({ failures }) => failures.length === 0)) {
    rmSync(root, { recursive: true });
  }
  return outcomes;
}

async function requireNoCause(fixtures: readonly Fixture[]): Promise<readonly Fixture[]> {
  for (const { dataDirectory } of fixtures) {
    const examination = await examine(dataDirectory);
    if (examination.causes.length + examination.unchecked.length > 0) {
      throw new Error(`${dataDirectory} is undamaged, but triage says ${JSON.stringify(examination)}`);
    }
  }
  return fixtures;
}

function describeOutcome(seed: number, outcome: Outcome): string {
  const { kind, description, failures, hasSalvage, isExact, isTraceless, keys, returned, proven } = outcome;
  const notes = `${hasSalvage ? '' : ', no damage found'}${isExact ? ', called exact' : ''}${isTraceless ? ', a loss without a trace' : ''}`;
  return [
    `${failures.length === 0 ? 'ok' : 'FAILED'} ${seed} ${kind} (${description}): ${returned} of ${keys} keys, ${proven} proven${notes}`,
    ...failures.slice(0, failuresShown).map((failure) => `  ${failure}`),
    ...(failures.length > failuresShown ? [`  and ${failures.length - failuresShown} more`] : []),
  ].join('\n');
}
