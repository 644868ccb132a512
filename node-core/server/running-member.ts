/** Serves the requests of clients: reads from the state, and writes through the log. */

import {
  type AlarmMember,
  AlarmRequest,
  AlarmType,
  CompactionRequest,
  LeaseCheckpointRequest,
  LeaseGrantRequest,
  LeaseRevokeRequest,
  type RangeRequest,
  type TxnRequest,
} from '../../proto/generated/etcdserverpb.js';
import { ConfChangeType } from '../../proto/generated/raftpb.js';
import { type ClusterMember, encodeMemberJson } from '../formats/membership/member-json.js';
import { unstatedStorageVersion } from '../formats/schema/storage-version.js';
import type { Clock } from '../ports/clock.js';
import type { Steps, Turns } from '../ports/turns.js';
import { noNode, type RaftNode, type RaftStatus } from '../raft/types.js';
import { errorMessage } from '../shared/error-message.js';
import { type Credentials, noCredentials } from '../storage/auth/types.js';
import type { Access } from '../storage/auth/user-permissions.js';
import { LeaseNotFoundError } from '../storage/lease/errors.js';
import type { MvccStore, StoreView } from '../storage/mvcc/types.js';
import type { DatabaseFile } from '../storage/snapshot/database-file.js';
import type { SnapshotMaker } from '../storage/snapshot/snapshot-maker.js';
import { Permissions } from './apply/permissions.js';
import type { Quota } from './apply/quota.js';
import { executeRange } from './apply/range.js';
import type {
  Acknowledgement,
  AlarmResult,
  DeleteRangeResult,
  LeaseGrantResult,
  PutResult,
  RangeResult,
  TxnResult,
} from './apply/results.js';
import type { SpaceGuard } from './apply/space-guard.js';
import { checkTxn, isReadOnly, isSerializable, planTxn, readTxn } from './apply/txn.js';
import type { MemberChanges } from './cluster/member-changes.js';
import type { PeerCoordinator } from './cluster/peer-coordinator.js';
import { RequestError } from './errors.js';
import type { Logger } from './logger.js';
import type { DiskDurations, LeaseDetails, Member, MemberCounters, MemberIdentity } from './member.js';
import type { MemberAuth } from './member-auth.js';
import type { Activity } from './metrics/activity.js';
import type { Histogram } from './metrics/histogram.js';
import type { PeerActivity } from './metrics/peer-activity.js';
import type { Proposals } from './proposals/proposals.js';
import type { RaftDriver } from './proposals/raft-driver.js';
import type { RequestIds } from './proposals/request-ids.js';
import type { MemberState } from './state.js';
import { hashBackend } from './upkeep/backend-hash.js';
import type { LeaseExpiry } from './upkeep/lease-expiry.js';
import type { OwnProposals } from './upkeep/own-proposals.js';

export interface RunningMemberParts {
  readonly identity: MemberIdentity;
  readonly version: string;
  readonly state: MemberState;
  readonly auth: MemberAuth;
  readonly node: Pick<RaftNode, 'status'>;
  readonly driver: Pick<RaftDriver, 'term' | 'leader' | 'linearizableRead'> & {
    readonly reads: Pick<RaftDriver['reads'], 'timedOutCount' | 'failedCount'>;
  };
  /** Undefined for a member that runs alone. */
  readonly others?: Pick<PeerCoordinator, 'atLeader' | 'changes' | 'moveLeader' | 'activity'> | undefined;
  readonly own: Pick<OwnProposals, 'setDowngrade'>;
  readonly proposals: Pick<Proposals, 'propose' | 'proposeChange' | 'pendingCount' | 'failedCount'>;
  readonly expiry: Pick<LeaseExpiry, 'revokeExpired'>;
  readonly quota: Quota;
  readonly space: Pick<SpaceGuard, 'requireSpace'>;
  readonly snapshots: Pick<SnapshotMaker, 'make'>;
  readonly ids: Pick<RequestIds, 'next'>;
  readonly clock: Clock;
  readonly turns: Turns;
  readonly leaderChanges: () => number;
  readonly diskDurations: DiskDurations;
  readonly activity: Activity;
  readonly logger: Logger;
}

const smallestKey = Uint8Array.of(0);
/** Range end of one zero byte, which means all keys from the start on. */
const toTheEnd = Uint8Array.of(0);
const largestLeaseId = 2n ** 63n - 1n;

/** Connects the parts of a member to the interface that the services use. */
export class RunningMember implements Member {
  #parts: RunningMemberParts;
  #permissions: Permissions;
  #suspension: PromiseWithResolvers<void> | undefined;

