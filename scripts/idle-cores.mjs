/** Runs jobs that wait at some times and compute at others, with as much concurrency as keeps the cores busy. */
import { cpus } from 'node:os';

const sampleEveryMs = 1_000;
const idleShareMin = 0.15;

function readCpuTimes() {
  const times = cpus().map((cpu) => cpu.times);
  const sum = (values) => values.reduce((total, value) => total + value, 0);
  return { idle: sum(times.map(({ idle }) => idle)), all: sum(times.flatMap(Object.values)) };
}

/**
 * Starts the jobs in their order. `least` of them always run. One more starts after each second in which the cores had
 * idle time, up to `most`.
 * @returns their results
 */
export async function runOnIdleCores(jobs, { least, most }) {
  const results = [];
  const queue = jobs.entries();
  let running = 0;
  const { promise: done, resolve, reject } = Promise.withResolvers();
  const startNext = () => {
    const { value: [index, job] = [] } = queue.next();
    if (job !== undefined) {
      running += 1;
      job().then((result) => {
        results[index] = result;
        running -= 1;
        if (running < least) {
          startNext();
        }
      }, reject);
    } else if (running === 0) {
      resolve(results);
    }
  };
  let before = readCpuTimes();
  const timer = setInterval(() => {
    const now = readCpuTimes();
    if (running < most && now.idle - before.idle >= idleShareMin * (now.all - before.all)) {
      startNext();
    }
    before = now;
  }, sampleEveryMs);
  for (let count = 0; count < least; count += 1) {
    startNext();
  }
  return done.finally(() => clearInterval(timer));
}
