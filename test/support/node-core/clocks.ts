import type { Clock } from '../../../node-core/ports/clock.js';

/** Real time. Unlike those of the server's clock, its timers keep the test process alive. */
export const testClock: Clock = {
  monotonicMs: () => performance.now(),
  wallMs: () => Date.now(),
  startTimer: (delayMs, action) => {
    const handle = setTimeout(action, delayMs);
    return { cancel: () => clearTimeout(handle) };
  },
};
