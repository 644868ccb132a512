/** Time limits that follow the load of the machine. */

import { availableParallelism, loadavg } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';

const largestFactor = 5;

/** Stretches a limit that suits a quiet machine: with three busy processes a core, it is three times as long. */
export function stretch(quietMs: number): number {
  const [runnable = 0] = loadavg();
  return quietMs * Math.min(largestFactor, Math.max(1, runnable / availableParallelism()));
}

/** Returns false if the condition is still not met after the stretched limit. */
export async function waitUntil(
  quietMs: number,
  isMet: () => boolean | Promise<boolean>,
  pollMs = 50,
): Promise<boolean> {
  const start = performance.now();
  while (!(await isMet())) {
    if (performance.now() - start > stretch(quietMs)) {
      return false;
    }
    await pause(pollMs);
  }
  return true;
}
