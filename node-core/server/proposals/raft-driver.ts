/** The loop that connects the pure Raft protocol with disk, clock, peers and state machine. */

import type { ConfChange, Entry, HardState, Message, Snapshot } from '../../../proto/generated/raftpb.js';
import type { Wal } from '../../formats/wal/types.js';
import type { Clock, Timer } from '../../ports/clock.js';
import type { MemoryStorage } from '../../raft/memory-storage.js';
import {
  type NodeId,
  noNode,
  type ProposalOutcome,
  type RaftNode,
  type Ready,
  type SoftState,
} from '../../raft/types.js';
import { type MemberFailedError, toMemberFailedError } from '../errors.js';
import { ReadRequests } from './read-requests.js';
import type { RequestIds } from './request-ids.js';

/** Other members learn of a commit at most this much later than the client. */
const commitDelayMs = 1;

export interface RaftDriverOptions {
  readonly node: RaftNode;
  readonly storage: MemoryStorage;
  readonly wal: Wal;
  /** Generates an id for each read, so that its response can be recognized among the responses for all members. */
  readonly ids: RequestIds;
  readonly clock: Clock;
  /**
   * Runs an action after the events of this turn of the event loop, so that their requests are handled
   * together.
   */
  readonly nextTurn: (action: () => void) => void;
  readonly tickMs: number;
  readonly readTimeoutMs: number;
  /**
   * Applies committed entries in order. All of them are durable on this member. If it returns a promise, the
   * driver waits for it.
   */
  readonly apply: (entries: readonly Entry[]) => void | Promise<void>;
  readonly onLeadership: (state: SoftState) => void;
  /** Sends messages to the other members, without waiting. A cluster of one has none. */
  readonly send?: (messages: readonly Message[]) => void;
  /**
   * Replaces the state of this member by a snapshot from the leader. The driver stops after that, because the
   * member has to open its new data.
   */
  readonly replaceState?: (snapshot: Snapshot, hardState: HardState | undefined) => Promise<void>;
  readonly onTick: () => void;
  /** Called when the disk refuses to make data durable. Nothing more is written, applied or acknowledged. */
  readonly onFailure: (error: MemberFailedError) => void;
}

/**
 * Runs a Raft node on its disk. Messages leave and entries are applied only after the state that they depend
 * on is durable.
 * While one batch of entries is synced, new proposals wait in Raft and form the next batch. The disk sets the
 * pace that way, and one sync serves all waiting requests (group commit).
 */
export class RaftDriver {
  readonly #options: RaftDriverOptions;
  readonly #reads: ReadRequests;
  #state: 'idle' | 'scheduled' | 'running' | 'stopped' = 'idle';
  #running: Promise<void> = Promise.resolve();
  /** Set while entries are applied over several turns of the event loop. */
  #applying: Promise<void> | undefined;
  #isApplyDue = false;
  #ticker: Timer | undefined;
  #nextTickMs: number;
  /** Set while the peers wait for a commit index that may travel with the next entries. */
  #commitTimer: Timer | undefined;
  #isCommitOverdue = false;
  #appliedIndex: number;
  #term: number;
  #leader = noNode;
  #hardState: HardState;
  /**
   * The hard state in the WAL. A commit index alone is not written at once, because a new leader finds it
   * again: it is written with the next entries, or at the next tick. Undefined after a start, because the WAL
   * may then lack the commit index of entries that the backend has.
   */
  #writtenHardState: HardState | undefined;

  constructor(options: RaftDriverOptions) {
    this.#options = options;
    this.#reads = new ReadRequests(options.ids, options.clock, options.readTimeoutMs);
    const { applied, term } = options.node.status();
    this.#appliedIndex = applied;
    this.#nextTickMs = options.clock.monotonicMs();
    this.#term = term;
    this.#hardState = options.storage.initialState().hardState;
  }

  get term(): number {
    return this.#term;
  }

  get leader(): NodeId {
    return this.#leader;
  }

  get isStopped(): boolean {
    return this.#state === 'stopped';
  }

  get reads(): Pick<ReadRequests, 'timedOutCount' | 'failedCount'> {
    return this.#reads;
  }

  /** Resolves when all entries that the log marks as committed are applied. */
  async start(): Promise<void> {
    this.#state = 'running';
    this.#running = this.#run();
    this.#scheduleTick();
    await this.#running;
    while (this.#applying !== undefined) {
      await this.#applying;
    }
  }

