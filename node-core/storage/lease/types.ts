/** A lease as clients see it. TTLs are in whole seconds. */
export interface LeaseView {
  readonly id: bigint;
  readonly grantedTtlSeconds: number;
  readonly remainingTtlSeconds: number;
}

/** The remaining time of a lease, recorded in the log. */
export interface LeaseCheckpoint {
  readonly id: bigint;
  /** 0 resets the lease to its whole TTL. */
  readonly remainingTtlSeconds: number;
}

export interface LessorOptions {
  /** Minimum for stored TTLs. An etcd with shorter election timeouts may have stored lower TTLs. */
  readonly minTtlSeconds?: number;
  /**
   * Interval between checkpoints of long leases. Without it there are none, and a new leader restarts every
   * TTL.
   */
  readonly checkpointEveryMs?: number | undefined;
}

/**
 * Leases and the keys attached to them. The lessor reads no clock: `nowMs` comes with each call. Leases
 * expire only on the leader.
 */
export interface Lessor {
  /** True between `promote` and `demote`. Otherwise a renewal has no effect. */
  readonly isLeading: boolean;
  /** @throws LeaseExistsError, LeaseTtlTooLargeError */
  grant(id: bigint, ttlSeconds: number, nowMs: number): LeaseView;
  /**
   * Removes the lease and returns its keys, sorted. The caller deletes the keys.
   * @throws LeaseNotFoundError
   */
  revoke(id: bigint): readonly Uint8Array[];
  /**
   * Restarts the TTL. If `needsClearing` returns true, the caller must clear the checkpoint first.
   * @throws LeaseNotFoundError
   */
  renew(id: bigint, nowMs: number): LeaseView;
  /** Stores the remaining time of a lease from a checkpoint in the log. A new leader starts from it. */
  checkpoint(checkpoint: LeaseCheckpoint, nowMs: number): void;
  /** Returns whether a renewal must first clear a checkpoint in the log. */
  needsClearing(id: bigint): boolean;
  /** Returns the checkpoints that are due for the log, `limit` at most. Each is returned once. */
  dueCheckpoints(nowMs: number, limit: number): readonly LeaseCheckpoint[];
  /** Returns whether a lease has expired and waits to be revoked. */
  isExpired(id: bigint, nowMs: number): boolean;
  find(id: bigint, nowMs: number): LeaseView | undefined;
  keysOf(id: bigint): readonly Uint8Array[];
  list(): readonly bigint[];
  attach(id: bigint, key: Uint8Array): void;
  detach(id: bigint, key: Uint8Array): void;
  leaseOf(key: Uint8Array): bigint;
  /**
   * Starts the leases when this member becomes leader. Each gets its TTL, or the remaining time of its
   * checkpoint, plus `extendMs`.
   */
  promote(nowMs: number, extendMs: number): void;
  demote(): void;
  /** Returns the ids of expired leases, `limit` at most, earliest expiry first. */
  listExpired(nowMs: number, limit: number): readonly bigint[];
}
