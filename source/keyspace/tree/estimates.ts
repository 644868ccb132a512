/**
 * At most this many keys are read at once instead of divided. Reading a key costs a server as much as
 * counting twenty.
 */
const readMax = 48;
/** Keys in the first pages, while it is not certain that keys are better read than counted. */
export const pageMin = 32;
/** Number of keys in a response that makes this certain. */
const pageSure = 8;
/** Keys in later pages. */
export const pageMax = 500;
/** Children with at most this many keys on average are read in pages instead of counted one by one. */
const smallChild = 6;
/**
 * A stretch with more keys is divided before it is paged, because the server visits all its keys for each
 * page.
 */
const pagedMax = 2_000;
const queryVisits = 25;
/** Cost of probing a directory that may not exist, in key visits. Includes its share of the request. */
const numberVisits = 35;
/** Size of a child, in keys, whose second visit costs as much as a query with its share of the request. */
const wholeChild = 40;
/** Factor for the number of parts when names are spread unevenly, because many parts are empty then. */
const unevenShare = 0.4;
/** The maximum number of parts of one stretch. */
const partsMax = 1_000;
/** Assumed cost of a query before the first response, in key visits. */
const firstVisits = 4_000;

/** Estimates the size of a directory's children from the children that were counted, and the cost of queries. */
export class Estimates {
  /** Number of counted children, and the sum of the logarithms of their sizes. Recent children weigh most. */
  #countedChildren = 0;
  #countedKeysLog = 0;
  /** Number of stretches whose size was not known when they were queried, and of their keys. */
  #unknownParts = 1;
  #unknownKeys = firstVisits;

  /** Probable number of keys that the server visits for a stretch of unknown size. */
  get unknownVisits(): number {
    return this.#unknownKeys / this.#unknownParts;
  }

  /** Records the count of a stretch whose size was not known. */
  addUnknownPart(count: number): void {
    this.#unknownParts += 1;
    this.#unknownKeys += count;
  }

  /** Average number of keys in a child. Infinite before any child is counted. */
  get childKeys(): number {
    return this.#countedChildren < 1
      ? Number.POSITIVE_INFINITY
      : Math.exp(this.#countedKeysLog / this.#countedChildren);
  }

  addChildCount(count: number): void {
    this.#countedChildren = this.#countedChildren * 0.9 + 1;
    this.#countedKeysLog = this.#countedKeysLog * 0.9 + Math.log(Math.max(1, count));
  }

  /**
   * Chooses the number of parts for `unread` keys. Few parts should have more than one child, because the
   * server would visit the others again.
   * @param isEven names are spread evenly. Otherwise many parts are empty, and others have many names.
   */
  countParts(unread: number, isEven: boolean): number {
    if (unread <= readMax) {
      return 1;
    }
    if (this.#countedChildren < 2) {
      return Math.max(8, Math.min(partsMax, Math.ceil(unread / (16 * queryVisits))));
    }
    const children = unread / this.childKeys;
    if (children < 0.75) {
      return 1;
    }
    const worth = Math.min(2, Math.max(0.5, this.childKeys / wholeChild));
    return Math.min(partsMax, Math.max(2, Math.ceil(children * worth * (isEven ? 1 : unevenShare))));
  }
}

/** Number of numbered directories that are worth being counted one by one. */
export function countNumbers(unread: number): number {
  return Math.min(partsMax, Math.floor(unread / numberVisits));
}

export function countPartsOfPages(unread: number): number {
  return unread <= pagedMax ? 1 : Math.min(64, Math.ceil(unread / pageMax));
}

/**
 * Chooses the number of keys to read. An expensive query reads a few more, because that adds little to its
 * cost.
 */
export function chooseLimit(atMost: number | undefined, visits: number, page: number): number {
  if (page > 0) {
    return Math.max(1, Math.min(page, atMost ?? page));
  }
  if (atMost !== undefined && atMost <= readMax) {
    return Math.max(1, atMost);
  }
  return Math.max(1, Math.min(64, Math.floor(visits / 1_000)));
}

/**
 * Chooses the size of the next page after `read` keys, whose children have `childKeys` on average. 0 when
 * children are better counted than read.
 */
export function chooseNextPage(childKeys: number, read: number): number {
  if (childKeys > smallChild) {
    return 0;
  }
  return read < pageSure ? pageMin : pageMax;
}