  propose(data: Uint8Array): ProposalOutcome {
    return this.#propose((node) => node.propose(data));
  }

  /** Proposes only while this member leads, and never forwards. */
  proposeAsLeader(data: Uint8Array): ProposalOutcome {
    return this.#propose((node) => (node.status().role === 'leader' ? node.propose(data) : 'no-leader'));
  }

  /** Proposes a change of the members. */
  proposeChange(change: ConfChange): ProposalOutcome {
    return this.#propose((node) => node.proposeConfChange(change));
  }

  #propose(act: (node: RaftNode) => ProposalOutcome): ProposalOutcome {
    if (this.#state === 'stopped') {
      return 'no-leader';
    }
    const outcome = act(this.#options.node);
    this.#schedule();
    return outcome;
  }

  /** @throws RequestError when no leader confirms the read in time */
  linearizableRead(): Promise<void> {
    const read = this.#reads.request();
    if (this.#state === 'stopped') {
      this.failReads();
    }
    this.#schedule();
    return read;
  }

  /** Fails the reads that wait for a leader's confirmation. */
  failReads(): void {
    this.#reads.failAll('stopped');
  }

  /**
   * Runs an action on the Raft node, such as a campaign or a message from a peer. Entries that it commits are
   * applied soon, even while the disk writes others. The member stops if the action breaks a rule of Raft.
   */
  runOnNode(action: (node: RaftNode) => void): void {
    if (this.#state === 'stopped') {
      return;
    }
    try {
      action(this.#options.node);
    } catch (error) {
      this.#fail(error);
      return;
    }
    this.#schedule();
    this.#applySoon();
  }

  /**
   * Writes the latest commit index, which includes all applied entries. A snapshot record counts only if the
   * WAL shows that its index was committed.
   */
  async flushHardState(): Promise<void> {
    await this.#options.wal.save(this.#takeUnwrittenHardState(), [], false);
  }

  get #hasUnwrittenHardState(): boolean {
    return this.#hardState !== this.#writtenHardState || this.#hardState.commit < this.#appliedIndex;
  }

  #takeUnwrittenHardState(): HardState | undefined {
    if (!this.#hasUnwrittenHardState) {
      return undefined;
    }
    const commit = Math.max(this.#hardState.commit, this.#appliedIndex);
    this.#hardState = { ...this.#hardState, commit };
    this.#writtenHardState = this.#hardState;
    return this.#hardState;
  }

  /** Finishes the current batch and stops. The WAL stays open. */
  async stop(): Promise<void> {
    const wasStopped = this.#state === 'stopped';
    this.#halt();
    await this.#running;
    await this.#applying;
    if (!wasStopped) {
      await this.flushHardState();
    }
  }

