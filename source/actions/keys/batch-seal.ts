/**
 * etcd does not show which client made a revision, but it keeps the order of a transaction's changes. A run sorts each
 * transaction by a hash of its random seal and the key's name. Its revisions can then be recognized without a response,
 * an audit line or a marker key.
 */

import { loadCrypto } from '../../../node-core/shared/lazy-builtins.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import type { KeyChange } from './key-change.js';

/** Another client's transaction of this size has a seal's order by chance once in 3,628,800 times. */
export const sealedChangesMin = 10;

export const createSeal = (): string => loadCrypto().randomBytes(5).toString('hex');

const rankKey = (seal: string, key: ByteString): number =>
  loadCrypto().createHash('sha256').update(`${seal}${key}`, 'latin1').digest().readUIntBE(0, 6);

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
