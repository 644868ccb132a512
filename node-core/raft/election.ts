import { type Message, MessageType } from '../../proto/generated/raftpb.js';
import { isConfChangeEntry } from './conf-change.js';
import { isVoter, voterIds } from './configuration.js';
import { appendNoop } from './proposal.js';
import { voteResult } from './quorum.js';
import type { Raft } from './raft.js';
import { becomeCandidate, becomeFollower, becomeLeader, becomePreCandidate } from './roles.js';
import { type NodeId, noNode } from './types.js';

type Campaign = 'pre-election' | 'election' | 'transfer';

/**
 * Context of a vote request that the leader itself has asked for. Members respond to it although the leader's
 * lease still runs.
 */
const transferContext = new TextEncoder().encode('CampaignTransfer');

/**
 * Starts an election, unless this member leads or has no vote, or a committed configuration change is not
 * applied yet.
 */
export function campaign(raft: Raft): void {
  startCampaign(raft, raft.config.preVote ? 'pre-election' : 'election');
}

/** Starts an election because the leader hands over. It needs no pre-vote: the group has a working quorum. */
export function campaignForTransfer(raft: Raft): void {
  startCampaign(raft, 'transfer');
}

/** Ticks before the first successor campaigns. The others must have noticed the end of the leader, too. */
const successionTicks = 2;

/**
 * Campaigns soon, because the process of the leader has ended. Voters do so one after the other, in the order of
 * their ids, so that they do not split the votes. If the leader lives after all, the members that hear it refuse
 * the pre-vote.
 */
export function succeedStopped(raft: Raft, id: NodeId): void {
  if (raft.role !== 'follower' || raft.leader !== id || !raft.config.preVote) {
    return;
  }
  becomeFollower(raft, raft.term, noNode);
  const successors = voterIds(raft.configuration).filter((voter) => voter !== id);
  const position = Math.max(0, successors.indexOf(raft.id));
  raft.electionTimeout = Math.min(raft.electionTimeout, successionTicks * (position + 1));
}

/**
 * Returns whether this member may campaign. Before it has applied a pending snapshot, it does not know its
 * configuration.
 */
export function isPromotable(raft: Raft): boolean {
  return isVoter(raft.configuration, raft.id) && raft.log.pendingSnapshot === undefined;
}

/** Returns whether the leader asked the sender of this vote request to campaign. */
export function isTransfer({ context }: Message): boolean {
  return context.length === transferContext.length && context.every((byte, i) => byte === transferContext[i]);
}

/**
 * Handles a vote request. A member gives one vote a term, and only to a candidate whose log holds at least as
 * much as its own (Raft thesis §3.4, §3.6.1).
 */
export function handleVoteRequest(raft: Raft, request: Message): void {
  const { from, type, term } = request;
  const preVote = type === MessageType.MsgPreVote;
  const free =
    raft.vote === from || (raft.vote === noNode && raft.leader === noNode) || (preVote && term > raft.term);
  const granted = free && raft.log.isUpToDate({ index: request.index, term: request.logTerm });
  // A granted pre-vote carries the requested term. The candidate would drop any other term as an old message.
  raft.send({ to: from, type: responseType(type), term: granted ? term : raft.term, reject: !granted });
  if (granted && !preVote) {
    raft.electionElapsed = 0;
    raft.vote = from;
  }
}

/** Counts a response to this member's campaign. Responses to an earlier kind of campaign are ignored. */
export function countVote(raft: Raft, { from, type, reject }: Message): void {
  const awaited = raft.role === 'candidate' ? MessageType.MsgVoteResp : MessageType.MsgPreVoteResp;
  if (type !== awaited) {
    return;
  }
  if (!raft.votes.has(from)) {
    raft.votes.set(from, !reject);
  }
  const result = voteResult(raft.configuration, raft.votes);
  if (result === 'won') {
    winElection(raft);
  } else if (result === 'lost') {
    becomeFollower(raft, raft.term, noNode);
  }
}

function winElection(raft: Raft): void {
  if (raft.role === 'pre-candidate') {
    requestVotes(raft, 'election');
  } else {
    appendNoop(raft, becomeLeader(raft));
  }
}

function startCampaign(raft: Raft, kind: Campaign): void {
  if (raft.role !== 'leader' && isPromotable(raft) && !hasUnappliedConfChange(raft)) {
    requestVotes(raft, kind);
  }
}

function requestVotes(raft: Raft, kind: Campaign): void {
  const preVote = kind === 'pre-election';
  if (preVote) {
    becomePreCandidate(raft);
  } else {
    becomeCandidate(raft);
  }
  const type = preVote ? MessageType.MsgPreVote : MessageType.MsgVote;
  const term = preVote ? raft.term + 1 : raft.term;
  const last = raft.log.last();
  const context = kind === 'transfer' ? { context: transferContext } : {};
  for (const to of voterIds(raft.configuration)) {
    if (to === raft.id) {
      raft.sendToSelf({ type: responseType(type), term });
    } else {
      raft.send({ to, type, term, index: last.index, logTerm: last.term, ...context });
    }
  }
}

export function responseType(request: Message['type']): Message['type'] {
  return request === MessageType.MsgPreVote ? MessageType.MsgPreVoteResp : MessageType.MsgVoteResp;
}

/**
 * Returns whether a committed configuration change is not applied yet. It could add or remove voters, even
 * this member.
 */
function hasUnappliedConfChange(raft: Raft): boolean {
  const { log, config } = raft;
  for (let low = log.applied + 1; low <= log.committed;) {
    const entries = log.slice(low, log.committed + 1, config.maxMessageBytes);
    if (entries.some(isConfChangeEntry)) {
      return true;
    }
    low += entries.length;
  }
  return false;
}
