import type { Clock } from '../../../ports/clock.js';
import type { Logger } from '../../../server/logger.js';
import type { SlowCalls } from './call-statistics.js';

/** An overloaded server serves thousands of calls late. Its log must not slow it down even more. */
const longestSilenceMs = 1_000;

/** Logs slow calls as etcd does, but at most once a second, with the number of calls that were skipped before. */
export function logSlowCalls(afterMs: number, clock: Clock, logger: Logger): SlowCalls {
  let nextMs = Number.NEGATIVE_INFINITY;
  let omitted = 0;
  const log: SlowCalls['log'] = ({ path, durationMs, requestBytes, responseBytes }) => {
    const nowMs = clock.monotonicMs();
    if (nowMs < nextMs) {
      omitted += 1;
      return;
    }
    logger('warn', 'request stats', {
      'time spent': `${durationMs.toFixed(3)}ms`,
      'response type': path,
      'request size': requestBytes,
      ...(responseBytes === undefined ? {} : { 'response size': responseBytes }),
      ...(omitted === 0 ? {} : { 'omitted-slow-requests': omitted }),
    });
    nextMs = nowMs + longestSilenceMs;
    omitted = 0;
  };
  return { afterMs, log };
}
