// The holder of a lock or election, and the order of those who wait.

import type { ByteString } from '../../base/bytes/byte-string.js';
import { candidatesMax, parseLockKey } from '../../keyspace/leases/locks.js';
import type { Children, Leaf } from './children.js';
import type { Directory } from './tree.js';

type Queue = ReadonlyMap<ByteString, number>;

const queues = new WeakMap<Children, Queue | undefined>();

/**
 * Returns the place of a key in its queue: 0 for the holder. Undefined unless the whole directory is known, and has
 * only candidates, because a client waits for every older key below the name.
 */
export function findLockPlace(
  { children, reading, isOutdated }: Directory,
  key: ByteString,
): number | undefined {
  if (reading.kind !== 'done' || isOutdated || children.length > candidatesMax) {
    return undefined;
  }
  if (!queues.has(children)) {
    queues.set(children, buildQueue(children));
  }
  return queues.get(children)?.get(key);
}

/** The tree keeps no creation revisions. A candidate that waits was written once, and only a leader proclaims again. */
function buildQueue(children: Children): Queue | undefined {
  const candidates: Leaf[] = [];
  for (const { leaf, directory } of children) {
    if (leaf === undefined || directory !== undefined || parseLockKey(leaf.key) !== leaf.lease) {
      return undefined;
    }
    candidates.push(leaf);
  }
  if (candidates.filter(({ version }) => version !== 1).length > 1) {
    return undefined;
  }
  const ageOf = ({ version, modRevision }: Leaf): number => (version === 1 ? modRevision : 0);
  return new Map(
    candidates.sort((one, other) => ageOf(one) - ageOf(other)).map(({ key }, place) => [key, place]),
  );
}
