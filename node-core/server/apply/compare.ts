/** Evaluates the conditions of a transaction. */

import {
  type Compare,
  Compare_CompareResult as CompareResult,
  Compare_CompareTarget as CompareTarget,
} from '../../../proto/generated/etcdserverpb.js';
import { emptyBytes } from '../../../proto/wire.js';
import type { Steps } from '../../ports/turns.js';
import type { RangeReader, StoredKeyValue } from '../../storage/mvcc/types.js';
import { readStoredValue } from './stored-value.js';

/** Keys to compare before other requests get their turn. */
const keysPerStep = 128;

/**
 * Stands for a missing key in compares. Only a compare by value has no use for it: that always fails for a
 * missing key.
 */
const absent: StoredKeyValue = {
  bytes: emptyBytes,
  key: emptyBytes,
  createRevision: 0,
  modRevision: 0,
  version: 0,
  lease: 0n,
};

/** Returns whether every compare is true now. A compare of a range must be true for every key in it. */
export function* allHold(reader: RangeReader, compares: readonly Compare[]): Steps<boolean> {
  for (const compare of compares) {
    if (!(yield* holds(reader, compare))) {
      return false;
    }
  }
  return true;
}

function* holds(reader: RangeReader, compare: Compare): Steps<boolean> {
  const all = { revision: 0, limit: 0, countOnly: false };
  const { kvs } = yield* reader.rangeInSteps(compare.key, compare.rangeEnd, all);
  if (kvs.length === 0) {
    return compare.target !== CompareTarget.VALUE && holdsFor(absent, compare);
  }
  for (const [i, kv] of kvs.entries()) {
    if (!holdsFor(kv, compare)) {
      return false;
    }
    if (i % keysPerStep === keysPerStep - 1) {
      yield;
    }
  }
  return true;
}

/**
 * Compares one key. As in etcd, an unknown result type is always true, and an unknown target counts as equal.
 */
export function holdsFor(kv: StoredKeyValue, compare: Compare): boolean {
  const order = orderOf(kv, compare);
  switch (compare.result) {
    case CompareResult.EQUAL:
      return order === 0;
    case CompareResult.NOT_EQUAL:
      return order !== 0;
    case CompareResult.GREATER:
      return order > 0;
    case CompareResult.LESS:
      return order < 0;
    default:
      return true;
  }
}

function orderOf(kv: StoredKeyValue, compare: Compare): number {
  switch (compare.target) {
    case CompareTarget.VERSION:
      return kv.version - (compare.version ?? 0);
    case CompareTarget.CREATE:
      return kv.createRevision - (compare.createRevision ?? 0);
    case CompareTarget.MOD:
      return kv.modRevision - (compare.modRevision ?? 0);
    case CompareTarget.VALUE:
      return Buffer.compare(readStoredValue(kv), compare.value ?? emptyBytes);
    case CompareTarget.LEASE: {
      const wanted = compare.lease ?? 0n;
      return kv.lease < wanted ? -1 : kv.lease > wanted ? 1 : 0;
    }
    default:
      return 0;
  }
}
