/** Starts and ends the timing of leases when this member gains or loses the leadership. */

import type { Clock } from '../../ports/clock.js';
import type { SoftState } from '../../raft/types.js';
import type { Lessor } from '../../storage/lease/types.js';
import type { LeaseCheckpoints } from '../upkeep/lease-checkpoints.js';
import type { LeaseExpiry } from '../upkeep/lease-expiry.js';

export interface LeadershipOptions {
  readonly memberId: bigint;
  readonly lessor: Lessor;
  readonly clock: Clock;
  readonly expiry: LeaseExpiry;
  readonly checkpoints: LeaseCheckpoints;
  /** Time that a new leader adds to every lease, so that clients can find it. */
  readonly leaseExtensionMs: number;
  readonly currentTerm: () => number;
  /** Called each time this member becomes the leader. */
  readonly onElected: () => void;
}

/** Runs the duties of a leader. Leases expire only by the leader's clock. */
export class Leadership {
  readonly #options: LeadershipOptions;
  /** This member leads the term, but may not have applied the entries of earlier terms. */
  #isElected = false;
  #isLeading = false;

  constructor(options: LeadershipOptions) {
    this.#options = options;
  }

  update({ leader }: SoftState): void {
    this.#isElected = leader === this.#options.memberId;
    if (!this.#isElected && this.#isLeading) {
      this.#isLeading = false;
      this.#options.lessor.demote();
    }
  }

  /**
   * Begins the duties of a leader. Call it when the first entry of a term is applied, because all entries of
   * earlier terms are applied then.
   */
  beginTerm(term: number): void {
    const { lessor, clock, leaseExtensionMs, onElected, currentTerm } = this.#options;
    if (this.#isElected && !this.#isLeading && term === currentTerm()) {
      this.#isLeading = true;
      lessor.promote(clock.monotonicMs(), leaseExtensionMs);
      onElected();
    }
  }

  get isLeading(): boolean {
    return this.#isLeading;
  }

  tick(): void {
    if (this.#isLeading) {
      this.#options.expiry.tick();
      this.#options.checkpoints.tick();
    }
  }
}
