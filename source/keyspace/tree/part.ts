import type { ByteString } from '../../base/bytes/byte-string.js';
import type { Account, FoundDirectory } from './account.js';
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
