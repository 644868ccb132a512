/** Hands out Raft's work: what to write to the disk, and what to send. */

import type { HardState, Message } from '../../proto/generated/raftpb.js';
import { invariant } from './invariant.js';
import { acknowledgeOwn } from './leader.js';
import type { Raft } from './raft.js';
import { sendDueReads } from './read-index.js';
import { areEntriesDue, sendDueAppends } from './replication.js';
import { snapshotPoint } from './snapshot-point.js';
import { step } from './step.js';
import type { Ready, SoftState } from './types.js';

/** A Ready that the driver has not finished. */
interface Outstanding {
  readonly ready: Ready;
  /** This member's own votes that the Ready makes durable. */
  readonly ownMessages: readonly Message[];
}

/** Collects work for the driver, and updates the state when the driver has done it. */
export class ReadyTracker {
  readonly #raft: Raft;
  #softState: SoftState;
  #hardState: HardState;
  #outstanding: Outstanding | undefined;

  constructor(raft: Raft) {
    this.#raft = raft;
    this.#softState = softStateOf(raft);
    this.#hardState = raft.hardState();
  }

  hasReady(): boolean {
    const raft = this.#raft;
    return (
      this.#outstanding === undefined &&
      (raft.earlyMessages.length > 0 ||
        raft.messages.length > 0 ||
        raft.ownMessages.length > 0 ||
        raft.readStates.length > 0 ||
        raft.leadership?.appendsDue === true ||
        raft.leadership?.readsDue === true ||
        raft.log.hasUnstableEntries ||
        raft.log.pendingSnapshot !== undefined ||
        !isSameHardState(raft.hardState(), this.#hardState) ||
        !isSameSoftState(softStateOf(raft), this.#softState))
    );
  }

  /**
   * Returns whether the next Ready does nothing but tell the peers a new commit index. The next entries take it
   * along, so it may wait for them. The commit of a configuration change may not: a member that it removes gets no
   * message after the leader has applied it.
   */
  canWait(): boolean {
    const raft = this.#raft;
    return (
      raft.leadership !== undefined &&
      raft.earlyMessages.length === 0 &&
      raft.messages.length === 0 &&
      raft.ownMessages.length === 0 &&
      raft.readStates.length === 0 &&
      !raft.leadership.readsDue &&
      !raft.log.hasUnstableEntries &&
      this.#hardState.commit >= raft.leadership.pendingConfIndex &&
      raft.term === this.#hardState.term &&
      raft.vote === this.#hardState.vote &&
      isSameSoftState(softStateOf(raft), this.#softState) &&
      !areEntriesDue(raft, raft.leadership)
    );
  }

  ready(): Ready {
    const raft = this.#raft;
    invariant(this.#outstanding === undefined, 'advance is called before the next ready', { id: raft.id });
    if (raft.leadership !== undefined) {
      sendDueAppends(raft, raft.leadership);
      sendDueReads(raft, raft.leadership);
    }
    const ready = this.#collect();
    this.#outstanding = { ready, ownMessages: raft.ownMessages };
    this.#softState = ready.softState ?? this.#softState;
    this.#hardState = ready.hardState ?? this.#hardState;
    raft.earlyMessages = [];
    raft.messages = [];
    raft.ownMessages = [];
    raft.readStates = [];
    return ready;
  }

  /** Records that the driver has persisted and sent the content of the Ready. */
  advance(ready: Ready): void {
    const outstanding = this.#outstanding;
    invariant(outstanding?.ready === ready, 'advance gets the last Ready', { id: this.#raft.id });
    this.#outstanding = undefined;
    this.#recordPersisted(outstanding);
    this.#recordRestored(ready);
  }

  #collect(): Ready {
    const raft = this.#raft;
    const hardState = raft.hardState();
    const softState = softStateOf(raft);
    const entries = raft.log.unstableEntries();
    const snapshot = raft.log.pendingSnapshot;
    const voted = hardState.term !== this.#hardState.term || hardState.vote !== this.#hardState.vote;
    return {
      softState: isSameSoftState(softState, this.#softState) ? undefined : softState,
      hardState: isSameHardState(hardState, this.#hardState) ? undefined : hardState,
      entries,
      snapshot,
      earlyMessages: raft.earlyMessages,
      messages: raft.messages,
      readStates: raft.readStates,
      mustSync: entries.length > 0 || voted || snapshot !== undefined,
    };
  }

  #recordPersisted({ ready, ownMessages }: Outstanding): void {
    const raft = this.#raft;
    const last = ready.entries.at(-1);
    if (last !== undefined) {
      raft.log.stableTo(last);
    }
    for (const message of ownMessages) {
      step(raft, message);
    }
    // The leader still holds the entries of this Ready. A leader's log only grows, and no member becomes
    // leader while a Ready with older entries is unfinished, because its vote requests also leave with a
    // Ready.
    if (last !== undefined && raft.leadership !== undefined) {
      acknowledgeOwn(raft, raft.leadership, last.index);
    }
  }

  #recordRestored({ snapshot }: Ready): void {
    const raft = this.#raft;
    if (snapshot !== undefined) {
      raft.log.markSnapshotApplied(snapshotPoint(snapshot).index);
    }
    if (raft.log.pendingSnapshot === undefined) {
      raft.replacedConfiguration = undefined;
    }
  }
}

function softStateOf({ leader, role }: Raft): SoftState {
  return { leader, role };
}

function isSameSoftState(a: SoftState, b: SoftState): boolean {
  return a.leader === b.leader && a.role === b.role;
}

function isSameHardState(a: HardState, b: HardState): boolean {
  return a.term === b.term && a.vote === b.vote && a.commit === b.commit;
}
