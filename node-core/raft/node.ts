/**
 * The interface between the Raft protocol and the server that runs it. Types and contracts are in `types.ts`,
 * messages are raftpb's. The protocol is pure: it has no clock, disk or network. Its driver does two kinds of
 * work for it, and they do not wait for each other: a slow state machine never holds up heartbeats.
 *
 * Disk and network, one Ready at a time, while `hasReady()`:
 * 1. `ready()`, and send `earlyMessages`.
 * 2. With a `snapshot`: wait until no entries are being applied, and replace the state machine durably.
 * 3. Write `entries` and `hardState`, synced when `mustSync` is true, and give both to the storage.
 * 4. Send `messages`, then call `advance(ready)`.
 *
 * State machine, one batch at a time:
 * 1. `takeCommitted()`, until it returns nothing. It has new entries after `advance` and after `step`.
 * 2. Apply the entries in order. Call `applyConfChange` for each configuration change, refused ones too.
 * 3. `markApplied()`.
 *
 * Everything else may be called at any time: `tick` once per heartbeat interval, `step` for each message from a
 * peer, `propose`, `readIndex`. The transport calls `reportUnreachable` when it lost messages to a peer, and
 * `reportSnapshot` after each MsgSnap, whether the peer took it or not: the leader sends nothing until then.
 */

import { Entry, EntryType, Message, MessageType } from '../../proto/generated/raftpb.js';
import { encodeConfChange } from './conf-change.js';
import { isVoter } from './configuration.js';
import { campaign, isPromotable, succeedStopped } from './election.js';
import { invariant } from './invariant.js';
import { handleSnapshotReport, handleUnreachable, tickLeader } from './leader.js';
import { applyConfChange } from './membership.js';
import { forwardToLeader, propose, releaseUncommitted, tryLeaveJoint } from './proposal.js';
import { Raft } from './raft.js';
import { requestRead } from './read-index.js';
import { ReadyTracker } from './ready.js';
import { becomeFollower } from './roles.js';
import { stepFromPeer } from './step.js';
import { startTransfer } from './transfer.js';
import type { PeerProgress, RaftStatus } from './types.js';
import { type NodeId, noNode, type RaftConfig, type RaftNode } from './types.js';

/** Creates a member from the content of its storage. It begins as a follower that knows no leader. */
export function createRaftNode(config: RaftConfig): RaftNode {
  const raft = new Raft(config);
  becomeFollower(raft, raft.term, noNode);
  const tracker = new ReadyTracker(raft);
  const applying = new Applying(raft);
  return {
    tick: () => tick(raft),
    step: (message) => stepFromPeer(raft, message),
    propose: (data) => propose(raft, { type: EntryType.EntryNormal, data }),
    proposeConfChange: (change) => propose(raft, encodeConfChange(change)),
    applyConfChange: (change) => applyConfChange(raft, change),
    campaign: () => campaign(raft),
    readIndex: (context) => readIndex(raft, context),
    transferLeadership: (to) => transferLeadership(raft, to),
    reportUnreachable: (id) => raft.leadership && handleUnreachable(raft.leadership, id),
    reportStopped: (id) => succeedStopped(raft, id),
    reportSnapshot: (id, receivedIndex) =>
      raft.leadership && handleSnapshotReport(raft.leadership, id, receivedIndex),
    hasReady: () => tracker.hasReady(),
    canWait: () => tracker.canWait(),
    ready: () => tracker.ready(),
    advance: (ready) => tracker.advance(ready),
    takeCommitted: () => applying.takeCommitted(),
    markApplied: () => applying.markApplied(),
    status: () => statusOf(raft),
  };
}

function readIndex(raft: Raft, context: Uint8Array): 'accepted' | 'no-leader' {
  invariant(context.length > 0, 'a read has a context that identifies its response', { id: raft.id });
  if (raft.leader === noNode) {
    return 'no-leader';
  }
  const entries = [Entry.create({ data: context })];
  if (raft.leadership === undefined) {
    forwardToLeader(raft, { type: MessageType.MsgReadIndex, entries });
  } else {
    requestRead(raft, raft.leadership, Message.create({ from: raft.id, entries }));
  }
  return 'accepted';
}

/** Starts a transfer. A follower forwards the request with the new leader as its sender. */
function transferLeadership(raft: Raft, to: NodeId): void {
  if (raft.leadership !== undefined) {
    startTransfer(raft, raft.leadership, to);
  } else if (raft.leader !== noNode) {
    forwardToLeader(raft, { type: MessageType.MsgTransferLeader, from: to });
  }
}

/** Returns committed entries to the state machine, one batch at a time. */
class Applying {
  readonly #raft: Raft;
  #unfinished: readonly Entry[] = [];

  constructor(raft: Raft) {
    this.#raft = raft;
  }

  takeCommitted(): readonly Entry[] {
    const { log, config } = this.#raft;
    if (this.#unfinished.length > 0) {
      return [];
    }
    this.#unfinished = log.entriesToApply(config.maxMessageBytes);
    return this.#unfinished;
  }

  markApplied(): void {
    const raft = this.#raft;
    const applied = this.#unfinished;
    const last = applied.at(-1);
    invariant(last !== undefined, 'entries are taken before they are applied', { id: raft.id });
    this.#unfinished = [];
    raft.log.appliedTo(last.index);
    if (raft.leadership !== undefined) {
      releaseUncommitted(raft.leadership, applied);
    }
    tryLeaveJoint(raft);
  }
}

function statusOf(raft: Raft): RaftStatus {
  const { id, term, vote, log, leader, role } = raft;
  return {
    id,
    term,
    vote,
    commit: log.committed,
    applied: log.applied,
    lastIndex: log.lastIndex(),
    leader,
    role,
    progress: new Map(progressOf(raft)),
  };
}

function* progressOf({ leadership, configuration }: Raft): Generator<[bigint, PeerProgress]> {
  for (const [id, { match, next, state, recentlyActive }] of leadership?.progress ?? []) {
    yield [id, { match, next, state, recentlyActive, learner: !isVoter(configuration, id) }];
  }
}

function tick(raft: Raft): void {
  if (raft.leadership !== undefined) {
    tickLeader(raft, raft.leadership);
    return;
  }
  raft.electionElapsed += 1;
  if (isPromotable(raft) && raft.electionElapsed >= raft.electionTimeout) {
    raft.electionElapsed = 0;
    if (raft.electionTimeout < raft.config.electionTicks) {
      // The timeout is short after the leader's process has ended. Without a response it grows to the usual one.
      raft.electionTimeout *= 2;
    }
    campaign(raft);
  }
}
