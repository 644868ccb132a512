import { toBytes } from '../../../formats/schema/byte-string.js';
import { findFirst } from '../../../shared/binary-search.js';
import type { KeyRange } from '../../../storage/mvcc/key-range.js';
import { keyRange } from '../../../storage/mvcc/key-range.js';
import type { KeyNames } from '../../salvage/key-names.js';
import type { Program } from './program.js';

/** Returns the part `[from, to)` of the sorted ids that a range covers. */
export function findSpan(
  keys: KeyNames,
  sorted: Uint32Array,
  { start, end }: KeyRange,
): { readonly from: number; readonly to: number } {
  const countBefore = (key: string) => findFirst(sorted.length, (at) => keys.at(sorted[at] ?? 0) < key);
  const from = countBefore(start);
  return { from, to: end === undefined ? sorted.length : Math.max(from, countBefore(end)) };
}

/** Lists the ids of a range in the order of their keys. One key needs no sort, which each new name would repeat. */
export function listIds(keys: KeyNames, range: KeyRange): Uint32Array {
  if (range.end === `${range.start}\0`) {
    const id = keys.find(toBytes(range.start));
    return Uint32Array.from(id === undefined ? [] : [id]);
  }
  const { from, to } = findSpan(keys, keys.sort(), range);
  return keys.sort().subarray(from, to);
}

export function rangeOf({ names: { keys }, key, end }: Program, op: number): KeyRange {
  return keyRange(toBytes(keys.at(key.get(op))), toBytes(keys.at(end.get(op))));
}

export const overlap = (one: KeyRange, other: KeyRange): boolean =>
  (one.end === undefined || other.start < one.end) && (other.end === undefined || one.start < other.end);
