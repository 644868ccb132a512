/** Decides whether etcd refused a request for its alarms or its users. */

import { AlarmType, type TxnRequest } from '../../../../proto/generated/etcdserverpb.js';
import type { Entry } from '../../../../proto/generated/raftpb.js';
import { unlessMalformed } from '../../../formats/unless-malformed.js';
import { Permissions } from '../../../server/apply/permissions.js';
import { txnCostBytes } from '../../../server/apply/quota.js';
import { isRequestFailure } from '../../../server/apply/request-failure.js';
import type { MemberState } from '../../../server/state.js';
import type { Caller } from '../../../storage/auth/types.js';
import { EntryReplay } from '../../replay/replay.js';

/** An answer that may be a guess. */
export interface Verdict {
  readonly holds: boolean;
  readonly isCertain: boolean;
}

export const yes: Verdict = { holds: true, isCertain: true };
export const no: Verdict = { holds: false, isCertain: true };
export const probably: Verdict = { holds: true, isCertain: false };

export function both(one: Verdict, other: Verdict): Verdict {
  if ((one.isCertain && !one.holds) || (other.isCertain && !other.holds)) {
    return no;
  }
  return { holds: one.holds && other.holds, isCertain: one.isCertain && other.isCertain };
}

export const ruleBuckets = ['alarm', 'auth', 'authRoles', 'authUsers'] as const;

export class Rules {
  /** Has the users, roles and alarms, and no keys. */
  readonly state: MemberState;
  /** False while entries that changed them may be missing. Each request is then probably allowed. */
  areKnown = false;
  readonly #replay: EntryReplay;

  constructor(state: MemberState, bcryptCost?: number) {
    this.state = state;
    this.#replay = new EntryReplay(state, bcryptCost);
  }

  /** Applies a change of users, roles or alarms. */
  apply(entry: Entry | undefined): void {
    unlessMalformed(() => entry && this.#replay.apply(entry));
  }

  allowsWrite(caller: Caller, txn: TxnRequest): Verdict {
    const needsSpace = this.state.alarms.isActive(AlarmType.NOSPACE) && txnCostBytes(txn) > 0;
    return this.#allows(needsSpace, (permissions) => permissions.checkTxn(caller, txn));
  }

  allowsGrant(): Verdict {
    return this.#allows(true, () => undefined);
  }

  allowsRevoke(caller: Caller, lease: bigint): Verdict {
    return this.#allows(false, (permissions) => permissions.checkLeaseKeys(caller, 'write', lease));
  }

  #allows(needsSpace: boolean, check: (permissions: Permissions) => void): Verdict {
    const { alarms, auth } = this.state;
    if (!this.areKnown) {
      return probably;
    }
    if (alarms.isActive(AlarmType.CORRUPT) || (needsSpace && alarms.isActive(AlarmType.NOSPACE))) {
      return no;
    }
    if (!auth.isEnabled) {
      return yes;
    }
    let verdict = yes;
    // A user needs the permission for all keys of a lease, and some may be unknown.
    const keysOf = (lease: bigint) => {
      verdict = lease === 0n ? verdict : probably;
      return [];
    };
    try {
      check(new Permissions(auth, { keysOf }));
      return verdict;
    } catch (error) {
      if (isRequestFailure(error)) {
        return no;
      }
      throw error;
    }
  }
}
