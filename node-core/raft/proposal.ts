import { Entry, EntryType, type Message, MessageType } from '../../proto/generated/raftpb.js';
import { emptyBytes, MalformedMessageError } from '../../proto/wire.js';
import { decodeConfChange, isConfChangeEntry, nextConfiguration } from './conf-change.js';
import { payloadBytes } from './entry-size.js';
import { ConfChangeError } from './errors.js';
import type { Leadership } from './leadership.js';
import type { Raft } from './raft.js';
import { noNode, type ProposalOutcome } from './types.js';

/** An entry that has no place in the log yet. */
export type Proposal = Pick<Entry, 'type' | 'data'>;

const noop: Proposal = { type: EntryType.EntryNormal, data: emptyBytes };
const leaveJoint: Proposal = { type: EntryType.EntryConfChangeV2, data: emptyBytes };

/** Proposes an entry. The leader appends it, a follower forwards it to the leader. */
export function propose(raft: Raft, proposal: Proposal): ProposalOutcome {
  if (raft.leadership !== undefined) {
    return proposeAsLeader(raft, raft.leadership, proposal);
  }
  if (raft.leader === noNode) {
    return 'no-leader';
  }
  forwardToLeader(raft, { type: MessageType.MsgProp, entries: [Entry.create(proposal)] });
  return 'accepted';
}

/**
 * Forwards a message to the leader. As in etcd, proposals and reads carry no term, because any leader may
 * handle them. A transfer carries one.
 */
export function forwardToLeader(raft: Raft, message: Partial<Message>): void {
  const term = message.type === MessageType.MsgTransferLeader ? raft.term : 0;
  raft.send({ ...message, to: raft.leader, term });
}

/**
 * Proposes entries that a peer has forwarded. As in etcd, a refused configuration change becomes an empty
 * entry, because no caller waits here for a response.
 */
export function proposeForPeer(raft: Raft, leadership: Leadership, proposals: readonly Proposal[]): void {
  for (const proposal of proposals) {
    if (proposeAsLeader(raft, leadership, proposal) === 'conf-change-refused') {
      proposeAsLeader(raft, leadership, noop);
    }
  }
}

/** Appends a new leader's first entry. Its commit also commits all entries before it. */
export function appendNoop(raft: Raft, leadership: Leadership): void {
  appendAsLeader(raft, leadership, noop);
}

/** Leaves a joint configuration with `autoLeave`, once the change that entered it is applied. */
export function tryLeaveJoint(raft: Raft): void {
  const { leadership } = raft;
  if (
    leadership !== undefined &&
    raft.configuration.autoLeave &&
    raft.log.applied >= leadership.pendingConfIndex
  ) {
    proposeAsLeader(raft, leadership, leaveJoint);
  }
}

/**
 * Subtracts applied entries from the uncommitted bytes. Entries of earlier terms were never added, so the
 * result is kept from falling below 0.
 */
export function releaseUncommitted(leadership: Leadership, applied: readonly Entry[]): void {
  leadership.uncommittedBytes = Math.max(0, leadership.uncommittedBytes - payloadBytes(applied));
}

function proposeAsLeader(raft: Raft, leadership: Leadership, proposal: Proposal): ProposalOutcome {
  if (!leadership.progress.has(raft.id)) {
    return 'no-leader';
  }
  if (leadership.transferee !== noNode) {
    return 'transferring';
  }
  const changesConfiguration = isConfChangeEntry(proposal);
  if (changesConfiguration && !acceptsConfChange(raft, leadership, proposal)) {
    return 'conf-change-refused';
  }
  if (exceedsUncommitted(raft, leadership, proposal.data.length)) {
    return 'too-much-uncommitted';
  }
  appendAsLeader(raft, leadership, proposal);
  if (changesConfiguration) {
    leadership.pendingConfIndex = raft.log.lastIndex();
  }
  return 'accepted';
}

/** Appends an entry. The leader acknowledges it for itself after the Ready that carries it is persisted. */
function appendAsLeader(raft: Raft, leadership: Leadership, { type, data }: Proposal): void {
  raft.log.append([{ type, term: raft.term, index: raft.log.lastIndex() + 1, data }]);
  leadership.uncommittedBytes += data.length;
  leadership.appendsDue = true;
}

/**
 * Returns whether the leader must refuse `bytes` more. It always accepts an empty entry, and one of any size
 * when no other entry waits.
 */
function exceedsUncommitted(raft: Raft, { uncommittedBytes }: Leadership, bytes: number): boolean {
  return uncommittedBytes > 0 && bytes > 0 && uncommittedBytes + bytes > raft.config.maxUncommittedBytes;
}

/**
 * Returns whether the change can be proposed. Changes are made one at a time, because the configuration to
 * change is unknown until the previous change is applied.
 */
function acceptsConfChange(raft: Raft, leadership: Leadership, proposal: Proposal): boolean {
  if (leadership.pendingConfIndex > raft.log.applied) {
    return false;
  }
  try {
    nextConfiguration(raft.configuration, decodeConfChange(proposal));
    return true;
  } catch (error) {
    if (error instanceof ConfChangeError || error instanceof MalformedMessageError) {
      return false;
    }
    throw error;
  }
}
