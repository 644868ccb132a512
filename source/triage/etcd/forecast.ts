import { formatCount, minuteMs } from '../../base/text/quantities.js';
import type { ClusterHistory } from './evidence.js';
import type { RespondingMember } from './responding-members.js';

/** Estimates when a database will be full from how it grew while it was watched. */

/** Kubernetes compacts every five minutes. What grew for less than two such rounds may stop growing. */
const settledMs = 10 * minuteMs;
/** An estimate reaches at most this many times as far as the time that it is based on. */
const reachMax = 24;

interface Size {
  readonly atMs: number;
  readonly bytes: number;
}

export interface Growth {
  /** The time until the file reaches the quota at this rate. */
  readonly leftMs: number;
  readonly grownBytes: number;
  readonly watchedMs: number;
}

/** Undefined when the file does not grow, or was not watched long enough to say when it will be full. */
export function forecastFull(
  { sizes }: ClusterHistory,
  { status }: RespondingMember,
  quotaBytes: number,
): Growth | undefined {
  const seen = sizes.flatMap(({ atMs, members }): readonly Size[] => {
    const own = members.find(({ id }) => id === status.memberId);
    return own === undefined ? [] : [{ atMs, bytes: own.dbSize }];
  });
  const last = { atMs: status.respondedAtMs, bytes: status.dbSize };
  const growing = cutBeforeShrinking([...seen, last]);
  const [first = last] = growing;
  const watchedMs = last.atMs - first.atMs;
  const grownBytes = last.bytes - first.bytes;
  if (watchedMs < minuteMs || grownBytes <= 0 || !isStillGrowing(growing, first, last)) {
    return undefined;
  }
  const leftMs = Math.max(0, quotaBytes - last.bytes) / (grownBytes / watchedMs);
  const reachMs = watchedMs < settledMs ? settledMs : watchedMs * reachMax;
  return leftMs <= reachMs ? { leftMs, grownBytes, watchedMs } : undefined;
}

/** A defragmentation makes the file smaller, so that only the growth after it counts. */
function cutBeforeShrinking(sizes: readonly Size[]): readonly Size[] {
  const smallest = sizes.findLastIndex(({ bytes }, index) => bytes < (sizes[index - 1]?.bytes ?? 0));
  return sizes.slice(Math.max(0, smallest));
}

/** False when most of the growth was in the first half: the file has free pages again. */
function isStillGrowing(sizes: readonly Size[], first: Size, last: Size): boolean {
  const middle = sizes.find(({ atMs }) => atMs >= (first.atMs + last.atMs) / 2) ?? last;
  const isOnlyLast = middle.atMs === last.atMs;
  return isOnlyLast || last.bytes - middle.bytes >= (last.bytes - first.bytes) / 4;
}

/** `about 40 minutes`, `about 5 hours`, `about 3 days`. */
export function roughTime(ms: number): string {
  const minutes = Math.max(1, Math.round(ms / minuteMs));
  if (minutes < 90) {
    return `about ${formatCount(minutes, 'minute')}`;
  }
  const hours = Math.round(minutes / 60);
  return `about ${hours < 48 ? formatCount(hours, 'hour') : formatCount(Math.round(hours / 24), 'day')}`;
}