  #schedule(): void {
    if (this.#state === 'idle') {
      this.#state = 'scheduled';
      this.#options.nextTurn(() => {
        if (this.#state === 'scheduled') {
          this.#state = 'running';
          this.#running = this.#run();
        }
      });
    }
  }

  #applySoon(): void {
    if (this.#state === 'running' && !this.#isApplyDue) {
      this.#isApplyDue = true;
      this.#options.nextTurn(() => {
        this.#isApplyDue = false;
        try {
          this.#applyCommitted();
        } catch (error) {
          this.#fail(error);
        }
      });
    }
  }

  async #run(): Promise<void> {
    try {
      this.#reads.submit(this.#options.node);
      while (this.#state === 'running' && this.#options.node.hasReady() && !this.#postpone()) {
        await this.#handle(this.#options.node.ready());
        this.#reads.submit(this.#options.node);
      }
      this.#applyCommitted();
      if (this.#state === 'running') {
        this.#state = 'idle';
      }
    } catch (error) {
      this.#fail(error);
    }
  }

  /**
   * Returns true if the next Ready should wait, because it only tells the peers a new commit index. Clients often
   * write again at once, and then it needs no messages of its own.
   */
  #postpone(): boolean {
    if (this.#isCommitOverdue || !this.#options.node.canWait()) {
      return false;
    }
    this.#commitTimer ??= this.#options.clock.startTimer(commitDelayMs, () => {
      this.#isCommitOverdue = true;
      this.#schedule();
    });
    return true;
  }

  /** Handles a Ready. Committed entries are applied and acknowledged while the disk writes the new entries. */
  async #handle(ready: Ready): Promise<void> {
    this.#commitTimer?.cancel();
    this.#commitTimer = undefined;
    this.#isCommitOverdue = false;
    this.#term = ready.hardState?.term ?? this.#term;
    if (ready.softState !== undefined) {
      this.#updateLeadership(ready.softState);
    }
    this.#reads.confirm(ready.readStates);
    const { send, replaceState } = this.#options;
    if (ready.snapshot !== undefined && replaceState !== undefined) {
      while (this.#applying !== undefined) {
        await this.#applying;
      }
      await replaceState(ready.snapshot, ready.hardState);
      // An older commit index must not follow the snapshot's into the WAL.
      this.#hardState = ready.hardState ?? this.#hardState;
      this.#writtenHardState = this.#hardState;
      this.#halt();
      return;
    }
    if (ready.earlyMessages.length > 0) {
      send?.(ready.earlyMessages);
    }
    const persisted = this.#persist(ready);
    try {
      this.#applyCommitted();
    } finally {
      await persisted;
    }
    if (ready.messages.length > 0) {
      send?.(ready.messages);
    }
    this.#options.node.advance(ready);
  }

  async #persist({ hardState, entries, mustSync }: Ready): Promise<void> {
    const { storage, wal } = this.#options;
    this.#hardState = hardState ?? this.#hardState;
    if (entries.length > 0 || mustSync) {
      await wal.save(this.#takeUnwrittenHardState(), entries, mustSync);
    }
    if (hardState !== undefined) {
      storage.setHardState(hardState);
    }
    storage.append(entries);
  }

  /**
   * Applies all committed entries, unless an earlier call still does. Entries that take several turns of the
   * event loop do not hold up the disk.
   */
  #applyCommitted(): void {
    const { node, apply } = this.#options;
    while (this.#applying === undefined && this.#state !== 'stopped') {
      const entries = node.takeCommitted();
      if (entries.length === 0) {
        break;
      }
      const applied = apply(entries);
      if (applied instanceof Promise) {
        this.#applying = this.#finishLater(applied, entries);
      } else {
        this.#markApplied(entries);
      }
    }
    this.#reads.releaseReads(this.#appliedIndex);
  }

  async #finishLater(applied: Promise<void>, entries: readonly Entry[]): Promise<void> {
    try {
      await applied;
      this.#markApplied(entries);
      this.#applying = undefined;
      this.#applyCommitted();
      this.#schedule();
    } catch (error) {
      this.#applying = undefined;
      this.#fail(error);
    }
  }

  #markApplied(entries: readonly Entry[]): void {
    this.#options.node.markApplied();
    this.#appliedIndex = entries.at(-1)?.index ?? this.#appliedIndex;
  }

  #updateLeadership(state: SoftState): void {
    this.#leader = state.leader;
    this.#reads.resend(this.#options.node);
    this.#options.onLeadership(state);
  }

  /**
   * Keeps the pace of the clock: a timer that fires late on a busy machine does not put off the next ticks, and
   * with them an election.
   */
  #scheduleTick(): void {
    const { clock, tickMs } = this.#options;
    const nowMs = clock.monotonicMs();
    this.#nextTickMs = Math.max(this.#nextTickMs + tickMs, nowMs);
    this.#ticker = clock.startTimer(this.#nextTickMs - nowMs, () => {
      if (this.#state === 'stopped') {
        return;
      }
      this.#scheduleTick();
      this.#options.node.tick();
      this.#reads.tick(this.#options.node);
      this.#options.onTick();
      this.#flushWhenIdle();
      this.#schedule();
    });
  }

  #flushWhenIdle(): void {
    const isIdle = this.#state === 'idle' || this.#state === 'scheduled';
    if (isIdle && this.#hasUnwrittenHardState) {
      this.#state = 'running';
      this.#running = this.flushHardState().then(
        () => this.#run(),
        (error: unknown) => this.#fail(error),
      );
    }
  }

  #halt(): void {
    this.#state = 'stopped';
    this.#ticker?.cancel();
    this.#commitTimer?.cancel();
    this.failReads();
  }

  #fail(error: unknown): void {
    this.#halt();
    this.#options.onFailure(toMemberFailedError(error));
  }
}
