/**
 * One revision can delete any number of keys, so the number of revisions does not limit the time of a replay. Counting
 * the keys at a few revisions shows such a revision, and is about ten times cheaper for each key.
 */

import { formatNumber } from '../../../base/text/quantities.js';
import type { RevisionSpan } from './span.js';

/** The revisions after `after` can be replayed. `reason` says why the older revisions of the span cannot. */
export type ReplayLimit = { readonly after: number } & (
  | { readonly kind: 'allowed' }
  | { readonly kind: 'refused'; readonly reason: string }
  | { readonly kind: 'mass-change'; readonly reason: string; readonly changedKeys: number }
);

export const refuseReplay = ({ newest }: RevisionSpan, reason: string): ReplayLimit => ({
  kind: 'refused',
  after: newest,
  reason,
});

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
  readonly usedBytes?: number | 'unknown';
  readonly areReadsCostly?: boolean;
}

/**
 * Returns the number of revisions between the last count and the next count, which is further back.
 * @param last the revision and the result of the last count
 */
function chooseStride(
  { after, newest }: RevisionSpan,
  last: { readonly revision: number; readonly keys: number },
  changesMax: number,
  usedBytes: number | 'unknown',
): number {
  // The stride grows with the distance from the newest revision.
  let stride = Math.max(usualStride, (newest - last.revision) / 4);
  if (usedBytes !== 'unknown') {
    // A large database with few revisions may have been filled by larger transactions than etcd's default allows.
    const changesPerRevision = usedBytes / changeBytesMin / newest;
    const closeStride = Math.max(changesMax / changesPerRevision, (newest - after) / closeCountsMax);
    stride = Math.min(stride, closeStride);
  }
  // The counts themselves must stay cheap.
  const strideMin = ((newest - after) * last.keys) / countedKeysMax;
  return Math.ceil(Math.max(stride, strideMin));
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
  { keys: knownKeys, usedBytes = 'unknown', areReadsCostly = false }: KnownSize = {},
): Promise<ReplayLimit> {
  const { newest } = span;
  if (span.after >= newest) {
    return { kind: 'allowed', after: newest };
  }
  // A count also walks over the deleted keys, until a compaction frees their bytes.
  if (areReadsCostly && usedBytes !== 'unknown' && usedBytes > keysMax * changeBytesMin) {
    return refuseReplay(span, 'a replay would delay writes, because etcd is slow even to read one key');
  }
  const keys = knownKeys !== undefined && knownKeys > keysMax ? knownKeys : await countKeys(newest);
  if (keys > keysMax) {
    return refuseReplay(span, `a replay is not safe with ${formatNumber(keys)} keys`);
  }
  let last = { revision: newest, keys };
  let changedKeys = 0;
  const startCount = (from: number) => {
    const stride = chooseStride(span, { ...last, revision: from }, changesMax, usedBytes);
    const revision = Math.max(span.after, from - stride);
    const counting = countKeys(revision);
    counting.catch(() => undefined);
    return { revision, counting };
  };
  let next: ReturnType<typeof startCount> | undefined = startCount(newest);
  while (next !== undefined) {
    const { revision, counting }: ReturnType<typeof startCount> = next;
    // etcd makes two counts at once.
    next = revision > span.after ? startCount(revision) : undefined;
    const earlier = { revision, keys: await counting };
    changedKeys += Math.abs(earlier.keys - last.keys);
    if (changedKeys > changesMax) {
      const reason = `a replay would delay writes, because at least ${formatNumber(changedKeys)} keys were deleted or created after revision ${formatNumber(revision)}`;
      return { kind: 'mass-change', after: last.revision, reason, changedKeys };
    }
    last = earlier;
  }
  return { kind: 'allowed', after: span.after };
}
