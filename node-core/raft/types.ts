import type * as raftpb from '../../proto/generated/raftpb.js';

/** 0n means that there is no such member. */
export type NodeId = bigint;

export const noNode: NodeId = 0n;

export type RaftRole = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

/** The durable part of the log. The driver appends to it after the WAL has synced. */
export interface RaftStorage {
  /** `confState` is the configuration after `RaftConfig.appliedIndex`. */
  initialState(): { hardState: raftpb.HardState; confState: raftpb.ConfState };
  /**
   * Returns the entries in `[low, high)`, up to `maxBytes` but at least one.
   * @throws CompactedError, UnavailableError
   */
  entries(low: number, high: number, maxBytes: number): raftpb.Entry[];
  /**
   * Returns the term of an entry in `[firstIndex - 1, lastIndex]`. Storage keeps the term of the entry before
   * the first entry.
   * @throws CompactedError below that range
   * @throws UnavailableError above it
   */
  term(index: number): number;
  firstIndex(): number;
  lastIndex(): number;
  /**
   * Returns the newest snapshot.
   * @throws UnavailableError while there is none; the caller retries later
   */
  snapshot(): raftpb.Snapshot;
}

export interface RaftConfig {
  readonly id: NodeId;
  readonly storage: RaftStorage;
  /** Ticks without a message from a leader before a campaign. The real timeout is random in [n, 2n). */
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  /** Returns a whole number in [0, limit). */
  readonly random: (limit: number) => number;
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  /** Largest payload of one append message, and of one batch of committed entries, in bytes. */
  readonly maxMessageBytes: number;
  /** Append messages on the way to one peer. */
  readonly maxInflightMessages: number;
  /** Payload bytes on the way to one peer. The last message may exceed it. The default is no limit. */
  readonly maxInflightBytes?: number;
  /** Limit for uncommitted proposals, in bytes. Further proposals are refused. */
  readonly maxUncommittedBytes: number;
  /**
   * Last entry in the state machine, snapshot included. Entries up to it are not returned for applying again.
   */
  readonly appliedIndex: number;
}

export interface SoftState {
  readonly leader: NodeId;
  readonly role: RaftRole;
}

/** Confirms a read. State that is applied up to `index` or later may serve it (Raft thesis §6.4). */
export interface ReadState {
  readonly index: number;
  readonly context: Uint8Array;
}

/**
 * Work for the disk and the network. The header of `node.ts` has the order in which the driver does it.
 * `entries` replace all stored entries from their first index on. In a `MsgSnap` the driver replaces the
 * snapshot with a current snapshot, because the stored snapshot may be older than the receiver's membership.
 */
export interface Ready {
  readonly softState: SoftState | undefined;
  readonly hardState: raftpb.HardState | undefined;
  readonly entries: readonly raftpb.Entry[];
  readonly snapshot: raftpb.Snapshot | undefined;
  /** Messages that promise nothing about this member's disk. They leave while it writes. */
  readonly earlyMessages: readonly raftpb.Message[];
  /** Messages that leave only after `snapshot`, `entries` and `hardState` are durable. */
  readonly messages: readonly raftpb.Message[];
  readonly readStates: readonly ReadState[];
  readonly mustSync: boolean;
}

/**
 * 'accepted' does not guarantee a commit. A change of leader can still lose the proposal, and a leader that
 * refuses a forwarded configuration change commits an empty entry in its place.
 * 'conf-change-refused' means that another change is not applied yet, or that this change does not fit the
 * configuration.
 */
export type ProposalOutcome =
  'accepted' | 'no-leader' | 'too-much-uncommitted' | 'transferring' | 'conf-change-refused';

export interface PeerProgress {
  readonly match: number;
  readonly next: number;
  readonly state: 'probe' | 'replicate' | 'snapshot';
  readonly recentlyActive: boolean;
  readonly learner: boolean;
}

export interface RaftStatus {
  readonly id: NodeId;
  readonly term: number;
  readonly vote: NodeId;
  readonly commit: number;
  readonly applied: number;
  readonly lastIndex: number;
  readonly leader: NodeId;
  readonly role: RaftRole;
  /** Empty on members that do not lead. */
  readonly progress: ReadonlyMap<NodeId, PeerProgress>;
}

/** The Raft protocol as a pure state machine: it does no I/O and reads no clock. */
export interface RaftNode {
  tick(): void;
  /** Handles a message from a peer. Stale and impossible messages are dropped. */
  step(message: raftpb.Message): void;
  propose(data: Uint8Array): ProposalOutcome;
  proposeConfChange(change: raftpb.ConfChange | raftpb.ConfChangeV2): ProposalOutcome;
  /**
   * Applies a committed configuration entry. The driver calls it for each one, with `undefined` when the
   * state machine has refused the change. When the change removes this member, the driver stops it only some
   * election timeouts later, because a leader must still inform the others.
   * @throws ConfChangeError for a change that the current configuration does not allow
   */
  applyConfChange(change: raftpb.ConfChange | raftpb.ConfChangeV2 | undefined): raftpb.ConfState;
  campaign(): void;
  /**
   * Asks for a ReadState with this context. The context must not be empty, and must be unique among all
   * members. Returns 'no-leader' when there is no leader to confirm the read. If the leader is lost
   * meanwhile, no ReadState comes: ask again later.
   */
  readIndex(context: Uint8Array): 'accepted' | 'no-leader';
  transferLeadership(to: NodeId): void;
  reportUnreachable(id: NodeId): void;
  /** Reports that the process of a member has ended. If it led, this member campaigns soon. */
  reportStopped(id: NodeId): void;
  /**
   * Reports the end of a MsgSnap.
   * @param receivedIndex last entry of the snapshot that the member has taken; undefined if it has taken none
   */
  reportSnapshot(id: NodeId, receivedIndex: number | undefined): void;
  /** Returns whether `ready` has work, and the last Ready is finished. */
  hasReady(): boolean;
  /**
   * Returns whether the next Ready only tells the peers a new commit index. The driver may then wait a little for
   * entries to send along.
   */
  canWait(): boolean;
  ready(): Ready;
  /** Finishes the last Ready: its content is durable, and its messages are sent. */
  advance(ready: Ready): void;
  /**
   * Returns the next committed entries for the state machine. They are durable on this member. Returns none
   * until `markApplied` is called for the previous entries, and none while a snapshot waits in a Ready.
   */
  takeCommitted(): readonly raftpb.Entry[];
  /** Records that the state machine holds the entries that `takeCommitted` returned last. */
  markApplied(): void;
  status(): RaftStatus;
}
