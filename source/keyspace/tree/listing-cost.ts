export interface ListingCost {
  readonly requests: number;
  readonly keysVisited: number;
  readonly keysRead: number;
  /** Time spent waiting for responses. Parallel requests count once. */
  readonly ms: number;
}

export const noCost: ListingCost = { requests: 0, keysVisited: 0, keysRead: 0, ms: 0 };
