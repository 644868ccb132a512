/** The leader's timer for the end of leases. */

import type { Clock } from '../../ports/clock.js';
import { revokesPerSecond } from '../../storage/lease/expiry-spread.js';
import type { Lessor } from '../../storage/lease/types.js';

/** As in etcd, a check every 500 ms revokes at most half of the leases allowed per second. */
const checkEveryMs = 500;
const revokesPerCheck = revokesPerSecond / 2;

export interface LeaseExpiryOptions {
  readonly lessor: Lessor;
  readonly clock: Clock;
  /** Proposes to revoke a lease. Resolves when the lease is revoked, or when that has failed. */
  readonly revoke: (id: bigint) => Promise<void>;
}

/** Revokes expired leases. This is a duty of the leader, and goes through Raft like every other change. */
export class LeaseExpiry {
  readonly #options: LeaseExpiryOptions;
  readonly #underWay = new Map<bigint, Promise<void>>();
  #nextCheckMs = 0;

  constructor(options: LeaseExpiryOptions) {
    this.#options = options;
  }

  /** Revokes expired leases when a check is due. Call it often. */
  tick(): void {
    const { lessor, clock } = this.#options;
    const nowMs = clock.monotonicMs();
    if (nowMs < this.#nextCheckMs) {
      return;
    }
    this.#nextCheckMs = nowMs + checkEveryMs;
    for (const id of lessor.listExpired(nowMs, revokesPerCheck)) {
      void this.revokeExpired(id);
    }
  }

  /** Revokes an expired lease. Resolves when the lease is revoked, or when that has failed. */
  revokeExpired(id: bigint): Promise<void> {
    const revocation =
      this.#underWay.get(id) ?? this.#options.revoke(id).finally(() => this.#underWay.delete(id));
    this.#underWay.set(id, revocation);
    return revocation;
  }
}
