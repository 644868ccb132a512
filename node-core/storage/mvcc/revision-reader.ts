/** Reads keys as they were at a revision. */

import type { ByteString } from '../../formats/schema/byte-string.js';
import { runToEnd, type Steps } from '../../ports/turns.js';
import type { Backend } from '../backend/types.js';
import { CompactedError, FutureRevisionError } from './errors.js';
import type { KeyIndex } from './key-index.js';
import { type KeyRange, keyRange } from './key-range.js';
import { decodeKeyValue } from './key-value-decoding.js';
import { KeyValuePacker, noKeyValues } from './packed-key-values.js';
import { copyChange, readChange } from './revision-log.js';
import type {
  PackedRange,
  PackOptions,
  RangeOptions,
  RangeReader,
  StoredKeyValue,
  StoreRangeResult,
} from './types.js';

/** The revisions that a reader may see. Both grow when the reader follows its store. */
export interface RevisionBounds {
  readonly revision: number;
  readonly compactRevision: number;
}

/** Keys of the index to visit, and bytes to read, before other requests get their turn. */
const keysPerStep = 64;
const bytesPerStep = 256 << 10;

/** Reads the change at a revision. @returns its length in bytes */
type TakePut = (main: number, sub: number) => number;

/** Reads ranges: the index finds the changes, and the backend has their bytes. */
export class RevisionReader implements RangeReader {
  readonly #backend: Backend;
  readonly #index: KeyIndex;
  readonly #bounds: RevisionBounds;

  constructor(backend: Backend, index: KeyIndex, bounds: RevisionBounds) {
    this.#backend = backend;
    this.#index = index;
    this.#bounds = bounds;
  }

  range(key: Uint8Array, rangeEnd: Uint8Array, options: RangeOptions): StoreRangeResult {
    return runToEnd(this.rangeInSteps(key, rangeEnd, options));
  }

  *rangeInSteps(key: Uint8Array, rangeEnd: Uint8Array, options: RangeOptions): Steps<StoreRangeResult> {
    const kvs: StoredKeyValue[] = [];
    const count = yield* this.#visit(key, rangeEnd, options, () => (main, sub) => {
      const bytes = readChange(this.#backend, main, sub);
      kvs.push(decodeKeyValue(bytes));
      return bytes.length;
    });
    return { kvs, count };
  }

  *packRange(key: Uint8Array, rangeEnd: Uint8Array, options: PackOptions): Steps<PackedRange> {
    let packer: KeyValuePacker | undefined;
    const count = yield* this.#visit(key, rangeEnd, options, (wanted) => {
      const filled = new KeyValuePacker(wanted, options.keysOnly);
      packer = filled;
      const addKeyValue = (bytes: Uint8Array, length: number) => filled.add(bytes, length);
      return (main, sub) => copyChange(this.#backend, main, sub, addKeyValue);
    });
    return { kvs: packer?.finish() ?? noKeyValues, count };
  }

  /**
   * @param begin called with the number of changes, before the first change is read
   * @returns the number of keys in the whole range
   */
  *#visit(
    key: Uint8Array,
    rangeEnd: Uint8Array,
    { revision: requested, limit, countOnly }: RangeOptions,
    begin: (wanted: number) => TakePut,
  ): Steps<number> {
    const revision = readableRevision(requested, this.#bounds);
    const range = keyRange(key, rangeEnd);
    if (range.single) {
      const put = this.#index.find(range.start)?.findPutAt(revision);
      if (put !== undefined && !countOnly) {
        begin(1)(put.main, put.sub);
      }
      return put === undefined ? 0 : 1;
    }
    const count = yield* this.#index.count(range, revision);
    const wanted = countOnly ? 0 : limit > 0 ? Math.min(limit, count) : count;
    if (wanted > 0) {
      yield* this.#visitPuts(range, revision, wanted, begin(wanted));
    }
    return count;
  }

  *#visitPuts(range: KeyRange, revision: number, wanted: number, take: TakePut): Steps<void> {
    let left = wanted;
    let next: ByteString | undefined = range.start;
    while (next !== undefined) {
      /** Main and sub revision of each put, alternating. */
      const puts: number[] = [];
      next = this.#index.visitPuts({ ...range, start: next }, revision, keysPerStep, (main, sub) => {
        return puts.push(main, sub) < 2 * left;
      });
      left -= puts.length / 2;
      yield* takePuts(puts, take);
    }
  }
}

function* takePuts(puts: readonly number[], take: TakePut): Steps<void> {
  let bytes = 0;
  for (let i = 0; i < puts.length; i += 2) {
    bytes += take(puts[i] ?? 0, puts[i + 1] ?? 0);
    if (bytes > bytesPerStep) {
      bytes = 0;
      yield;
    }
  }
  yield;
}

/**
 * Checks a requested revision; 0 means the current revision.
 * @throws CompactedError, FutureRevisionError
 */
export function readableRevision(requested: number, { revision, compactRevision }: RevisionBounds): number {
  if (requested <= 0) {
    return revision;
  }
  if (requested > revision) {
    throw new FutureRevisionError(requested, revision);
  }
  if (requested < compactRevision) {
    throw new CompactedError(requested, compactRevision);
  }
  return requested;
}
