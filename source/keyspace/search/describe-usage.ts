/** The phrases for the sizes that `du` has counted or estimated. */

import { byteSize, duration, formatCount, formatNumber } from '../../base/text/quantities.js';
import { bytesOfVisit } from '../../etcd/client/response-size.js';
import { type Budget, defaultRates } from '../tree/budget.js';
import type { ReadingSize } from './database-bytes.js';
import type { UsageRow } from './usage.js';
import type { UsageEstimate } from './usage-estimate.js';

export interface UsageSum extends Omit<UsageEstimate, 'bytes'> {
  /** undefined when the bytes of any row are not known. */
  readonly bytes: number | undefined;
}

export function sumOfRows(rows: readonly UsageRow[]): UsageSum {
  let bytes: number | undefined = 0;
  let squares = 0;
  let sampled = 0;
  for (const { estimate } of rows) {
    bytes = estimate === undefined || bytes === undefined ? undefined : bytes + estimate.bytes;
    squares += (estimate?.errorBytes ?? 0) ** 2;
    sampled += estimate?.sampled ?? 0;
  }
  const keys = rows.reduce((sum, { group }) => sum + group.keys, 0);
  return { keys, bytes, errorBytes: Math.round(Math.sqrt(squares)), sampled };
}

/** `1.2 MB`, `about 1.2 MB ± 0.1 MB` */
export function bytesText({ bytes, errorBytes, keys, sampled }: UsageEstimate): string {
  return sampled >= keys ? byteSize(bytes) : `about ${byteSize(bytes)} ± ${byteSize(errorBytes)}`;
}

export const samplingWords =
  '"About" is an estimate from a sample of each directory, ± two standard errors. It can miss rare large values.';

/** Describes the cost of reading all values of these keys. It does not say "about", because the error is unknown. */
export function describeReadingCost(
  keys: number,
  { bytes, isUpperBound }: ReadingSize,
  { isPaced }: Budget,
): string {
  const size = `${formatCount(keys, 'key')}, ${isUpperBound ? 'up to' : 'an estimated'} ${byteSize(bytes)}`;
  if (!isPaced) {
    return size;
  }
  // The time is a lower bound, so it cannot follow from an upper bound of the bytes.
  const { requests, seconds } = estimateReadingTime(keys, isUpperBound ? 0 : bytes);
  return `${size} in ${formatNumber(requests)} requests or more, ${duration(seconds * 1_000)} or more, rate-limited to protect the member`;
}

/** The largest pages of a scan. */
const keysPerResponse = 2_000;
const bytesPerResponse = 1_000_000;
/** The least that a scan takes from the budget for each key: one read, and a few counts. */
const visitsOfKey = 2;

function estimateReadingTime(
  keys: number,
  bytes: number,
): { readonly requests: number; readonly seconds: number } {
  const requests = Math.ceil(Math.max(keys / keysPerResponse, bytes / bytesPerResponse));
  const { keysPerSecond, requestsPerSecond, savedSeconds } = defaultRates;
  const visits = keys * visitsOfKey + bytes / bytesOfVisit;
  const paced = Math.max(visits / keysPerSecond, requests / requestsPerSecond) - savedSeconds;
  return { requests, seconds: Math.max(paced, keys / keysReadPerSecond + bytes / bytesReadPerSecond, 0.1) };
}

/** Highest rates of one connection. */
const keysReadPerSecond = 500_000;
const bytesReadPerSecond = 200_000_000;
