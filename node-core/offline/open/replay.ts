/** Brings the data of a stopped member up to the end of its log. */

import { InternalRaftRequest, Request } from '../../../proto/generated/etcdserverpb.js';
import { type Entry, EntryType } from '../../../proto/generated/raftpb.js';
import { realClock } from '../../ports/real-clock.js';
import { realDisk } from '../../ports/real-disk.js';
import { runToEnd } from '../../ports/turns.js';
import { Applier } from '../../server/apply/applier.js';
import { Quota } from '../../server/apply/quota.js';
import type { MemberIdentity } from '../../server/member.js';
import { Activity } from '../../server/metrics/activity.js';
import { decodeProposal } from '../../server/proposals/proposal-codec.js';
import type { MemberState } from '../../server/state.js';
import { readEtcdLog } from './etcd-log.js';
import type { LogOptions } from './file-contents.js';

export interface ReplayedLog {
  readonly identity: MemberIdentity;
  /** Entries that the database lacked. */
  readonly replayed: number;
  /**
   * Entries at the end that were not replayed, because the cluster may not have accepted them. An etcd that is
   * started with --force-new-cluster drops them, too.
   */
  readonly uncertain: number;
}

/** Lowest TTL of a lease that an etcd with the default election timeout grants. */
export const minLeaseTtlSeconds = 2;
const noLimitBytes = -1;
/** A downgrade has a version and the name of a user. Longer entries need not be decoded twice. */
const downgradeBytesMax = 1_200;
/** Requests of the first API begin with their id. Those of the present one have it in their header. */
const idTag = 0x08;

/**
 * Applies the entries of a stopped member's log that its database lacks, as that member will do at its next start.
 * @throws WalCorruptError and others for a log that cannot be read
 */
export async function replayLog(
  places: { readonly member: string; readonly wal: string },
  state: MemberState,
  options: LogOptions | undefined,
): Promise<ReplayedLog> {
  const stored = state.store.applied.index;
  const { identity, entries, uncertain } = await readEtcdLog(realDisk, places, stored, options);
  const missing = entries.filter(({ index }) => index > stored);
  const replay = new Replay(state);
  for (const entry of missing) {
    replay.apply(entry);
  }
  return { identity, replayed: missing.length, uncertain };
}

/** Applies entries of a log to the stores of a member. */
export class Replay {
  readonly #state: MemberState;
  readonly #applier: Applier;

  constructor(state: MemberState) {
    this.#state = state;
    this.#applier = new Applier({
      ...state,
      quota: new Quota(noLimitBytes, () => 0),
      clock: realClock,
      activity: new Activity(() => realClock.wallMs()),
      minLeaseTtlSeconds,
    });
  }

  apply({ type, index, term, data }: Entry): void {
    const entry = { index, term };
    if (type !== EntryType.EntryConfChange && !isWithoutData(data)) {
      runToEnd(this.#applier.apply(decodeProposal(data), entry));
    }
    if (this.#state.store.applied.index < index) {
      this.#state.store.markApplied(entry);
    }
  }
}

/**
 * Returns true for entries that change no keys, leases or users: those of a new leader, downgrades, and the requests
 * of etcd's first API, in which members up to 3.5 publish their names.
 */
export function isWithoutData(data: Uint8Array): boolean {
  if (data.length === 0 || isOfFirstApi(data)) {
    return true;
  }
  if (data.length > downgradeBytesMax) {
    return false;
  }
  const { downgradeInfoSet, downgradeVersionTest } = InternalRaftRequest.decode(data);
  return downgradeInfoSet !== undefined || downgradeVersionTest !== undefined;
}

/** As in etcd, the entry itself does not say which API it belongs to. Only requests of the first have a method. */
export function isOfFirstApi(data: Uint8Array): boolean {
  try {
    return data[0] === idTag && Request.decode(data).method !== '';
  } catch {
    return false;
  }
}
