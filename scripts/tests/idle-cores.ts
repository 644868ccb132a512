/** Runs jobs that wait at some times and compute at others, with as much concurrency as keeps the cores busy. */
import { existsSync, readFileSync } from 'node:fs';
import { availableParallelism, cpus } from 'node:os';

const sampleEveryMs = 1_000;
const idleShareMin = 0.15;

/** More cores would only make memory and disk the limit. */
const coresMax = 4;

export interface Job<Result> {
  /** The job counts as this many jobs while it runs, so that it has fewer neighbours. The default is 1. */
  readonly weight?: number;
  run(): Promise<Result>;
}

/** Returns the numbers of the cores on which this process may run. `taskset` or a container can leave out some. */
function listAllowedCores(): number[] {
  const status = existsSync('/proc/self/status') ? readFileSync('/proc/self/status', 'utf8') : '';
  const list = /^Cpus_allowed_list:\s*(\S+)/mu.exec(status)?.[1] ?? `0-${cpus().length - 1}`;
  return list.split(',').flatMap((range) => {
    const [first = 0, last = first] = range.split('-').map(Number);
    return Array.from({ length: last - first + 1 }, (_, index) => first + index);
  });
}

function readCpuTimes(cores: readonly number[]): { idle: number; all: number } {
  const times = cpus().flatMap((cpu, index) => (cores.includes(index) ? [cpu.times] : []));
  const sum = (values: number[]): number => values.reduce((total, value) => total + value, 0);
  return { idle: sum(times.map(({ idle }) => idle)), all: sum(times.flatMap(Object.values)) };
}

/**
 * Starts the jobs in their order, and takes each from `jobs` only when it can start. One job more than there are cores
 * always runs. Another job starts after each second in which the cores had idle time, up to three for each core and one.
 * @returns their results, in the order in which they ended
 */
export function runOnIdleCores<Result>(jobs: Iterator<Job<Result>>): Promise<Result[]> {
  const allowedCores = listAllowedCores();
  const cores = Math.min(coresMax, availableParallelism());
  const results: Result[] = [];
  const { promise: done, resolve, reject } = Promise.withResolvers<Result[]>();
  let running = 0;

  function startNext(): boolean {
    const next = jobs.next();
    if (next.done === true) {
      if (running === 0) {
        resolve(results);
      }
      return false;
    }
    const { weight = 1, run } = next.value;
    running += weight;
    run().then((result) => {
      results.push(result);
      running -= weight;
      fill();
    }, reject);
    return true;
  }

  function fill(): void {
    if (running <= cores && startNext()) {
      fill();
    }
  }

  let before = readCpuTimes(allowedCores);
  const timer = setInterval(() => {
    const now = readCpuTimes(allowedCores);
    if (running <= 3 * cores && now.idle - before.idle >= idleShareMin * (now.all - before.all)) {
      startNext();
    }
    before = now;
  }, sampleEveryMs);
  fill();
  return done.finally(() => clearInterval(timer));
}
