import { safeText } from '../../base/text/safe-text.js';
import type { ProbeResult } from './cluster/evidence.js';

/** Returns the value, or undefined if it was not read. So undefined does not prove that there is no fault. */
export const findValue = <T>(result: ProbeResult<T> | undefined): T | undefined =>
  result?.known === true ? result.value : undefined;

/** Returns the reason of the first observation that failed. */
export function findFailure(...results: readonly (ProbeResult<unknown> | undefined)[]): string | undefined {
  const failed = results.find((result) => result?.known === false);
  return failed && safeText(failed.why.message);
}
