import { cpSync, mkdtempSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { inspect } from 'node:util';
import { emptyTally, type Verdict } from './judge/history.js';
import type { Truth } from './truth.js';

/** The verdict on one history of a run. */
export interface Case extends Verdict {
  readonly name: string;
  readonly hasBase: boolean;
}

export interface Outcome {
  readonly cases: readonly Case[];
  readonly failures: readonly string[];
  /** The files of a run that failed. */
  readonly directory: string | undefined;
}

export const listFailures = (cases: readonly Case[]): readonly string[] =>
  cases.flatMap(({ name, failures }) => failures.map((failure) => `${name}: ${failure}`));

/** Copies the files of a run to a new temporary directory, adds the truth, and returns that directory. */
export function keepFiles(source: string, truth: Truth): string {
  const directory = mkdtempSync(join(tmpdir(), 'etcdscope-history-'));
  // The members still run, and a log must not be older than its database.
  for (const isLog of [false, true]) {
    cpSync(source, directory, {
      recursive: true,
      preserveTimestamps: true,
      filter: (path) =>
        !path.endsWith('.tmp') &&
        (path.endsWith('.wal') === isLog ||
          statSync(path, { throwIfNoEntry: false })?.isDirectory() === true),
    });
  }
  truth.save(join(directory, 'truth.jsonl'));
  return directory;
}

/** Turns an error of the history into a failure, so that the run continues and keeps its files. */
export async function hear(
  name: string,
  hasBase: boolean,
  judge: () => Promise<Partial<Verdict>>,
): Promise<Case> {
  const verdict = await judge().catch((error: unknown) => ({ failures: [inspect(error)] }));
  return { name, hasBase, failures: [], ...emptyTally, ...verdict };
}

/** Rounds down, so that only all is 100 %. */
const describeShare = (part: number, whole: number): string =>
  `${part} of ${whole}${whole === 0 ? '' : ` (${Math.floor((10_000 * part) / whole) / 100} %)`}`;

/** Says how many of all changes the histories gave, and how many of those that can be known. */
export function describeShares(outcomes: readonly Outcome[]): string {
  const cases = outcomes.flatMap((outcome) => outcome.cases);
  const sum = (hasBase: boolean, count: (each: Case) => number) =>
    cases.reduce((total, each) => total + (each.hasBase === hasBase ? count(each) : 0), 0);
  const describeAll = (hasBase: boolean) =>
    describeShare(
      sum(hasBase, ({ found }) => found),
      sum(hasBase, ({ all }) => all),
    );
  const knowable = sum(false, (each) => each.knowable);
  const missing = sum(false, (each) => each.missing.length);
  const unnamed = sum(false, (each) => each.unnamed);
  const unplaced = sum(false, ({ all, found }) => all - found) - missing - unnamed;
  return (
    `with a base ${describeAll(true)}; without, ${describeAll(false)} of all changes, and ` +
    `${describeShare(knowable - missing, knowable)} of those that can be known (not ${unnamed} unnamed, ${unplaced} unplaced)`
  );
}

/** Lets the helpers of tests clean up through a stack. */
export const cleanupOf = (stack: AsyncDisposableStack): Pick<TestContext, 'after'> => ({
  after: (close) => stack.defer(close as () => Promise<void>),
});
