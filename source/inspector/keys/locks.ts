// The holder of a lock or election, and the order of the waiting clients.

import type { ByteString } from '../../base/bytes/byte-string.js';
import {
  buildLockQueue,
  type Candidate,
  candidatesMax,
  type LockQueue,
} from '../../keyspace/leases/locks.js';
import type { Children } from './children.js';
import type { Directory } from './tree.js';

const queues = new WeakMap<Children, LockQueue | undefined>();

/** Undefined unless the whole directory is known, and is a lock. */
export function findCandidate(
  { children, reading, isOutdated }: Directory,
  key: ByteString,
): Candidate | undefined {
  if (reading.kind !== 'done' || isOutdated || children.length > candidatesMax) {
    return undefined;
  }
  if (!queues.has(children)) {
    const keys = [...children].flatMap(({ leaf, directory }) => (directory === undefined && leaf) || []);
    queues.set(children, keys.length === children.length ? buildLockQueue(keys) : undefined);
  }
  return queues.get(children)?.get(key);
}
