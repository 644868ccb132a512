import { setTimeout } from 'node:timers/promises';

/** Waits in real time. Rejects once the signal is aborted. */
export const sleep = (delayMs: number, signal: AbortSignal): Promise<void> =>
  setTimeout(delayMs, undefined, { signal });
