import { AuthUserAddRequest, AuthUserChangePasswordRequest } from '../../../proto/generated/etcdserverpb.js';
import { ClusterMemberAttrSetRequest } from '../../../proto/generated/membershippb.js';
import { ConfChange, type Entry, EntryType } from '../../../proto/generated/raftpb.js';
import { usualMaxLearners } from '../../formats/membership/member-change.js';
import { unlessMalformed } from '../../formats/unless-malformed.js';
import { realClock } from '../../ports/real-clock.js';
import { realEntropy } from '../../ports/real-entropy.js';
import { runToEnd } from '../../ports/turns.js';
import { Applier } from '../../server/apply/applier.js';
import { Quota } from '../../server/apply/quota.js';
import { Activity } from '../../server/metrics/activity.js';
import type { LoggedRequest } from '../../server/proposals/proposal-codec.js';
import type { MemberState } from '../../server/state.js';
import { runBcryptNow } from '../../storage/auth/bcrypt-job.js';
import { saltBytes } from '../../storage/auth/password-hash.js';
import type { Cluster } from '../../storage/membership/cluster.js';
import { decodeLoggedRequest } from './logged-request.js';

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
   * Applies all that an entry changes: keys, leases, alarms, users, members and versions. Hashing a password
   * from etcd 3.4 takes a tenth of a second.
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

/**
 * etcd 3.4 writes passwords to its WAL in plain text, and each member hashes them. Later versions write hashes.
 * As in etcd 3.4.23, only the first 72 bytes of a password count.
 */
function hashLoggedPassword(request: LoggedRequest, cost: number): LoggedRequest {
  if (request.kind !== 'authUserAdd' && request.kind !== 'authUserChangePassword') {
    return request;
  }
  const codec = request.kind === 'authUserAdd' ? AuthUserAddRequest : AuthUserChangePasswordRequest;
  const fields = codec.decode(request.body);
  if (fields.password === '' || fields.hashedPassword !== '') {
    return request;
  }
  const salt = realEntropy.drawBytes(saltBytes);
  const { hash = '' } = runBcryptNow({ kind: 'hash', password: fields.password, cost, salt });
  const hashedPassword = Buffer.from(hash).toString('base64');
  return { ...request, body: codec.encode({ ...fields, password: '', hashedPassword }) };
}

/**
 * Applies logged changes of the members. The WAL also has the changes that etcd refused, but not its `--max-learners`.
 * So a learner beyond the default limit counts only once a later entry names it, for example when it starts.
 */
class MemberChanges {
  readonly #cluster: Cluster;
  readonly #extraLearners = new Map<bigint, ConfChange>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  apply(change: ConfChange): void {
    this.confirm(change.nodeId);
    this.#change(change, usualMaxLearners);
  }

  /** Notes that an entry names this member. */
  confirm(id: bigint): void {
    const addition = this.#extraLearners.get(id);
    if (addition !== undefined) {
      this.#extraLearners.delete(id);
      this.#change(addition, Number.POSITIVE_INFINITY);
    }
  }

  #change(change: ConfChange, maxLearners: number): void {
    const failure = this.#cluster.change(change, maxLearners);
    if (failure === 'too-many-learners') {
      this.#extraLearners.set(change.nodeId, change);
    }
  }
}
