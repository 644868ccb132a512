/**
 * Estimates the pages that a compaction keeps: the keys as they were at its revision, and every later change. The
 * current keys say little about that, because values that were deleted after the revision stay.
 */

import { sumOf } from '../../base/collections.js';
import { leaseBytes } from '../../keyspace/leases/pile.js';
import type { KeptSize } from './space-estimate.js';

/** A version of a key. `bytes` counts its key and value. */
export interface KeptRecord {
  readonly key: string;
  readonly revision: number;
  readonly bytes: number;
  readonly isDeletion?: boolean;
  /** True for a deletion at the compaction's own revision, which only newer releases of etcd keep. */
  readonly mayBeDropped?: boolean;
}

export interface KeptRecords {
  readonly records: readonly KeptRecord[];
  /** True if `records` has everything that the compaction keeps. */
  readonly isComplete: boolean;
  /** A sample's low estimate of the keys and values that `records` lacks. */
  readonly unreadBytes: number;
  readonly usedBytes: number;
  readonly pageBytes: number;
  readonly leases: number;
}

/** etcd fills a leaf page to 90 %. */
const filledPart = 0.9;
const pageHeaderBytes = 16;
/** bbolt's element header, the revision as its key, and the other fields of a KeyValue, whose lengths vary. */
const recordOverheadBytes = { min: 42, max: 64 };
/** The meta pages, and the buckets of members and users. */
const emptyFilePages = { min: 4, max: 10 };
/** Branch pages, and the pages that the commits of a defragmentation leave free. */
const slackRatio = 1.05;
/** bbolt does not split a leaf with so few records. The next write copies the last leaf. */
const lastLeafRecords = 4;

export function estimateKeptSize(data: KeptRecords): KeptSize {
  const { isComplete, unreadBytes, usedBytes, pageBytes, leases } = data;
  const records = data.records.toSorted((a, b) => a.revision - b.revision);
  const latest = new Map(records.map(({ key, bytes, isDeletion }) => [key, isDeletion ? 0 : bytes]));
  const currentBytes = sumOf([...latest.values()], (bytes) => bytes);
  const measure = (end: 'min' | 'max'): number => {
    const sizes = records
      .filter(({ mayBeDropped }) => end === 'max' || !mayBeDropped)
      .map(({ bytes }) => bytes + recordOverheadBytes[end]);
    return (emptyFilePages[end] + countLeafPages(sizes, pageBytes)) * pageBytes + leases * leaseBytes[end];
  };
  const low = Math.round(measure('min') + unreadBytes);
  // Any record that was not read may be large, so only the space in use bounds an incomplete read.
  const high = isComplete
    ? Math.round(measure('max') * slackRatio) + sumOf(records.slice(-lastLeafRecords), ({ bytes }) => bytes)
    : usedBytes;
  return { low: Math.min(low, high), high, currentBytes, isComplete };
}

/** Packs records as a defragmentation does: a leaf has at least two records, and takes whole pages. */
function countLeafPages(sizes: readonly number[], pageBytes: number): number {
  let [pages, leafBytes, leafRecords] = [0, pageHeaderBytes, 0];
  for (const size of sizes) {
    if (leafRecords >= 2 && leafBytes + size > pageBytes * filledPart) {
      pages += Math.ceil(leafBytes / pageBytes);
      [leafBytes, leafRecords] = [pageHeaderBytes, 0];
    }
    leafBytes += size;
    leafRecords += 1;
  }
  return pages + Math.ceil(leafBytes / pageBytes);
}
