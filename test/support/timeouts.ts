import { availableParallelism, loadavg } from 'node:os';
import { runInNewContext } from 'node:vm';

/** Time limits that are long enough for a busy machine, for both etcdscope and etcdctl. */
export const longTimeoutVariables: Readonly<Record<string, string>> = {
  ETCDCTL_DIAL_TIMEOUT: '60s',
  ETCDCTL_COMMAND_TIMEOUT: '60s',
};

/**
 * The same variables for one command of etcdscope. `context` does not get them, because `context save` would
 * store them.
 */
export const longTimeoutVariablesFor = (command: string | undefined): Readonly<Record<string, string>> =>
  command === 'context' ? {} : longTimeoutVariables;

/** Time after which a test on a quiet machine stops waiting. */
const quietMs = 60_000;

const longestMs = 300_000;

/**
 * The same time, adapted to the present load: with three times as many busy processes as cores, it is three
 * times as long.
 */
function patienceMs(): number {
  const [runnable = 0] = loadavg();
  return Math.min(longestMs, quietMs * Math.max(1, runnable / availableParallelism()));
}

/**
 * Calls `giveUp` with the seconds waited, when it is certain that the expected event will not come.
 * @param scale multiplies the time, for events that are much slower or faster than the start of a server
 * @returns a function that ends the wait
 */
export function afterTimeout(giveUp: (waited: string) => void, scale = 1): () => void {
  const start = performance.now();
  let timer = setTimeout(look, scale * patienceMs());
  function look(): void {
    const waitedMs = performance.now() - start;
    const leftMs = scale * patienceMs() - waitedMs;
    if (leftMs <= 0) {
      giveUp(`${Math.round(waitedMs / 1_000)} s`);
    } else {
      timer = setTimeout(look, leftMs);
    }
  }
  return () => clearTimeout(timer);
}

/**
 * Runs synchronous work, and interrupts it with an error if it hangs. The `timeout` of a test cannot do that, because its
 * timer never fires while the work runs.
 */
export function runWithTimeout<T>(work: () => T): T {
  return runInNewContext('work()', { work }, { timeout: Math.ceil(patienceMs()) });
}
