import { toBytes } from '../../base/bytes/byte-string.js';
import { middle } from '../../keyspace/history/absence-search.js';
import type { ListingPorts } from '../../keyspace/tree/listing.js';
import type { Deletion } from './deletions.js';
import { type KeyAt, readRanges } from './past-keys.js';

const isExact = ({ present, absent }: Deletion): boolean => absent - present <= 1;

/**
 * Finds the last revision before each deletion. etcd has no index of deletions, so this is a binary search. It
 * continues for all keys at once, which takes at most about twenty requests for a hundred keys.
 */
export async function findLastRevisions(
  deletions: readonly Deletion[],
  reads: ListingPorts,
  signal: AbortSignal,
): Promise<readonly KeyAt[]> {
  let known = deletions;
  while (!known.every(isExact)) {
    const wide = known.filter((each) => !isExact(each));
    const requests = wide.map(({ key, present, absent }) => ({
      key: toBytes(key),
      revision: middle(present, absent),
      countOnly: true,
    }));
    const responses = await readRanges(requests, reads, signal);
    const existed = new Map(wide.map((each, index) => [each, (responses[index]?.count ?? 0) > 0]));
    known = known.map((each) => {
      const revision = middle(each.present, each.absent);
      const isThere = existed.get(each);
      if (isThere === undefined) {
        return each;
      }
      return isThere ? { ...each, present: revision } : { ...each, absent: revision };
    });
  }
  return known.map(({ key, present }) => ({ key, revision: present }));
}
