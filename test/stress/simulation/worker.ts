import { setImmediate } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { type Rule, Violation } from './violation.js';

/** The seeds `first`, `first + step` and so on, below `end`. */
export interface SeedRange {
  readonly first: number;
  readonly end: number;
  readonly step: number;
  /** Time with faults, in simulated milliseconds. */
  readonly chaosMs: number;
}

/** Counts of events in a run. They show that its checks had something to check. */
export type Summary = Readonly<Record<string, number>>;

export interface SeedResult {
  readonly seed: number;
  readonly summary?: Summary;
  readonly violation?: { readonly rule: Rule; readonly report: string };
}

/** Runs one seed. @throws Violation */
type Simulate = (seed: number, chaosMs: number) => Promise<Summary>;

/** Runs the seeds of this thread. `run-seeds.ts` makes a bundle for each program that calls this. */
export function runSeedsOfThread(simulate: Simulate): void {
  void runRange(simulate, workerData as SeedRange);
}

async function runRange(simulate: Simulate, { first, end, step, chaosMs }: SeedRange): Promise<void> {
  let seed = first;
  // The process of a real member would end.
  process.on('unhandledRejection', (error) => {
    const report = `nothing handles ${error instanceof Error ? error.stack : error}`;
    parentPort?.postMessage({ seed, violation: { rule: 'own assertions', report } } satisfies SeedResult);
    process.exit();
  });
  for (; seed < end; seed += step) {
    parentPort?.postMessage(await runSeed(simulate, seed, chaosMs));
    await setImmediate();
  }
}

async function runSeed(simulate: Simulate, seed: number, chaosMs: number): Promise<SeedResult> {
  try {
    return { seed, summary: await simulate(seed, chaosMs) };
  } catch (error) {
    if (!(error instanceof Violation)) {
      throw error;
    }
    const cause = error.cause instanceof Error ? `\n${error.cause.stack}` : '';
    return { seed, violation: { rule: error.rule, report: `${error.message}${cause}` } };
  }
}
