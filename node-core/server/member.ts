import type {
  AlarmMember,
  AlarmRequest,
  CompactionRequest,
  LeaseGrantRequest,
  RangeRequest,
  TxnRequest,
} from '../../proto/generated/etcdserverpb.js';
import type { ClusterMember } from '../formats/membership/member-json.js';
import type { Steps } from '../ports/turns.js';
import type { RaftStatus } from '../raft/types.js';
import type { Credentials } from '../storage/auth/types.js';
import type { Backend } from '../storage/backend/types.js';
import type { LeaseView } from '../storage/lease/types.js';
import type { MvccStore } from '../storage/mvcc/types.js';
import type { DatabaseFile } from '../storage/snapshot/database-file.js';
import type { WatchHub } from '../storage/watch/types.js';
import type { Quota } from './apply/quota.js';
import type {
  Acknowledgement,
  AlarmResult,
  DeleteRangeResult,
  LeaseGrantResult,
  PutResult,
  RangeResult,
  TxnResult,
} from './apply/results.js';
import type { MemberChanges } from './cluster/member-changes.js';
import type { MemberAuth } from './member-auth.js';
import type { Activity } from './metrics/activity.js';
import type { Histogram } from './metrics/histogram.js';
import type { PeerActivity } from './metrics/peer-activity.js';

/** The ids in the header of every response. */
export interface MemberIdentity {
  readonly clusterId: bigint;
  readonly memberId: bigint;
}

/** A lease with a copy of its keys. */
export interface LeaseDetails extends LeaseView {
  /** The store's revision when the lease was read. */
  readonly revision: number;
  readonly keys: readonly Uint8Array[];
}

/**
 * A running member, as the RPC services use it. It takes etcd's requests and returns results with the stored
 * bytes. It knows nothing of gRPC.
 * Methods throw RequestError, AuthError and the errors of mvcc and lease; rpc/errors.ts converts them to gRPC
 * statuses. Methods that need a permission take the credentials of their call. Without credentials the caller
 * is anonymous.
 */
export interface Member {
  readonly identity: MemberIdentity;
  /** Identifies callers. The services use it to check requests that need root but name no keys. */
  readonly auth: MemberAuth;
  readonly store: Pick<MvccStore, 'revision' | 'compactRevision'>;
  readonly backend: Pick<Backend, 'sizeBytes' | 'sizeInUseBytes'>;
  readonly watches: WatchHub;
  readonly quota: Quota;
  /**
   * Refuses a request that does not fit into the quota, after the NOSPACE alarm is raised. Rejects with a
   * RequestError `no-space`.
   */
  requireSpace(costBytes: number): Promise<void>;
  /** The version of etcd that this member is compatible with, such as `3.6.0`. */
  readonly version: string;

  /**
   * Set while a snapshot from the leader replaces the data. New requests must wait for it. It rejects if the member
   * stops instead.
   */
  readonly suspension: Promise<void> | undefined;

  /** Raft's term, for the header of every response. */
  readonly term: number;
  raftStatus(): RaftStatus;
  hasLeader(): boolean;
  /** Returns the index of the last entry that reads can see. */
  appliedIndex(): number;
  members(): readonly ClusterMember[];
  /**
   * Changes the peer URLs that a member advertises.
   * @throws RequestError for an unknown member
   */
  updateMember(id: bigint, peerUrls: readonly string[]): Promise<void>;
  /** True while this member has no vote. */
  readonly isLearner: boolean;
  /** Adds and removes members. Undefined for a member that runs alone. */
  readonly changes: Pick<MemberChanges, 'add' | 'remove'> | undefined;
  /** Makes a learner a voter. */
  promoteMember(id: bigint): Promise<void>;
  clusterVersion(): string | undefined;
  storageVersion(): string | undefined;
  /** The version to which the cluster is being downgraded, such as `3.5.0`. Undefined when it is not. */
  downgradeTarget(): string | undefined;
  /** Begins to downgrade the cluster, or with undefined ends that. */
  setDowngrade(target: string | undefined): Promise<void>;
  alarms(): readonly AlarmMember[];
  counters(): MemberCounters;
  /** Undefined for a member that runs alone. */
  readonly peerActivity: Pick<PeerActivity, 'list' | 'lateHeartbeats' | 'promotions'> | undefined;
  readonly diskDurations: DiskDurations;
  readonly activity: Activity;
  /** Counts the current keys. */
  keyCount(): number;

  /** Runs long work in steps, between the member's other work. */
  runInTurns<T>(steps: Steps<T>): T | Promise<T>;

  /** Resolves when this member's state includes every write acknowledged before the call. */
  linearizableRead(): Promise<void>;

  range(request: RangeRequest, credentials?: Credentials): Promise<RangeResult> | RangeResult;
  /**
   * Applies a put through the log. Requests that always go through the log are passed encoded and checked,
   * and enter it unchanged.
   */
  put(encoded: Uint8Array, credentials?: Credentials): Promise<PutResult>;
  deleteRange(encoded: Uint8Array, credentials?: Credentials): Promise<DeleteRangeResult>;
  txn(request: TxnRequest, encoded: Uint8Array, credentials?: Credentials): Promise<TxnResult>;
  /**
   * Compacts the history. With `physical` it resolves when the old revisions are removed from disk.
   * @returns the store's revision when the compaction was applied
   */
  compact(request: CompactionRequest): Promise<number>;
  alarm(request: AlarmRequest): Promise<AlarmResult>;

  /** @throws AuthError unless the caller may watch these keys */
  checkWatch(key: Uint8Array, rangeEnd: Uint8Array, credentials?: Credentials): void;

  grantLease(request: LeaseGrantRequest, credentials?: Credentials): Promise<LeaseGrantResult>;
  revokeLease(id: bigint, credentials?: Credentials): Promise<Acknowledgement>;
  /** @returns the lease's whole TTL in seconds; 0 when the lease does not exist */
  renewLease(id: bigint, credentials?: Credentials): Promise<number>;
  /** Returns undefined for an unknown lease. Without `withKeys`, `keys` is empty and needs no permission. */
  findLease(id: bigint, credentials?: Credentials, withKeys?: boolean): Promise<LeaseDetails | undefined>;
  leases(credentials?: Credentials): readonly bigint[];

  /** Returns unused space of the database to the disk. */
  defragment(): Promise<void>;
  /** Writes the current state to a database file. The caller removes the file. */
  makeSnapshot(): Promise<DatabaseFile>;
  /** Computes etcd's Hash of the whole backend, and returns it with the store's revision. */
  hash(): Promise<{ readonly hash: number; readonly revision: number }>;
  /**
   * Computes etcd's HashKV.
   * @throws CompactedError, FutureRevisionError
   */
  hashKv(revision: number): ReturnType<MvccStore['hashKv']>;
  /** Hands leadership to another voter. @throws RequestError unless this member leads */
  moveLeader(target: bigint): Promise<void>;
}

export interface DiskDurations {
  readonly walFsync: Histogram;
  readonly backendCommit: Histogram;
  readonly snapshot: Histogram;
  readonly defragmentation: Histogram;
  readonly hash: Histogram;
  /** Durations of HashKV. */
  readonly hashAtRevision: Histogram;
}

/** Counters for `/metrics`, since the start of this process. */
export interface MemberCounters {
  readonly leaderChanges: number;
  readonly proposalsCommitted: number;
  readonly proposalsApplied: number;
  readonly proposalsPending: number;
  readonly proposalsFailed: number;
  /** Rounds of linearizable reads that timed out. */
  readonly readsTimedOut: number;
  readonly readsFailed: number;
}
