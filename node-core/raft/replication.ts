import { MessageType } from '../../proto/generated/raftpb.js';
import { invariant } from './invariant.js';
import type { Leadership } from './leadership.js';
import type { Progress } from './progress.js';
import type { Raft } from './raft.js';
import { snapshotPoint } from './snapshot-point.js';
import type { NodeId } from './types.js';

/**
 * Sends each peer the entries and the commit index that it lacks. This happens once per Ready, so that all
 * that has come up since the last Ready shares messages.
 */
export function sendDueAppends(raft: Raft, leadership: Leadership): void {
  if (!leadership.appendsDue) {
    return;
  }
  leadership.appendsDue = false;
  for (const [id, progress] of peers(raft, leadership)) {
    sendEntries(raft, id, progress);
    if (progress.canRaiseCommit(raft.log.committed)) {
      sendAppend(raft, id, progress);
    }
  }
}

/** Returns whether a peer lacks entries and may receive them now. */
export function areEntriesDue(raft: Raft, leadership: Leadership): boolean {
  for (const [, progress] of peers(raft, leadership)) {
    if (!progress.isPaused && progress.next <= raft.log.lastIndex()) {
      return true;
    }
  }
  return false;
}

export function* peers(raft: Raft, leadership: Leadership): Generator<[NodeId, Progress]> {
  for (const [id, progress] of leadership.progress) {
    if (id !== raft.id) {
      yield [id, progress];
    }
  }
}

/** Sends one append to a peer that may receive it, with entries if it lacks any. */
export function sendAppend(raft: Raft, to: NodeId, progress: Progress): void {
  trySendAppend(raft, to, progress, true);
}

/** Sends the entries that a peer lacks, up to its window. It sends no empty append. */
function sendEntries(raft: Raft, to: NodeId, progress: Progress): void {
  while (trySendAppend(raft, to, progress, false)) {
    // Each call sends the next part.
  }
}

function trySendAppend(raft: Raft, to: NodeId, progress: Progress, evenIfEmpty: boolean): boolean {
  if (progress.isPaused) {
    return false;
  }
  const index = progress.next - 1;
  const logTerm = raft.log.term(index);
  if (logTerm === undefined) {
    return trySendSnapshot(raft, to, progress);
  }
  // An empty append is sent even if the window is full: its response shows whether the messages in the window
  // were lost.
  const windowOpen = progress.state !== 'replicate' || !progress.inflights.isFull;
  const entries = windowOpen ? raft.log.entriesFrom(progress.next, raft.config.maxMessageBytes) : [];
  if (entries.length === 0 && !evenIfEmpty) {
    return false;
  }
  const commit = raft.log.committed;
  raft.send({ to, type: MessageType.MsgApp, index, logTerm, entries, commit });
  progress.recordSentEntries(entries);
  progress.recordSentCommit(commit);
  return true;
}

/** Sends a snapshot, but only to a peer that responds. For others it would be made and sent in vain. */
function trySendSnapshot(raft: Raft, to: NodeId, progress: Progress): boolean {
  const snapshot = progress.recentlyActive ? raft.log.snapshot() : undefined;
  if (snapshot === undefined) {
    return false;
  }
  const { index } = snapshotPoint(snapshot);
  invariant(index > 0, 'a compacted log has a snapshot', { id: raft.id, firstIndex: raft.log.firstIndex() });
  progress.becomeSnapshot(index);
  raft.send({ to, type: MessageType.MsgSnap, snapshot });
  return true;
}
