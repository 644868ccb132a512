/** Estimates the size of a database after a compaction and a defragmentation, and the pause that this costs. */

import { byteSize } from '../../base/text/quantities.js';
import type { MemberStatus } from '../../triage/evidence/cluster/evidence.js';

/** Both ends are in bytes. `low` is undefined if only an upper bound is known. */
export interface SizeRange {
  readonly low: number | undefined;
  readonly high: number;
}

/** The size of what a compaction keeps. */
export interface KeptSize extends SizeRange {
  /** The current keys and values among the versions that were read. */
  readonly currentBytes: number;
  /** True if all kept versions were read. */
  readonly isComplete: boolean;
}

/** Corrects the sampled size of the current keys, because a sample misses a few large values among many small values. */
export function correctCurrentBytes(kept: KeptSize | undefined, sampledBytes: number): number {
  if (kept === undefined) {
    return sampledBytes;
  }
  return kept.isComplete ? kept.currentBytes : Math.max(sampledBytes, kept.currentBytes);
}

/** The largest file of the members, before and after a plan. */
export interface SpaceEstimate {
  readonly before: number;
  /** Undefined if the members do not report their bytes in use, and the data was not measured. */
  readonly after: SizeRange | undefined;
}

type FileStatus = Pick<MemberStatus, 'dbSize' | 'dbSizeInUse'>;

/**
 * A defragmented file is no larger than its pages in use. It can be much smaller, because a compaction leaves pages
 * partly empty.
 * @param files at least one
 * @param kept the size of what a compaction keeps; undefined without a compaction, or if that was not measured
 */
export function estimateSpace(files: readonly FileStatus[], kept?: SizeRange): SpaceEstimate {
  const before = Math.max(...files.map(({ dbSize }) => dbSize));
  const used = findUsedBytes(files);
  if (kept?.low === undefined) {
    const isReported = files.every(({ dbSizeInUse }) => dbSizeInUse !== undefined);
    return { before, after: isReported ? { low: undefined, high: used } : undefined };
  }
  return { before, after: { low: Math.min(used, kept.low), high: Math.min(used, kept.high) } };
}

const findUsedBytes = (files: readonly FileStatus[]): number =>
  Math.max(...files.map(({ dbSize, dbSizeInUse = dbSize }) => dbSizeInUse));

const fragmentedMinBytes = 1000 ** 2;
const fragmentedMinPart = 0.1;

/** True if the free pages are worth a defragmentation. If the bytes in use are unknown, the whole file may be free. */
export function hasFreePages({ dbSize, dbSizeInUse }: FileStatus): boolean {
  const freeBytes = dbSizeInUse === undefined ? dbSize : dbSize - dbSizeInUse;
  return freeBytes >= fragmentedMinBytes && freeBytes >= dbSize * fragmentedMinPart;
}

/** The middle of such a range is within a fifth of both ends. */
export const narrowRatio = 1.5;

/** Returns `about 26 MB`, `12 MB to 40 MB`, `at most 142 MB` or `unknown`. */
export function describeRange(range: SizeRange | undefined): string {
  if (range === undefined) {
    return 'unknown';
  }
  const { low, high } = range;
  if (low === undefined) {
    return `at most ${roundSize(high)}`;
  }
  return high <= low * narrowRatio
    ? `about ${roundSize((low + high) / 2)}`
    : `${roundSize(low)} to ${roundSize(high)}`;
}

/** An estimate of 26.3 MB would claim a precision that it lacks. */
const roundSize = (bytes: number): string =>
  byteSize(bytes).replace(/^\d\d\.\d/u, (figure) => String(Math.round(Number(figure))));

export const describeShrinking = ({ before, after }: SpaceEstimate): string =>
  `${byteSize(before)} → ${describeRange(after)}`;

/** The history that a compaction drops. */
export function describeDropped(files: readonly FileStatus[], kept: SizeRange | undefined): string {
  if (kept?.low === undefined) {
    return describeRange(undefined);
  }
  const used = findUsedBytes(files);
  const low = used > kept.high ? used - kept.high : undefined;
  return describeRange({ low, high: Math.max(0, used - kept.low) });
}

/** Less than this is not worth a sentence. */
const notableBytes = 2 * 1000 ** 2;

/** True if the kept history is most of the file, as after a mass deletion, whose values stay readable. */
export const keepsMostHistory = (
  files: readonly FileStatus[],
  kept: SizeRange | undefined,
  currentBytes: number | undefined,
): boolean =>
  currentBytes !== undefined &&
  kept?.low !== undefined &&
  kept.low > Math.max(findUsedBytes(files) / 2, currentBytes * 3, notableBytes);

/** The number of bytes that a member rewrites in a second, on a slow SSD. */
const rewriteBytesPerSecond = 100 * 1000 ** 2;
const pauseMinMs = 1_000;

/**
 * Estimates how long a member serves no requests while it is defragmented, in milliseconds. It copies the
 * data in use into a new file.
 */
export function defragmentPauseMs({ dbSize, dbSizeInUse }: FileStatus): number {
  return Math.max(pauseMinMs, ((dbSizeInUse ?? dbSize) * 1000) / rewriteBytesPerSecond);
}
