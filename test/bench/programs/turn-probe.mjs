/**
 * Loaded with `--import` into a measured program. It appends the CPU time of each turn of the event loop, in ms, to the
 * file that `BENCH_TURNS_FILE` names. Short turns are left out, so that the probe itself costs nearly nothing.
 */
import { appendFileSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';

const shortestMs = 3;

function readCpuMs() {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}

/** An immediate without a reference runs once in each turn, and does not keep the event loop from sleeping. */
function awaitNextTurn(file, startMs) {
  setImmediate(() => {
    const nowMs = readCpuMs();
    if (nowMs - startMs >= shortestMs) {
      appendFileSync(file, `${nowMs - startMs}\n`);
    }
    awaitNextTurn(file, nowMs);
  }).unref();
}

const file = process.env.BENCH_TURNS_FILE;
// The child process that reads the WAL inherits the variables, but handles no key press.
if (isMainThread && process.send === undefined && file !== undefined) {
  awaitNextTurn(file, readCpuMs());
}
