/**
 * Estimates the pages that a compaction keeps: the keys as they were at its revision, and every later change. The
 * current keys say little about that, because values that were deleted after the revision stay.
 */

import { sumOf } from '../../base/collections.js';
import { leaseBytes } from '../../keyspace/leases/pile.js';
import type { RevisionRange } from './compact-target.js';
import type { SizeRange } from './space-estimate.js';

/** Versions of keys. `bytes` counts their keys and values. */
interface Records {
  readonly count: number;
  readonly bytes: number;
}

export interface KeptRecords extends RevisionRange {
  /** The revision of the compaction. */
  readonly revision: number;
  readonly usedBytes: number;
  /** The keys at `revision`. `errorBytes` is the uncertainty of a sample. */
  readonly keys: Records & { readonly errorBytes: number };
  /** The changes in the newest `revisions`, which may be fewer than are kept. */
  readonly changes: Records & { readonly revisions: number };
  readonly leases: number;
}

const pageBytes = 4_096;
/** etcd fills a leaf page to 90 %. */
const filledBytes = pageBytes * 0.9;
/** bbolt's element header, the revision as its key, and the other fields of a KeyValue. */
const recordOverheadBytes = 48;
/** The meta pages, and the buckets of members and users. */
const emptyFileBytes = 20_480;
/** Values of mixed sizes waste no more than this in practice. */
const mixedRatioMax = 1.4;
/** Branch pages, and the pages that the commits of a defragmentation leave free. */
const slackRatio = 1.05;

type Bounds = readonly [low: number, high: number];

export function estimateKeptSize(data: KeptRecords): SizeRange {
  const { keys, changes, leases, revision, oldest, newest, usedBytes } = data;
  const [keysLow] = estimatePages({ ...keys, bytes: Math.max(0, keys.bytes - keys.errorBytes) });
  const [, keysHigh] = estimatePages({ ...keys, bytes: keys.bytes + keys.errorBytes });
  const [changesLow, changesHigh] = estimatePages(changes);
  // A revision that was not replayed is either like the newest revisions, or like the mean of all history.
  const unread = Math.max(0, newest - revision - changes.revisions);
  const sizes = [
    Math.max(0, usedBytes - keysHigh) / Math.max(1, newest - oldest),
    ...(changes.revisions === 0 ? [0] : [changesLow / changes.revisions, changesHigh / changes.revisions]),
  ];
  const fixed = emptyFileBytes + leases * leaseBytes.min;
  const parts: readonly Bounds[] = [
    [fixed, fixed],
    [keysLow, keysHigh],
    [changesLow, changesHigh],
    [unread * Math.min(...sizes), unread * Math.max(...sizes)],
  ];
  return {
    low: Math.round(sumOf(parts, ([low]) => low)),
    high: Math.round(sumOf(parts, ([, high]) => high) * slackRatio),
  };
}

/**
 * A leaf has at least two records, and takes whole pages. Only the mean size is known, so the bounds are the pages for
 * records of equal size, and for records of mixed sizes.
 */
function estimatePages({ count, bytes }: Records): Bounds {
  if (count === 0) {
    return [0, 0];
  }
  const size = bytes / count + recordOverheadBytes;
  const perLeaf = Math.max(2, Math.floor(filledBytes / size));
  const equal = (Math.ceil((perLeaf * size) / pageBytes) * pageBytes) / perLeaf;
  const mixedRatio = perLeaf > 2 ? pageBytes / (filledBytes - size / 2) : 1 + pageBytes / 4 / size;
  const mixed = size * Math.min(mixedRatioMax, mixedRatio);
  return [count * Math.min(equal, mixed), count * Math.max(equal, mixed)];
}
