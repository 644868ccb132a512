// The text at the right end of a row. The tree draws it, and the search matches its words.

import type { ByteString } from '../../base/bytes/byte-string.js';
import { byteSize, formatKnown, formatNumber } from '../../base/text/quantities.js';
import type { Tone } from '../../base/text/row.js';
import {
  buildLockQueue,
  type Candidate,
  candidatesMax,
  describeCandidate,
  type LockQueue,
} from '../../keyspace/leases/locks.js';
import type { FoundKey } from '../../keyspace/tree/discovery.js';
import type { Child, Children } from './children.js';
import { isBySize, type KeySizes, type TreeOrder } from './sort.js';
import type { Directory } from './tree.js';

export const describeChild = (child: Child, candidate: Candidate | undefined, sortedBy: TreeOrder) =>
  candidate === undefined ? rightText(child, sortedBy) : lockText(candidate);

function sizeText({ bytes, revision }: KeySizes, name: ByteString, changedAt: number): string {
  const size = bytes.get(name);
  if (size === undefined) {
    return 'not measured';
  }
  return changedAt > revision ? `was ${byteSize(size)}` : byteSize(size);
}

function rightText(child: Child, sortedBy: TreeOrder): readonly [text: string, tone: Tone] {
  const { name, leaf, directory } = child;
  if (isBySize(sortedBy)) {
    return [sizeText(sortedBy, name, Math.max(leaf?.modRevision ?? 0, directory?.changedAt ?? 0)), 'plain'];
  }
  if (directory !== undefined) {
    const count = directory.count === undefined ? '…' : formatNumber(directory.count);
    return [leaf === undefined ? count : `key · ${count}`, 'plain'];
  }
  return [leaf === undefined ? '' : leafText(leaf, sortedBy), 'dim'];
}

function lockText(candidate: Candidate): readonly [text: string, tone: Tone] {
  return [describeCandidate(candidate), candidate.place === 0 && candidate.hasLease ? 'ok' : 'warning'];
}

/** The field by which the keys are sorted. */
export function leafText({ key, modRevision, version, lease }: FoundKey, sortedBy: TreeOrder): string {
  if (isBySize(sortedBy)) {
    return sizeText(sortedBy, key, modRevision);
  }
  switch (sortedBy) {
    case 'name':
    case 'revision':
      return `rev ${formatKnown(modRevision)}`;
    case 'version':
      return `version ${formatKnown(version)}`;
    case 'lease':
      return lease === 0n ? 'no lease' : `lease ${BigInt.asUintN(64, lease).toString(16)}`;
  }
}

const queues = new WeakMap<Children, LockQueue | undefined>();

/** The place of a key in a lock or election. Undefined unless the whole directory is known, and is a lock. */
export function findCandidate(
  { children, goneName, reading, isOutdated }: Directory,
  key: ByteString,
): Candidate | undefined {
  if (reading.kind !== 'done' || isOutdated || children.length > candidatesMax) {
    return undefined;
  }
  if (!queues.has(children)) {
    const existing = [...children].filter(({ name }) => name !== goneName);
    const keys = existing.flatMap(({ leaf, directory }) => (directory === undefined && leaf) || []);
    queues.set(children, keys.length === existing.length ? buildLockQueue(keys) : undefined);
  }
  return queues.get(children)?.get(key);
}
