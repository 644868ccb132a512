import { cpSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { inspect } from 'node:util';
import type { Verdict } from './judge/history.js';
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
  cpSync(source, directory, {
    recursive: true,
    preserveTimestamps: true,
    filter: (path) => !path.endsWith('.tmp'),
  });
  truth.save(join(directory, 'truth.jsonl'));
  return directory;
}

/** Turns an error of the history into a failure, so that the run continues and keeps its files. */
export async function hear(name: string, hasBase: boolean, judge: () => Promise<Verdict>): Promise<Case> {
  const fail = (error: unknown) => ({ failures: [inspect(error)], knowable: 0, missing: [] });
  return { name, hasBase, ...(await judge().catch(fail)) };
}

/** Says how many of the changes that can be known the histories gave. */
export function describeShares(outcomes: readonly Outcome[]): string {
  const describe = (hasBase: boolean) => {
    const cases = outcomes.flatMap((outcome) => outcome.cases).filter((each) => each.hasBase === hasBase);
    const knowable = cases.reduce((sum, each) => sum + each.knowable, 0);
    const missing = cases.reduce((sum, each) => sum + each.missing.length, 0);
    return `${knowable - missing} of ${knowable}`;
  };
  return `${describe(true)} changes with a base, ${describe(false)} without`;
}

/** Lets the helpers of tests clean up through a stack. */
export const cleanupOf = (stack: AsyncDisposableStack): Pick<TestContext, 'after'> => ({
  after: (close) => stack.defer(close as () => Promise<void>),
});
