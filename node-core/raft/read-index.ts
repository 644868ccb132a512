import { Entry, type Message, MessageType } from '../../proto/generated/raftpb.js';
import { broadcastHeartbeat } from './heartbeat.js';
import type { Leadership } from './leadership.js';
import type { Raft } from './raft.js';
import type { ConfirmedRead } from './read-queue.js';

/** Returns the context of a read request, which is the data of its only entry. */
export function readContext(request: Message): Uint8Array | undefined {
  const [entry, ...others] = request.entries;
  return others.length === 0 && entry !== undefined && entry.data.length > 0 ? entry.data : undefined;
}

/**
 * Registers a read. A new leader does not know the commit index of the previous leader until it has committed
 * an entry itself (Raft thesis §6.4), so reads wait for that. Then they wait until a quorum confirms the
 * leader.
 */
export function requestRead(raft: Raft, leadership: Leadership, request: Message): void {
  if (raft.log.term(raft.log.committed) !== raft.term) {
    leadership.postponedReads.push(request);
    return;
  }
  const context = readContext(request);
  if (context === undefined) {
    return;
  }
  leadership.reads.add({ from: request.from, context }, raft.log.committed);
  leadership.readsDue = acknowledgeOwnReads(raft, leadership);
}

/** Asks the peers to confirm all reads since the last Ready with one heartbeat. */
export function sendDueReads(raft: Raft, leadership: Leadership): void {
  if (leadership.readsDue) {
    leadership.readsDue = false;
    broadcastHeartbeat(raft, leadership, leadership.reads.newestContext);
  }
}

/**
 * Sends the regular heartbeat. It carries the newest waiting read, so that a lost message only delays reads.
 */
export function renewReads(raft: Raft, leadership: Leadership): void {
  acknowledgeOwnReads(raft, leadership);
  broadcastHeartbeat(raft, leadership, leadership.reads.newestContext);
}

/** Registers the reads that waited for the first commit of the term. */
export function releasePostponedReads(raft: Raft, leadership: Leadership): void {
  const requests = leadership.postponedReads;
  leadership.postponedReads = [];
  for (const request of requests) {
    requestRead(raft, leadership, request);
  }
}

/** Records that a member has acknowledged the heartbeat of a read. */
export function acknowledgeRead(
  raft: Raft,
  leadership: Leadership,
  { from, context }: Pick<Message, 'from' | 'context'>,
): void {
  for (const read of leadership.reads.acknowledge(from, context, raft.configuration)) {
    respondToRead(raft, read);
  }
}

/** Handles the leader's response to a read of this member. */
export function receiveReadIndex(raft: Raft, response: Message): void {
  const context = readContext(response);
  if (context !== undefined) {
    raft.readStates.push({ index: response.index, context });
  }
}

/**
 * Confirms reads with the leader's own vote, which is enough in a group of one. @returns whether any read
 * still waits
 */
function acknowledgeOwnReads(raft: Raft, leadership: Leadership): boolean {
  const context = leadership.reads.newestContext;
  if (context !== undefined) {
    acknowledgeRead(raft, leadership, { from: raft.id, context });
  }
  return leadership.reads.newestContext !== undefined;
}

function respondToRead(raft: Raft, { from, context, index }: ConfirmedRead): void {
  if (from === raft.id) {
    raft.readStates.push({ index, context });
    return;
  }
  const entries = [Entry.create({ data: context })];
  raft.send({ to: from, type: MessageType.MsgReadIndexResp, index, entries });
}
