import type { Clock } from '../../ports/clock.js';
import type { LeaseCheckpoint, Lessor } from '../../storage/lease/types.js';

/** As in etcd, a check every 500 ms puts at most this many leases into one entry of the log. */
const checkEveryMs = 500;
const checkpointsPerEntry = 1_000;

/** etcd's interval between checkpoints. A restart can extend a lease by this time at most. */
export const leaseCheckpointEveryMs = 300_000;

export interface LeaseCheckpointsOptions {
  readonly lessor: Lessor;
  readonly clock: Clock;
  /** Proposes checkpoints. Resolves when they are applied, or when that has failed. */
  readonly propose: (checkpoints: readonly LeaseCheckpoint[]) => Promise<void>;
}

/**
 * Writes the remaining time of long leases to the log, so that a restart does not renew them. This is a duty
 * of the leader.
 */
export class LeaseCheckpoints {
  readonly #options: LeaseCheckpointsOptions;
  #nextCheckMs = 0;
  #isUnderWay = false;

  constructor(options: LeaseCheckpointsOptions) {
    this.#options = options;
  }

  /** Proposes checkpoints when a check is due. Call it often. */
  tick(): void {
    const { lessor, clock, propose } = this.#options;
    const nowMs = clock.monotonicMs();
    if (nowMs < this.#nextCheckMs || this.#isUnderWay) {
      return;
    }
    this.#nextCheckMs = nowMs + checkEveryMs;
    const due = lessor.dueCheckpoints(nowMs, checkpointsPerEntry);
    if (due.length > 0) {
      this.#isUnderWay = true;
      void propose(due).finally(() => {
        this.#isUnderWay = false;
      });
    }
  }
}
