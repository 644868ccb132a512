/** Compares the term of a message with this member's, and passes the message to its handler. */

import { type Message, MessageType } from '../../proto/generated/raftpb.js';
import { isMember } from './configuration.js';
import { campaignForTransfer, countVote, handleVoteRequest, isTransfer, responseType } from './election.js';
import { followLeader } from './follower.js';
import { handleAppendResponse, handleHeartbeatResponse } from './leader.js';
import type { Leadership } from './leadership.js';
import { forwardToLeader, proposeForPeer } from './proposal.js';
import type { Raft } from './raft.js';
import { receiveReadIndex, requestRead } from './read-index.js';
import { becomeFollower } from './roles.js';
import { startTransfer } from './transfer.js';
import { noNode } from './types.js';
import { isWellFormed } from './well-formed.js';

const {
  MsgApp,
  MsgAppResp,
  MsgHeartbeat,
  MsgHeartbeatResp,
  MsgPreVote,
  MsgPreVoteResp,
  MsgProp,
  MsgReadIndex,
  MsgReadIndexResp,
  MsgSnap,
  MsgTimeoutNow,
  MsgTransferLeader,
  MsgVote,
  MsgVoteResp,
} = MessageType;

const fromLeader: ReadonlySet<MessageType> = new Set([MsgApp, MsgHeartbeat, MsgSnap]);
/**
 * Messages that a follower forwards with another member as the sender. They may even return to that member.
 */
const forwarded: ReadonlySet<MessageType> = new Set([MsgProp, MsgReadIndex, MsgTransferLeader]);
const responses: ReadonlySet<MessageType> = new Set([
  MsgAppResp,
  MsgHeartbeatResp,
  MsgPreVoteResp,
  MsgReadIndexResp,
  MsgVoteResp,
]);

/** Handles a message from a peer. It drops malformed messages, and responses from unknown members. */
export function stepFromPeer(raft: Raft, message: Message): void {
  const { from, to, type } = message;
  const fromStranger = responses.has(type) && !isMember(raft.configuration, from);
  const fromSelf = from === raft.id && !forwarded.has(type);
  if (to === raft.id && !fromStranger && !fromSelf && isWellFormed(message)) {
    step(raft, message);
  }
}

/** Handles a message, which may be this member's own vote. */
export function step(raft: Raft, message: Message): void {
  const { term } = message;
  if (term !== 0 && term < raft.term) {
    handleStaleMessage(raft, message);
    return;
  }
  if (term > raft.term) {
    if (isInLease(raft, message)) {
      return;
    }
    adoptTerm(raft, message);
  }
  dispatch(raft, message);
}

/**
 * Returns whether a vote request must be ignored because this member still hears a leader. A member that was
 * cut off or removed cannot disturb the group that way (Raft thesis §4.2.3).
 */
function isInLease(raft: Raft, message: Message): boolean {
  const { type } = message;
  const leased =
    raft.config.checkQuorum && raft.leader !== noNode && raft.electionElapsed < raft.config.electionTicks;
  return (type === MsgVote || type === MsgPreVote) && leased && !isTransfer(message);
}

/**
 * Follows a message into its higher term. A pre-vote and a granted pre-vote do not count, because they name a
 * term that no member has entered yet.
 */
function adoptTerm(raft: Raft, { type, term, from, reject }: Message): void {
  if (type === MsgPreVote || (type === MsgPreVoteResp && !reject)) {
    return;
  }
  becomeFollower(raft, term, fromLeader.has(type) ? from : noNode);
}

/**
 * Responds to the few messages of an older term that need it. A leader of an older term must learn of the
 * newer term (Raft thesis §3.3). Otherwise a member with a higher term than the group could never rejoin it
 * while leases block its vote requests. The same holds for a pre-candidate, and for a candidate: this member
 * may ask only members for votes that are removed by now, and so never tell its term otherwise.
 */
function handleStaleMessage(raft: Raft, { type, from: to }: Message): void {
  if (type === MsgHeartbeat || type === MsgApp) {
    raft.send({ to, type: MsgAppResp });
  } else if (type === MsgPreVote || type === MsgVote) {
    raft.send({ to, type: responseType(type), reject: true });
  }
}

function dispatch(raft: Raft, message: Message): void {
  const { leadership } = raft;
  if (message.type === MsgVote || message.type === MsgPreVote) {
    handleVoteRequest(raft, message);
  } else if (leadership !== undefined) {
    stepLeader(raft, leadership, message);
  } else if (fromLeader.has(message.type)) {
    stepFromLeader(raft, message);
  } else if (raft.role === 'follower') {
    stepFollower(raft, message);
  } else {
    countVote(raft, message);
  }
}

function stepLeader(raft: Raft, leadership: Leadership, message: Message): void {
  switch (message.type) {
    case MsgProp:
      proposeForPeer(raft, leadership, message.entries);
      break;
    case MsgReadIndex:
      requestRead(raft, leadership, message);
      break;
    case MsgAppResp:
      handleAppendResponse(raft, leadership, message);
      break;
    case MsgHeartbeatResp:
      handleHeartbeatResponse(raft, leadership, message);
      break;
    case MsgTransferLeader:
      startTransfer(raft, leadership, message.from);
      break;
    default:
  }
}

/**
 * Handles a message from the leader. A term has only one leader, so a candidate that hears from it has lost.
 */
function stepFromLeader(raft: Raft, message: Message): void {
  if (raft.role !== 'follower') {
    becomeFollower(raft, message.term, message.from);
  }
  followLeader(raft, message);
}

function stepFollower(raft: Raft, message: Message): void {
  if (forwarded.has(message.type) && raft.leader !== noNode) {
    forwardToLeader(raft, message);
  }
  switch (message.type) {
    case MsgTimeoutNow:
      campaignForTransfer(raft);
      break;
    case MsgReadIndexResp:
      receiveReadIndex(raft, message);
      break;
    default:
  }
}
