import { ClusterMemberAttrSetRequest } from '../../../proto/generated/membershippb.js';
import { ConfChange, type Entry, EntryType } from '../../../proto/generated/raftpb.js';
import { unlessMalformed } from '../../formats/unless-malformed.js';
import { realClock } from '../../ports/real-clock.js';
import { runToEnd } from '../../ports/turns.js';
import { Applier } from '../../server/apply/applier.js';
import { Quota } from '../../server/apply/quota.js';
import { Activity } from '../../server/metrics/activity.js';
import type { MemberState } from '../../server/state.js';
import { hashLoggedPassword } from './logged-password.js';
import { decodeLoggedRequest } from './logged-request.js';
import { MemberChanges } from './member-changes.js';

/** Lowest TTL of a lease that an etcd with the default election timeout grants. */
export const minLeaseTtlSeconds = 2;
const noLimitBytes = -1;
/** etcd's default. */
const defaultBcryptCost = 10;

/** Applies the entries of a WAL to the stores of a stopped member, as etcd does at its start. */
export class EntryReplay {
  readonly #state: MemberState;
  readonly #applier: Applier;
  readonly #members: MemberChanges;
  readonly #bcryptCost: number;

  constructor(state: MemberState, bcryptCost = defaultBcryptCost) {
    this.#state = state;
    this.#members = new MemberChanges(state.cluster);
    this.#bcryptCost = bcryptCost;
    this.#applier = new Applier({
      ...state,
      quota: new Quota(noLimitBytes, () => 0),
      clock: realClock,
      activity: new Activity(() => realClock.wallMs()),
      minLeaseTtlSeconds,
    });
  }

  /**
   * Applies all that an entry changes: keys, leases, alarms, users, members and versions. A password of etcd 3.4
   * takes a tenth of a second.
   */
  apply(entry: Entry): void {
    const applied = { index: entry.index, term: entry.term };
    // The stores keep parts of a request, and readers of a WAL reuse their buffers.
    const request = decodeLoggedRequest({ ...entry, data: Buffer.from(entry.data) });
    if (request?.kind === 'clusterMemberAttrSet') {
      this.#members.confirm(ClusterMemberAttrSetRequest.decode(request.body).memberID);
    }
    if (request !== undefined) {
      runToEnd(this.#applier.apply(hashLoggedPassword(request, this.#bcryptCost), applied));
    } else if (entry.type === EntryType.EntryConfChange) {
      unlessMalformed(() => this.#members.apply(ConfChange.decode(entry.data)));
    }
    if (this.#state.store.applied.index < applied.index) {
      this.#state.store.markApplied(applied);
    }
  }
}
