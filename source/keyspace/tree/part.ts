import type { ByteString } from '../../base/bytes/byte-string.js';
import type { Discovery } from './discovery.js';
import type { Span, Stretch } from './partition.js';

/** A stretch of the directory that one query is about. No child crosses its bounds. */
export interface ListingPart extends Span {
  /** The path, when the part is exactly one directory. That may not exist. */
  readonly known: ByteString | undefined;
  /** True for a gap between such directories. It is probably empty, and totals may show that. */
  readonly isGap: boolean;
  /** The account that the keys of this part count for. */
  account: Account | undefined;
  /**
   * Number of keys to read at once, when most keys are children themselves. 0 when keys are better counted.
   */
  readonly page: number;
  /** The directory, when the query is only about its count. */
  readonly counts: FoundDirectory | undefined;
  /** True for one of many directories with numbers as names. The last ones may not exist. */
  readonly isNumbered: boolean;
  isInFlight: boolean;
  isDone: boolean;
  /** Children that were found, but not reported yet, because earlier parts come first. */
  found: readonly (LeafFound | FoundDirectory)[];
}

export type LeafFound = Extract<Discovery, { kind: 'leaf' }>;

/** Number of numbered directories to query before the first count. */
const numbersFirst = 64;
/** An empty list that all parts share: there are thousands, and most have no children. */
export const nothing: readonly never[] = [];

export function newPart(
  { from, to, known, isGap = false }: Stretch,
  account: Account | undefined,
  page: number,
  counts?: FoundDirectory,
  isNumbered = false,
): ListingPart {
  return {
    from,
    to,
    known,
    isGap,
    account,
    page,
    counts,
    isNumbered: isNumbered && known !== undefined,
    isInFlight: false,
    isDone: false,
    found: nothing,
  };
}

/** Records that a query about the part was sent, or has completed or was withdrawn. */
export function setInFlight(part: ListingPart, isInFlight: boolean): void {
  if (part.isInFlight === isInFlight) {
    return;
  }
  part.isInFlight = isInFlight;
  if (part.account !== undefined && !part.isGap) {
    part.account.inFlight += isInFlight ? 1 : -1;
  }
}

/**
 * Returns true for a numbered directory that should wait, because the queries in flight probably cover
 * all keys.
 */
export function isPostponed({ isNumbered, account }: ListingPart): boolean {
  return isNumbered && account !== undefined && account.inFlight >= (account.expected ?? numbersFirst);
}

/** Reports a child as it is known now. The count of a directory may follow later. */
export function reportDiscovery(found: LeafFound | FoundDirectory): Discovery {
  if (found.kind === 'leaf') {
    return found;
  }
  found.isReported = true;
  const { kind, path, count, firstKey } = found;
  return { kind, path, count, ...(firstKey !== undefined && { firstKey }) };
}

/** A directory that was found. If it is reported before its count is known, the count is reported later. */
export interface FoundDirectory {
  readonly kind: 'directory';
  readonly path: ByteString;
  /** Its first key, if that was read. */
  readonly firstKey?: ByteString;
  count: number | undefined;
  isReported: boolean;
}

/**
 * The total of a stretch that is read in parts. The stretch begins with a child, whose count is the total
 * minus the counts of all parts, so that it needs no request of its own.
 *
 *     [a, z) has 1,000: first `b/…`, seen 1        left 1,000
 *     [b0, m) has 0, [m, z) has 400                left 600 = count of b/
 */
export class Account {
  readonly #directory: FoundDirectory | undefined;
  /** Number of keys that were read, and are not in the parts. */
  readonly #seen: number;
  #left: number;
  /** Number of parts that had keys, and of these keys. */
  #filled = 0;
  #filledKeys = 0;
  #uncounted: number;
  /** Number of parts in requests that are in flight, without the parts that are probably empty. */
  inFlight = 0;

  constructor(directory: FoundDirectory | undefined, count: number, seen: number, parts: number) {
    this.#directory = directory;
    this.#left = count;
    this.#seen = seen;
    this.#uncounted = parts;
  }

  /** The maximum number of keys that the uncounted parts can have together. */
  get unread(): number {
    return Math.max(0, this.#left - this.#seen);
  }

  /**
   * Probable number of parts for the remaining keys, if these parts are as large as earlier parts. undefined
   * before the first.
   */
  get expected(): number | undefined {
    return this.#filled === 0 ? undefined : Math.ceil((this.unread * this.#filled) / this.#filledKeys);
  }

  /** Number of parts that are not counted yet. */
  get uncounted(): number {
    return this.#uncounted;
  }

  /** The child whose count follows from this account. */
  get directory(): FoundDirectory | undefined {
    return this.#directory;
  }

  /** Records the count of a part. @returns the directory whose count is now known, if there is one */
  deductKeys(count: number): FoundDirectory | undefined {
    this.#left -= count;
    if (count > 0) {
      this.#filled += 1;
      this.#filledKeys += count;
    }
    this.#uncounted -= 1;
    if (this.#uncounted > 0 && this.unread > 0) {
      return undefined;
    }
    if (this.#directory === undefined || this.#directory.count !== undefined) {
      return undefined;
    }
    this.#directory.count = this.#left;
    return this.#directory;
  }
}
