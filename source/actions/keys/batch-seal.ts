/**
 * etcd does not show which client made a revision, but it keeps the order of a transaction's changes. A run sorts each
 * transaction by a hash of its random seal and the key's name. Its revisions can then be recognized without a response,
 * an audit line or a marker key.
 */

import { loadCrypto } from '../../../node-core/shared/lazy-builtins.js';
import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import type { KeyChange } from './key-change.js';

/** Another client's transaction of this size has a seal's order by chance once in 3,628,800 times. */
export const sealedChangesMin = 10;

export const createSeal = (): string => loadCrypto().randomBytes(5).toString('hex');

/** The first six bytes of the hash. The one-shot hash into a text is several times faster than a `Hash` or a buffer. */
const rankKey = (seal: string, key: ByteString): number =>
  Number.parseInt(
    loadCrypto()
      .hash('sha256', toBytes(seal + key))
      .slice(0, 12),
    16,
  );

/** A move is sorted by its source. */
export function sealBatch(seal: string | undefined, changes: readonly KeyChange[]): readonly KeyChange[] {
  if (seal === undefined || changes.length < sealedChangesMin) {
    return changes;
  }
  return changes
    .map((change) => ({ change, rank: rankKey(seal, change.remove ?? change.put?.key ?? '') }))
    .sort((one, other) => one.rank - other.rank)
    .map(({ change }) => change);
}

/** @param keys the puts or the deletions of one revision, in etcd's order; at least `sealedChangesMin` */
export function hasSeal(seal: string, keys: readonly ByteString[]): boolean {
  let previous = 0;
  return keys.every((key) => {
    const before = previous;
    previous = rankKey(seal, key);
    return before <= previous;
  });
}
