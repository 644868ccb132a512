import { errorCode } from '../../node-core/shared/disk-error.js';
import { errorMessage } from '../../node-core/shared/error-message.js';
import { type Gap, noteFailure, noteGap, scaleTimeout } from './probe-budget.js';
import type { ProbeResult } from './probe-result.js';

/** The gap to record if the read fails. A string only names the read, for a read that cannot hide a broken link. */
type Subject = Gap | string;

const nameOf = (gap: Subject): string => (typeof gap === 'string' ? gap : gap.probe);

/**
 * Waits a limited time for a read of this host, because a network or failing disk may hang forever. A read that is late
 * or fails gives its reason, and leaves a gap. Never rejects.
 */
export async function observe<T>(
  gap: Subject,
  reading: Promise<T>,
  timeoutMs = 2_000,
): Promise<ProbeResult<T>> {
  const { promise: late, resolve } = Promise.withResolvers<undefined>();
  const timer = setTimeout(resolve, scaleTimeout(timeoutMs), undefined);
  const result = await Promise.race([settle(gap, reading), late]);
  clearTimeout(timer);
  if (result === undefined && typeof gap !== 'string') {
    noteGap(gap);
  }
  return (
    result ?? { known: false, why: { reason: 'timeout', message: `${nameOf(gap)} did not finish in time` } }
  );
}

/** Like `observe`, but without a timeout, for a read whose parts have their own timeouts. */
export async function settle<T>(gap: Subject, reading: Promise<T>): Promise<ProbeResult<T>> {
  try {
    return { known: true, value: await reading };
  } catch (error) {
    if (typeof gap !== 'string') {
      noteFailure(gap, error);
    }
    const problem =
      errorCode(error) === 'EACCES' ? 'permission denied: run etcdscope as root' : errorMessage(error);
    return { known: false, why: { reason: 'failed', message: `${nameOf(gap)} failed: ${problem}` } };
  }
}

/**
 * Like `observe`, but returns `otherwise` if the read is late or fails. Only the recorded gap then shows the failure.
 */
export async function observeOrDefault<T>(
  gap: Gap,
  reading: Promise<T>,
  otherwise: T,
  timeoutMs?: number,
): Promise<T> {
  const result = await observe(gap, reading, timeoutMs);
  return result.known ? result.value : otherwise;
}
