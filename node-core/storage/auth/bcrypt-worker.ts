import { parentPort } from 'node:worker_threads';
import { runBcryptNow } from './bcrypt-job.js';
import type { NumberedJob, NumberedResult } from './bcrypt-thread.js';

/** The program of the bcrypt thread. It runs one job after the other, in the order in which they arrive. */
parentPort?.on('message', ({ number, job }: NumberedJob) => {
  const result: NumberedResult = { number, ...runBcryptNow(job) };
  parentPort?.postMessage(result);
});
