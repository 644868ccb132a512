/** The leader's side of Raft: it follows the progress of its peers. */

import type { Message } from '../../proto/generated/raftpb.js';
import { tryCommit } from './commit.js';
import type { Leadership } from './leadership.js';
import type { Progress } from './progress.js';
import { isQuorumActive } from './quorum.js';
import type { Raft } from './raft.js';
import { acknowledgeRead, renewReads } from './read-index.js';
import { peers, sendAppend } from './replication.js';
import { becomeFollower } from './roles.js';
import { continueTransfer, giveUpTransfer } from './transfer.js';
import { type NodeId, noNode } from './types.js';

/** Handles a peer's response to an append or a snapshot. */
export function handleAppendResponse(raft: Raft, leadership: Leadership, response: Message): void {
  const { from, index, reject } = response;
  const progress = leadership.progress.get(from);
  if (progress === undefined || index > raft.log.lastIndex()) {
    return;
  }
  progress.recentlyActive = true;
  if (reject) {
    handleRejection(raft, progress, response);
  } else if (progress.acknowledge(index) || (progress.match === index && progress.state === 'probe')) {
    handleAcknowledgement(raft, leadership, progress, from);
  }
}

/** Records that the leader's own log is durable up to `index`. */
export function acknowledgeOwn(raft: Raft, leadership: Leadership, index: number): void {
  if (leadership.progress.get(raft.id)?.acknowledge(index) === true) {
    tryCommit(raft, leadership);
  }
}

export function handleHeartbeatResponse(raft: Raft, leadership: Leadership, response: Message): void {
  const progress = leadership.progress.get(response.from);
  if (progress === undefined) {
    return;
  }
  progress.recentlyActive = true;
  progress.paused = false;
  if (progress.match < raft.log.lastIndex() || progress.state === 'probe') {
    sendAppend(raft, response.from, progress);
  }
  if (response.context.length > 0) {
    acknowledgeRead(raft, leadership, response);
  }
}

/**
 * Handles the driver's report about a snapshot. Probing continues after the entries that the peer has
 * received, but only once the peer has sent a message. The driver may have sent a newer snapshot than Raft
 * asked for, and the log may have dropped the entries after the older snapshot since.
 */
export function handleSnapshotReport(
  leadership: Leadership,
  id: NodeId,
  receivedIndex: number | undefined,
): void {
  const progress = leadership.progress.get(id);
  if (progress?.state !== 'snapshot') {
    return;
  }
  progress.becomeProbe(receivedIndex);
  progress.paused = true;
}

/** Returns to probing, because the appends on the way to this peer are probably lost. */
export function handleUnreachable(leadership: Leadership, id: NodeId): void {
  const progress = leadership.progress.get(id);
  if (progress?.state === 'replicate') {
    progress.becomeProbe();
  }
}

/**
 * Counts a tick of the leader. Once per election timeout it gives up a transfer that has not finished, and
 * steps down if no quorum responds.
 */
export function tickLeader(raft: Raft, leadership: Leadership): void {
  leadership.heartbeatElapsed += 1;
  raft.electionElapsed += 1;
  if (raft.electionElapsed >= raft.config.electionTicks) {
    raft.electionElapsed = 0;
    giveUpTransfer(raft, leadership);
    if (raft.config.checkQuorum && !keepsQuorum(raft, leadership)) {
      becomeFollower(raft, raft.term, noNode);
      return;
    }
  }
  if (leadership.heartbeatElapsed >= raft.config.heartbeatTicks) {
    leadership.heartbeatElapsed = 0;
    renewReads(raft, leadership);
  }
}

/**
 * Finds the next index to probe after a refused append. The follower's entry (rejectHint, logTerm) cannot
 * match where this log has a higher term, so the search skips whole terms and needs at most one probe per
 * term.
 */
function handleRejection(raft: Raft, progress: Progress, response: Message): void {
  const { from, index, rejectHint, logTerm } = response;
  const hint = logTerm > 0 ? raft.log.findConflictByTerm(rejectHint, logTerm).index : rejectHint;
  if (!progress.reject(index, hint)) {
    return;
  }
  if (progress.state === 'replicate') {
    progress.becomeProbe();
  }
  sendAppend(raft, from, progress);
}

function handleAcknowledgement(raft: Raft, leadership: Leadership, progress: Progress, from: NodeId): void {
  resumeReplication(raft, progress);
  tryCommit(raft, leadership);
  leadership.appendsDue ||=
    progress.next <= raft.log.lastIndex() || progress.canRaiseCommit(raft.log.committed);
  continueTransfer(raft, leadership, from, progress.match);
}

/**
 * Resumes appends after an acknowledgement. After a snapshot this works from any index that the log still
 * reaches, not only from the snapshot's.
 */
function resumeReplication(raft: Raft, progress: Progress): void {
  switch (progress.state) {
    case 'probe':
      progress.becomeReplicate();
      break;
    case 'replicate':
      progress.inflights.freeThrough(progress.match);
      break;
    case 'snapshot':
      if (progress.match + 1 >= raft.log.firstIndex()) {
        progress.becomeReplicate();
      }
  }
}

/** Returns whether a quorum has responded since the last check. The leader itself always counts. */
function keepsQuorum(raft: Raft, leadership: Leadership): boolean {
  const active = isQuorumActive(
    raft.configuration,
    (id) => leadership.progress.get(id)?.recentlyActive ?? false,
  );
  for (const [, progress] of peers(raft, leadership)) {
    progress.recentlyActive = false;
  }
  return active;
}
