/** The state that all parts of the Raft protocol share, and its changes of role. */

import { HardState, Message, MessageType } from '../../proto/generated/raftpb.js';
import { type Configuration, fromConfState } from './configuration.js';
import { invariant } from './invariant.js';
import type { Leadership } from './leadership.js';
import { RaftLog } from './log.js';
import { type NodeId, noNode, type RaftConfig, type RaftRole, type ReadState } from './types.js';

/**
 * Messages that promise nothing about the sender's disk. A leader's term is durable since its election, and it
 * counts its own entries only once they are durable, too (Raft thesis §10.2.1).
 */
const early: ReadonlySet<MessageType> = new Set([
  MessageType.MsgApp,
  MessageType.MsgHeartbeat,
  MessageType.MsgSnap,
  MessageType.MsgTimeoutNow,
  MessageType.MsgReadIndexResp,
  MessageType.MsgProp,
  MessageType.MsgReadIndex,
  MessageType.MsgTransferLeader,
]);

/**
 * The state of one member. The functions in the files of this folder change it, one concept per file.
 * Invariant: `leadership` is set exactly while `role` is 'leader'.
 */
export class Raft {
  readonly id: NodeId;
  readonly config: RaftConfig;
  readonly log: RaftLog;
  configuration: Configuration;
  /**
   * The configuration before a pending snapshot. A Ready returned before the snapshot came may hold changes
   * to this configuration, which must not be applied to the snapshot's.
   */
  replacedConfiguration: Configuration | undefined;
  term: number;
  vote: NodeId;
  role: RaftRole = 'follower';
  leader: NodeId = noNode;
  leadership: Leadership | undefined;
  /** Last index that this member has acknowledged to the leader of this term. */
  acknowledged = 0;
  /** Responses to this member's current campaign. */
  readonly votes = new Map<NodeId, boolean>();
  /** Ticks since a leader sent a message, this member voted, or, on a leader, the last quorum check. */
  electionElapsed = 0;
  /** Ticks, random in [electionTicks, 2 × electionTicks). */
  electionTimeout = 0;
  /** Messages that leave while the state is persisted. */
  earlyMessages: Message[] = [];
  /** Messages that leave after the present state is durable. */
  messages: Message[] = [];
  /** This member's own votes. They count after its present state is durable. */
  ownMessages: Message[] = [];
  readStates: ReadState[] = [];

  constructor(config: RaftConfig) {
    const { id, storage, electionTicks, heartbeatTicks, maxInflightMessages } = config;
    invariant(id !== noNode, 'a member has an id', { id });
    invariant(heartbeatTicks > 0 && electionTicks > heartbeatTicks, 'elections take longer than heartbeats', {
      heartbeatTicks,
      electionTicks,
    });
    invariant(maxInflightMessages > 0, 'at least one message may be in flight', { maxInflightMessages });
    const { hardState, confState } = storage.initialState();
    this.id = id;
    this.config = config;
    this.log = new RaftLog(storage, config.appliedIndex, hardState.commit);
    this.configuration = fromConfState(confState);
    this.term = hardState.term;
    this.vote = hardState.vote;
  }

  hardState(): HardState {
    return HardState.create({ term: this.term, vote: this.vote, commit: this.log.committed });
  }

  /** Queues a message of the current term. */
  send(message: Partial<Message>): void {
    const sent = Message.create({ from: this.id, term: this.term, ...message });
    (early.has(sent.type) ? this.earlyMessages : this.messages).push(sent);
  }

  /** Queues this member's own vote, which counts once it is durable. */
  sendToSelf(message: Partial<Message>): void {
    this.ownMessages.push(Message.create({ from: this.id, to: this.id, ...message }));
  }
}
