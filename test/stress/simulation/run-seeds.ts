import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';
import { build, type Plugin } from 'esbuild';
import type { BrokenRule } from './broken-rules.js';
import type { SeedRange, SeedResult } from './worker.js';

const root = fileURLToPath(new URL('../../..', import.meta.url));

/** The part of the product that runs: Raft with its log, or the whole server. */
export type Program = 'raft' | 'server';

export interface Campaign {
  readonly firstSeed: number;
  readonly seeds: number;
  /** Simulated seconds with faults in each run. */
  readonly seconds: number;
  /** Number of threads. */
  readonly jobs: number;
  readonly program: Program;
  readonly broken?: BrokenRule | undefined;
}

/** Runs the seeds and yields each result. A caller that stops early ends the rest. */
export async function* runSeeds({
  firstSeed,
  seeds,
  seconds,
  jobs,
  program,
  broken,
}: Campaign): AsyncGenerator<SeedResult> {
  const code = await bundleWorker(program, broken);
  const workers = Array.from({ length: Math.min(jobs, seeds) }, (_, job) => {
    const range: SeedRange = {
      first: firstSeed + job,
      end: firstSeed + seeds,
      step: jobs,
      chaosMs: seconds * 1000,
    };
    return new Worker(code, { eval: true, workerData: range });
  });
  const results = new ResultQueue(workers);
  try {
    for (let result = await results.next(); result !== undefined; result = await results.next()) {
      yield result;
    }
  } finally {
    await Promise.all(workers.map((worker) => worker.terminate()));
  }
}

/** Runs seeds without a rule until the checker of that rule notices. Other checkers may notice before it. */
export async function findViolation(
  broken: BrokenRule,
  seeds: number,
): Promise<{ readonly seed: number; readonly report: string } | undefined> {
  for await (const { seed, violation } of runSeeds({
    firstSeed: 1,
    seeds,
    seconds: 60,
    jobs: 1,
    program: broken.program ?? 'raft',
    broken,
  })) {
    if (violation?.rule === broken.caughtBy) {
      return { seed, report: violation.report };
    }
  }
  return undefined;
}

/** The results of several workers, in the order in which they come. */
class ResultQueue {
  readonly #results: SeedResult[] = [];
  #running: number;
  #error: unknown;
  #wake: () => void = () => undefined;

  constructor(workers: readonly Worker[]) {
    this.#running = workers.length;
    for (const worker of workers) {
      worker.on('message', (result: SeedResult) => {
        this.#results.push(result);
        this.#wake();
      });
      worker.once('error', (error) => {
        this.#error = error;
        this.#wake();
      });
      worker.once('exit', () => {
        this.#running -= 1;
        this.#wake();
      });
    }
  }

  async next(): Promise<SeedResult | undefined> {
    while (this.#results.length === 0 && this.#running > 0 && this.#error === undefined) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    if (this.#error !== undefined) {
      throw this.#error;
    }
    return this.#results.shift();
  }
}

/** Compiles the simulation into one script for the threads, with one rule broken if that is asked for. */
async function bundleWorker(program: Program, broken: BrokenRule | undefined): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [path.join(root, 'test/stress/simulation', program, 'worker.ts')],
    absWorkingDir: root,
    bundle: true,
    write: false,
    platform: 'node',
    format: 'cjs',
    target: 'node26',
    logLevel: 'error',
    // The simulated hosts have their own databases.
    external: ['lmdb'],
    plugins: broken === undefined ? [] : [breakRule(broken)],
  });
  return outputFiles[0]?.text ?? '';
}

function breakRule({ name, file, text, replacement }: BrokenRule): Plugin {
  return {
    name: 'break-rule',
    setup: ({ onLoad }) => {
      onLoad({ filter: /\.ts$/ }, async (source) => {
        if (source.path !== path.join(root, file)) {
          return undefined;
        }
        const parts = (await readFile(source.path, 'utf8')).split(text);
        if (parts.length !== 2) {
          throw new Error(`${file} must hold the text of the rule ${name} once: update broken-rules.ts`);
        }
        return { contents: parts.join(replacement), loader: 'ts' };
      });
    },
  };
}
