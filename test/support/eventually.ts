import { setTimeout as pause } from 'node:timers/promises';
import { afterTimeout } from './timeouts.js';

const pollMs = 10;

/** Waits until `condition` returns something other than undefined or false, and returns that. */
export async function eventually<T>(
  what: string,
  condition: () => T | undefined | false | Promise<T | undefined | false>,
): Promise<T> {
  let waited: string | undefined;
  const done = afterTimeout((seconds) => {
    waited = seconds;
  });
  try {
    for (;;) {
      const value = await condition();
      if (value !== undefined && value !== false) {
        return value;
      }
      if (waited !== undefined) {
        throw new Error(`still not so after ${waited}: ${what}`);
      }
      await pause(pollMs);
    }
  } finally {
    done();
  }
}

/** Repeats `attempt` until it succeeds. If it never does, the error says why the last attempt failed. */
export async function eventuallySucceeds<T>(what: string, attempt: () => Promise<T>): Promise<T> {
  let failure: unknown;
  try {
    const success = await eventually(what, async () => {
      try {
        return { value: await attempt() };
      } catch (error) {
        failure = error;
        return undefined;
      }
    });
    return success.value;
  } catch (error) {
    throw new Error(`${what}: no attempt succeeded`, { cause: failure ?? error });
  }
}
