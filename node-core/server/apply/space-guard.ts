/** Acts when the database reaches its quota. */

import { AlarmType } from '../../../proto/generated/etcdserverpb.js';
import type { AlarmStore } from '../../storage/alarm/alarm-store.js';
import { RequestError } from '../errors.js';
import type { Outcome, Proposals } from '../proposals/proposals.js';
import type { Quota } from './quota.js';

export interface SpaceGuardParts {
  readonly quota: Quota;
  readonly alarms: AlarmStore;
  readonly proposals: Pick<Proposals, 'settle'>;
  /** Raises the alarm for this member. Resolves also when that has failed. */
  readonly raiseAlarm: () => Promise<void>;
}

/**
 * Raises the NOSPACE alarm, which stops writes on every member, with the first request that does not fit into the
 * quota. The request is refused after that.
 */
export class SpaceGuard {
  readonly #parts: SpaceGuardParts;

  constructor(parts: SpaceGuardParts) {
    this.#parts = parts;
  }

  /** Refuses a request that would not fit, before it is proposed. Rejects with a RequestError `no-space`. */
  async requireSpace(costBytes: number): Promise<void> {
    if (this.#parts.quota.allows(costBytes)) {
      return;
    }
    await this.#raise();
    throw new RequestError('no-space');
  }

  /** Responds to the client of a request that was applied. It may have crossed the quota in the meantime. */
  settle(requestId: bigint, outcome: Outcome): void {
    const { proposals, alarms } = this.#parts;
    const isRefused = outcome.error instanceof RequestError && outcome.error.failure === 'no-space';
    if (isRefused && !alarms.isActive(AlarmType.NOSPACE)) {
      void this.#raise().then(() => proposals.settle(requestId, outcome));
    } else {
      proposals.settle(requestId, outcome);
    }
  }

  /** The request is refused in any case, so a failure is only logged. */
  async #raise(): Promise<void> {
    const { alarms, raiseAlarm } = this.#parts;
    if (!alarms.isActive(AlarmType.NOSPACE)) {
      await raiseAlarm();
    }
  }
}