  constructor(parts: RunningMemberParts) {
    this.#parts = parts;
    this.#permissions = new Permissions(parts.state.auth, parts.state.lessor);
  }

  /** Makes requests wait, because the files are about to be closed. */
  suspend(): void {
    this.#suspension ??= Promise.withResolvers();
    this.#suspension.promise.catch(() => undefined);
  }

  /** Continues on other data. The member must be suspended. */
  replaceParts(parts: RunningMemberParts): void {
    this.#parts = parts;
    this.#permissions = new Permissions(parts.state.auth, parts.state.lessor);
  }

  resume(): void {
    this.#suspension?.resolve();
    this.#suspension = undefined;
  }

  /** Fails all requests of a suspended member, which will not resume. */
  abandon(): void {
    this.#suspension?.reject(new RequestError('stopped'));
  }

  get suspension(): Promise<void> | undefined {
    return this.#suspension?.promise;
  }

  get identity(): MemberIdentity {
    return this.#parts.identity;
  }

  get version(): string {
    return this.#parts.version;
  }

  get auth(): MemberAuth {
    return this.#parts.auth;
  }

  get store() {
    return this.#parts.state.store;
  }

  get backend() {
    return this.#parts.state.backend;
  }

  get watches() {
    return this.#parts.state.watches;
  }

  get quota(): Quota {
    return this.#parts.quota;
  }

  requireSpace(costBytes: number): Promise<void> {
    return this.#parts.space.requireSpace(costBytes);
  }

  get term(): number {
    return this.#parts.driver.term;
  }

  raftStatus(): RaftStatus {
    return this.#parts.node.status();
  }

  hasLeader(): boolean {
    return this.#parts.driver.leader !== noNode;
  }

  appliedIndex(): number {
    return this.store.applied.index;
  }

  members(): readonly ClusterMember[] {
    return this.#parts.state.cluster.members();
  }

