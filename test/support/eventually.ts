import { subscribe } from 'node:diagnostics_channel';
import { setTimeout as pause } from 'node:timers/promises';
import { afterTimeout } from './timeouts.js';

const pollMs = 10;
const backoffMaxMs = 1_000;

let startedProcesses = 0;
subscribe('child_process', () => {
  startedProcesses += 1;
});

/**
 * Waits until `condition` returns something other than undefined or false, and returns that. A condition that starts a
 * process is polled with a backoff, because it would otherwise take a whole core from the servers that it waits for.
 * @param timeoutScale multiplies the usual time after which the wait fails
 */
export async function eventually<T>(
  what: string,
  condition: () => T | undefined | false | Promise<T | undefined | false>,
  timeoutScale = 1,
): Promise<T> {
  const startMs = performance.now();
  let waited: string | undefined;
  const done = afterTimeout((seconds) => {
    waited = seconds;
  }, timeoutScale);
  try {
    for (;;) {
      const processesBefore = startedProcesses;
      const value = await condition();
      if (value !== undefined && value !== false) {
        return value;
      }
      if (waited !== undefined) {
        throw new Error(`still not so after ${waited}: ${what}`);
      }
      const backoffMs = Math.min(backoffMaxMs, (performance.now() - startMs) / 2);
      await pause(startedProcesses > processesBefore ? backoffMs : pollMs);
    }
  } finally {
    done();
  }
}

/** Repeats `attempt` until it succeeds. If it never does, the error says why the last attempt failed. */
export async function eventuallySucceeds<T>(
  what: string,
  attempt: () => Promise<T>,
  timeoutScale = 1,
): Promise<T> {
  let failure: unknown;
  try {
    const success = await eventually(
      what,
      async () => {
        try {
          return { value: await attempt() };
        } catch (error) {
          failure = error;
          return undefined;
        }
      },
      timeoutScale,
    );
    return success.value;
  } catch (error) {
    throw new Error(`${what}: no attempt succeeded`, { cause: failure ?? error });
  }
}
