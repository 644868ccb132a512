/** Estimates when a database will reach its quota, from its measured growth. */

import { formatCount, minuteMs, secondMs } from '../../../base/text/quantities.js';
import type { ClusterHistory } from '../cluster/evidence.js';
import type { RespondingMember } from '../cluster/responding-members.js';
import type { DatabaseSize, RecentWrites } from './evidence.js';

/** Kubernetes compacts every five minutes, so a growth that has lasted for less than two compactions may still stop. */
const settledMs = 10 * minuteMs;
/** A forecast looks ahead at most this many times the duration of its measurement. */
const horizonFactorMax = 24;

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
  const horizonMs = watchedMs < settledMs ? settledMs : watchedMs * horizonFactorMax;
  return leftMs <= horizonMs ? { leftMs, grownBytes, watchedMs } : undefined;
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

/** The duration of the measurement if a database seems to fill fast. */
export const fastFillMs = 6 * secondMs;
/**
 * The shorter horizon while writes reuse free pages. Free pages show that compactions work, so the next compaction may
 * stop the growth.
 */
const reuseHorizonMs = 2 * minuteMs;
const recentMs = 10 * secondMs;

/** The growth of the revision and of the largest file, between the probes of the last seconds. */
export function measureRecentGrowth({ samples }: ClusterHistory): {
  readonly ms: number;
  readonly revisionsPerSecond: number;
  readonly bytesPerSecond: number;
} {
  const last = samples.at(-1);
  const first = samples.find(({ atMs }) => last !== undefined && last.atMs - atMs <= recentMs);
  if (first === undefined || last === undefined || first.atMs === last.atMs) {
    return { ms: 0, revisionsPerSecond: 0, bytesPerSecond: 0 };
  }
  const ms = last.atMs - first.atMs;
  const grown = last.members.map(
    ({ id, dbSize }) => dbSize - (first.members.find((each) => each.id === id)?.dbSize ?? dbSize),
  );
  return {
    ms,
    revisionsPerSecond: ((last.revision - first.revision) * secondMs) / ms,
    bytesPerSecond: (Math.max(0, ...grown) * secondMs) / ms,
  };
}

/**
 * True if the writes between the probes are a reason to measure the database's growth. A write can take twice its size
 * in pages.
 */
export function mayFillFast(
  history: ClusterHistory,
  { status: { dbSize, dbSizeInUse = dbSize } }: RespondingMember,
  quotaBytes: number,
  recent: RecentWrites | undefined,
): boolean {
  const { bytes = 0, revisions = 0 } = recent ?? {};
  const { revisionsPerSecond, bytesPerSecond } = measureRecentGrowth(history);
  const rate = Math.max(bytesPerSecond, (2 * revisionsPerSecond * bytes) / Math.max(1, revisions));
  return revisionsPerSecond > 0 && (rate * settledMs) / secondMs >= quotaBytes - dbSizeInUse;
}

/**
 * Estimates from a few seconds, and so only for the next minutes. It follows the bytes in use, because free pages are
 * filled before the file grows. Both halves of the time must show the growth, which a single burst does not.
 */
export function forecastFastFill(
  sizes: readonly DatabaseSize[],
  { status }: RespondingMember,
  quotaBytes: number,
): Growth | undefined {
  const own = sizes.filter(({ memberId }) => memberId === status.memberId);
  const [first, middle, last] = [own[0], own[Math.floor(own.length / 2)], own.at(-1)];
  if (first === undefined || middle === undefined || last === undefined) {
    return undefined;
  }
  const watchedMs = last.atMs - first.atMs;
  const grownBytes = last.usedBytes - first.usedBytes;
  const slowerHalf = Math.min(middle.usedBytes - first.usedBytes, last.usedBytes - middle.usedBytes);
  if (watchedMs < fastFillMs / 2 || grownBytes <= 0 || slowerHalf < grownBytes / 4) {
    return undefined;
  }
  const leftMs = Math.max(0, quotaBytes - last.usedBytes) / (grownBytes / watchedMs);
  const horizonMs = last.fileBytes - first.fileBytes >= grownBytes / 2 ? settledMs : reuseHorizonMs;
  return leftMs <= horizonMs ? { leftMs, grownBytes, watchedMs } : undefined;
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
