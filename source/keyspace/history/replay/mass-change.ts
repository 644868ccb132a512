/**
 * One revision can delete any number of keys, so the number of revisions does not limit the time of a replay. Counting
 * the keys at a few revisions shows such a revision, and is about ten times cheaper for each key.
 */

import { formatNumber } from '../../../base/text/quantities.js';
import type { RevisionSpan } from './span.js';

export interface ReplayLimit {
  /** The revisions after this revision can be replayed. */
  readonly after: number;
  /** Says why older revisions of the span cannot be replayed. */
  readonly reason?: string;
  /** Set if the reason is a mass change. */
  readonly changedKeys?: number;
}

/** Writes wait for a count too, for up to 100 ms with this many keys. */
const keysMax = 200_000;
const countedKeysMax = 600_000;
/** With etcd's default limit of operations in a transaction, these revisions create at most 16,000 keys. */
const usualStride = 125;
export const changeBytesMin = 50;
const closeCountsMax = 32;

interface KnownSize {
  /** The current number of keys, if the metrics have it. */
  readonly keys?: number | undefined;
  /** The bytes of the database that are in use. */
  readonly usedBytes?: number | undefined;
  readonly areReadsCostly?: boolean;
}

/** A large database with few revisions may have been filled by transactions that are larger than etcd's default allows. */
function findStrideMax({ after, newest }: RevisionSpan, changesMax: number, usedBytes: number): number {
  const changesPerRevision = usedBytes / changeBytesMin / newest;
  return Math.max(changesMax / changesPerRevision, (newest - after) / closeCountsMax);
}

/**
 * Goes back from the newest revision until many keys were created or deleted. It misses keys that were both created and
 * deleted between two counts, so the counts are close together where that is cheap.
 * @param countKeys counts all keys at a revision
 * @throws EtcdError
 */
export async function findReplayLimit(
  span: RevisionSpan,
  changesMax: number,
  countKeys: (revision: number) => Promise<number>,
  { keys: knownKeys = 0, usedBytes = 0, areReadsCostly = false }: KnownSize = {},
): Promise<ReplayLimit> {
  const { newest } = span;
  if (span.after >= newest) {
    return { after: newest };
  }
  // A count also walks over the deleted keys, until a compaction frees their bytes.
  if (areReadsCostly && usedBytes > keysMax * changeBytesMin) {
    return {
      after: newest,
      reason: 'a replay would delay writes, because etcd is slow even to read one key',
    };
  }
  let keys = knownKeys > keysMax ? knownKeys : await countKeys(newest);
  if (keys > keysMax) {
    return { after: newest, reason: `a replay is not safe with ${formatNumber(keys)} keys` };
  }
  const strideMax = findStrideMax(span, changesMax, usedBytes);
  let [after, changes] = [newest, 0];
  while (after > span.after) {
    const wanted = Math.min(strideMax, Math.max(usualStride, (newest - after) / 4));
    const stride = Math.max(wanted, ((newest - span.after) * keys) / countedKeysMax);
    const earlier = Math.max(span.after, after - Math.ceil(stride));
    const earlierKeys = await countKeys(earlier);
    changes += Math.abs(earlierKeys - keys);
    if (changes > changesMax) {
      const reason = `a replay would delay writes, because at least ${formatNumber(changes)} keys were deleted or created after revision ${formatNumber(earlier)}`;
      return { after, reason, changedKeys: changes };
    }
    [after, keys] = [earlier, earlierKeys];
  }
  return { after };
}