  updateMember(id: bigint, peerUrls: readonly string[]): Promise<void> {
    const member = { id, name: '', peerUrls, clientUrls: [], isLearner: false };
    return this.#parts.proposals.proposeChange({
      type: ConfChangeType.ConfChangeUpdateNode,
      nodeId: id,
      context: Buffer.from(encodeMemberJson(member)),
    });
  }

  clusterVersion(): string | undefined {
    return this.#parts.state.cluster.version;
  }

  storageVersion(): string | undefined {
    const { cluster } = this.#parts.state;
    return cluster.storageVersion ?? (cluster.version === undefined ? undefined : unstatedStorageVersion);
  }

  downgradeTarget(): string | undefined {
    return this.#parts.state.cluster.downgradeTarget;
  }

  setDowngrade(target: string | undefined): Promise<void> {
    return this.#parts.own.setDowngrade(target);
  }

  alarms(): readonly AlarmMember[] {
    return this.#parts.state.alarms.list(AlarmType.NONE);
  }

  counters(): MemberCounters {
    const { proposals, leaderChanges, driver } = this.#parts;
    return {
      leaderChanges: leaderChanges(),
      proposalsCommitted: this.raftStatus().commit,
      proposalsApplied: this.appliedIndex(),
      proposalsPending: proposals.pendingCount,
      proposalsFailed: proposals.failedCount,
      readsTimedOut: driver.reads.timedOutCount,
      readsFailed: driver.reads.failedCount,
    };
  }

  get peerActivity(): Pick<PeerActivity, 'list' | 'lateHeartbeats' | 'promotions'> | undefined {
    return this.#parts.others?.activity;
  }

  get diskDurations(): DiskDurations {
    return this.#parts.diskDurations;
  }

  get activity(): Activity {
    return this.#parts.activity;
  }

  keyCount(): number {
    return this.store.range(smallestKey, toTheEnd, { revision: 0, limit: 0, countOnly: true }).count;
  }

  linearizableRead(): Promise<void> {
    return this.#parts.driver.linearizableRead().catch(async (error: unknown) => {
      if (this.suspension === undefined) {
        throw error;
      }
      await this.suspension;
      return this.linearizableRead();
    });
  }

  range(request: RangeRequest, credentials = noCredentials): Promise<RangeResult> | RangeResult {
    const read = () => {
      this.auth.checkRead(credentials, (caller) => this.#permissions.checkRange(caller, request));
      this.activity.ranges += 1;
      return this.#read((view) => this.#measureRange(executeRange(view, request, view.revision)));
    };
    const ready = request.serializable ? this.suspension : this.linearizableRead();
    return ready === undefined ? read() : ready.then(read);
  }

  *#measureRange(steps: Steps<RangeResult>): Steps<RangeResult> {
    const { clock } = this.#parts;
    const beganMs = clock.monotonicMs();
    let success = false;
    try {
      const result = yield* steps;
      success = true;
      return result;
    } finally {
      this.activity.rangeDurations.observeMs('range', success, clock.monotonicMs() - beganMs);
    }
  }

  runInTurns<T>(steps: Steps<T>): T | Promise<T> {
    return this.#parts.turns.run(steps);
  }

  async put(encoded: Uint8Array, credentials = noCredentials): Promise<PutResult> {
    return this.#parts.proposals.propose('put', encoded, this.auth.callerOf(credentials));
  }

  async deleteRange(encoded: Uint8Array, credentials = noCredentials): Promise<DeleteRangeResult> {
    return this.#parts.proposals.propose('deleteRange', encoded, this.auth.callerOf(credentials));
  }

  async txn(request: TxnRequest, encoded: Uint8Array, credentials = noCredentials): Promise<TxnResult> {
    if (!isReadOnly(request)) {
      return this.#parts.proposals.propose('txn', encoded, this.auth.callerOf(credentials));
    }
    if (!isSerializable(request)) {
      await this.linearizableRead();
    }
    this.auth.checkRead(credentials, (caller) => this.#permissions.checkTxn(caller, request));
    const { lessor } = this.#parts.state;
    const result = await this.#read(function* (view) {
      const plan = yield* planTxn(view, request);
      checkTxn(view, lessor, plan);
      return yield* readTxn(view, plan);
    });
    this.activity.countTxn(result);
    return result;
  }

  async compact(request: CompactionRequest): Promise<number> {
    const { revision, done } = await this.#parts.proposals.propose(
      'compaction',
      CompactionRequest.encode(request),
    );
    if (request.physical) {
      await done;
      await this.backend.commit();
    } else {
      done.catch((error: unknown) => this.#warn('compaction did not finish', error));
    }
    return revision;
  }

  alarm(request: AlarmRequest): Promise<AlarmResult> {
    return this.#parts.proposals.propose('alarm', AlarmRequest.encode(request));
  }

  checkWatch(key: Uint8Array, rangeEnd: Uint8Array, credentials = noCredentials): void {
    this.#permissions.checkRange(this.auth.callerOf(credentials), { key, rangeEnd });
  }

  async grantLease(request: LeaseGrantRequest, credentials = noCredentials): Promise<LeaseGrantResult> {
    const caller = this.auth.requireLogin(credentials);
    const id = request.id === 0n ? this.#createLeaseId() : request.id;
    return this.#parts.proposals.propose('leaseGrant', LeaseGrantRequest.encode({ ...request, id }), caller);
  }

  async revokeLease(id: bigint, credentials = noCredentials): Promise<Acknowledgement> {
    const caller = this.auth.requireLogin(credentials);
    return this.#parts.proposals.propose('leaseRevoke', LeaseRevokeRequest.encode({ id }), caller);
  }

  async renewLease(id: bigint, credentials = noCredentials): Promise<number> {
    await this.suspension;
    const { others } = this.#parts;
    if (others === undefined) {
      await this.linearizableRead();
    }
    this.#checkLease(id, 'write', credentials);
    return others === undefined ? this.#renew(id) : others.atLeader.renewLease(id, () => this.renewHere(id));
  }

  /** Renews a lease on the leader, whose clock alone counts. @returns 0 when the lease does not exist */
  async renewHere(id: bigint): Promise<number> {
    await this.linearizableRead();
    return this.#renew(id);
  }

  async #renew(id: bigint): Promise<number> {
    const { lessor } = this.#parts.state;
    if (lessor.isExpired(id, this.#parts.clock.monotonicMs())) {
      // The lease has expired and will be revoked. The client must learn that, but only after the revocation.
      await this.#parts.expiry.revokeExpired(id);
      return 0;
    }
    if (lessor.needsClearing(id)) {
      const cleared = { checkpoints: [{ id, remainingTTL: 0 }] };
      await this.#parts.proposals.propose('leaseCheckpoint', LeaseCheckpointRequest.encode(cleared));
    }
    if (!lessor.isLeading) {
      // Another leader has taken over meanwhile, and only its clock counts.
      throw new RequestError('not-leader');
    }
    try {
      const lease = lessor.renew(id, this.#parts.clock.monotonicMs());
      this.activity.leasesRenewed += 1;
      return lease.grantedTtlSeconds;
    } catch (error) {
      if (error instanceof LeaseNotFoundError) {
        return 0;
      }
      throw error;
    }
  }

  async findLease(
    id: bigint,
    credentials = noCredentials,
    withKeys = true,
  ): Promise<LeaseDetails | undefined> {
    this.auth.requireLogin(credentials);
    await this.linearizableRead();
    const { others } = this.#parts;
    if (withKeys) {
      this.#checkLease(id, 'read', credentials);
    }
    const findHere = () => this.#findLease(id, withKeys);
    return others === undefined
      ? findHere()
      : others.atLeader.findLease(
          { id, keys: withKeys },
          async () => findHere(),
          (found) => ({
            id,
            revision: this.store.revision,
            grantedTtlSeconds: found.grantedTTL,
            remainingTtlSeconds: found.ttl,
            keys: found.keys,
          }),
        );
  }

  /** Finds a lease on the leader, which alone knows its remaining time. */
  async findHere(id: bigint, withKeys: boolean): Promise<LeaseDetails | undefined> {
    await this.linearizableRead();
    return this.#findLease(id, withKeys);
  }

  #findLease(id: bigint, withKeys: boolean): LeaseDetails | undefined {
    const { lessor } = this.#parts.state;
    const lease = lessor.find(id, this.#parts.clock.monotonicMs());
    return lease === undefined
      ? undefined
      : { ...lease, revision: this.store.revision, keys: withKeys ? lessor.keysOf(id) : [] };
  }

  leases(credentials = noCredentials): readonly bigint[] {
    const leases = this.#parts.state.lessor.list();
    const caller = this.auth.requireLogin(credentials);
    for (const id of leases) {
      this.#permissions.checkLeaseKeys(caller, 'read', id);
    }
    return leases;
  }

  async defragment(): Promise<void> {
    this.activity.defragmenting += 1;
    try {
      await this.#measure(this.diskDurations.defragmentation, () => this.backend.defragment());
    } finally {
      this.activity.defragmenting -= 1;
    }
  }

  makeSnapshot(): Promise<DatabaseFile> {
    return this.#measure(this.diskDurations.snapshot, () => this.#parts.snapshots.make());
  }

  async #measure<T>(durations: Histogram, work: () => Promise<T>): Promise<T> {
    const { clock } = this.#parts;
    const beganMs = clock.monotonicMs();
    const result = await work();
    durations.observeMs(clock.monotonicMs() - beganMs);
    return result;
  }

  hash(): Promise<{ readonly hash: number; readonly revision: number }> {
    return this.#measure(this.diskDurations.hash, () => this.#hash());
  }

  hashKv(revision: number): ReturnType<MvccStore['hashKv']> {
    return this.#measure(this.diskDurations.hashAtRevision, () => this.store.hashKv(revision));
  }

  async #hash(): Promise<{ readonly hash: number; readonly revision: number }> {
    const revision = this.store.revision;
    const snapshot = await this.backend.snapshot();
    try {
      return { hash: await this.runInTurns(hashBackend(snapshot)), revision };
    } finally {
      snapshot.close();
    }
  }

  /** A member that runs alone can only hand leadership to itself. */
  async moveLeader(target: bigint): Promise<void> {
    const { others } = this.#parts;
    if (others !== undefined) {
      await others.moveLeader(target);
    } else if (target !== this.identity.memberId) {
      throw new RequestError('bad-leader-transferee');
    }
  }

  get isLearner(): boolean {
    return this.#parts.state.cluster.member(this.identity.memberId)?.isLearner === true;
  }

  get changes(): MemberChanges | undefined {
    return this.#parts.others?.changes;
  }

  /** Makes a learner a voter. */
  async promoteMember(id: bigint): Promise<void> {
    const { others } = this.#parts;
    await others?.atLeader.promoteMember(id, () => others.changes.promote(id));
  }

  /** Runs a read on one view of the store, so that it sees a single revision, however many turns it takes. */
  #read<T>(work: (view: StoreView) => Steps<T>): T | Promise<T> {
    const view = this.#parts.state.store.openView();
    return this.runInTurns(closeAfter(view, work(view)));
  }

  #checkLease(id: bigint, access: Access, credentials: Credentials): void {
    this.#permissions.checkLeaseKeys(this.auth.requireLogin(credentials), access, id);
  }

  #createLeaseId(): bigint {
    return this.#parts.ids.next() & largestLeaseId;
  }

  #warn(message: string, error: unknown): void {
    this.#parts.logger('warn', message, { error: errorMessage(error) });
  }
}

function* closeAfter<T>(view: StoreView, steps: Steps<T>): Steps<T> {
  try {
    return yield* steps;
  } finally {
    view.close();
  }
}
