import { performance } from 'node:perf_hooks';
import type { Clock, Timer } from './clock.js';

/** Node fires a timer at once if its delay needs more than 31 bits. Lease TTLs can be longer. */
const longestTimerMs = 2 ** 31 - 1;

export const realClock: Clock = {
  monotonicMs: () => performance.now(),
  wallMs: () => Date.now(),
  startTimer,
};

function startTimer(delayMs: number, action: () => void): Timer {
  let handle = armTimer(delayMs);

  function armTimer(remainingMs: number): NodeJS.Timeout {
    const stepMs = Math.min(remainingMs, longestTimerMs);
    const step = () => {
      if (remainingMs > stepMs) {
        handle = armTimer(remainingMs - stepMs);
      } else {
        action();
      }
    };
    return setTimeout(step, stepMs).unref();
  }

  return { cancel: () => clearTimeout(handle) };
}
