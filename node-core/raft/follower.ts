import { ConfState, type Message, MessageType, type Snapshot } from '../../proto/generated/raftpb.js';
import { type Configuration, fromConfState, isMember } from './configuration.js';
import { LostEntriesError } from './invariant.js';
import { restoreConfiguration } from './membership.js';
import type { Raft } from './raft.js';
import { snapshotPoint } from './snapshot-point.js';

/**
 * Handles a message from the leader of this term. The response leaves after the state that it confirms is
 * durable.
 */
export function followLeader(raft: Raft, message: Message): void {
  raft.electionElapsed = 0;
  raft.leader = message.from;
  switch (message.type) {
    case MessageType.MsgApp:
      handleAppend(raft, message);
      break;
    case MessageType.MsgHeartbeat:
      handleHeartbeat(raft, message);
      break;
    case MessageType.MsgSnap:
      handleSnapshot(raft, message);
      break;
    default:
  }
}

function handleAppend(raft: Raft, { from: to, index, logTerm, entries, commit }: Message): void {
  const { log } = raft;
  if (index < log.committed) {
    raft.send({ to, type: MessageType.MsgAppResp, index: log.committed });
    return;
  }
  const { committed } = log;
  const lastNew = log.tryAppend({ index, term: logTerm }, entries, commit);
  if (lastNew !== undefined) {
    // An append that only brings a commit index needs no response, if the leader got a response for all its
    // entries. If that response was lost, the leader asks again after a heartbeat, and then the commit index
    // is not new.
    const isOnlyCommit = entries.length === 0 && log.committed > committed;
    if (!isOnlyCommit || lastNew > raft.acknowledged) {
      raft.acknowledged = lastNew;
      raft.send({ to, type: MessageType.MsgAppResp, index: lastNew });
    }
    return;
  }
  // The leader's terms before `index` are at most `logTerm`, so entries here with a higher term cannot match.
  const hint = log.findConflictByTerm(Math.min(index, log.lastIndex()), logTerm);
  raft.send({
    to,
    type: MessageType.MsgAppResp,
    index,
    reject: true,
    rejectHint: hint.index,
    logTerm: hint.term,
  });
}

function handleHeartbeat(raft: Raft, { from: to, commit, context }: Message): void {
  if (commit > raft.log.lastIndex()) {
    throw new LostEntriesError(raft.id, raft.log.lastIndex(), commit);
  }
  raft.log.commitTo(commit);
  raft.send({ to, type: MessageType.MsgHeartbeatResp, context });
}

function handleSnapshot(raft: Raft, { from: to, snapshot }: Message): void {
  if (snapshot !== undefined && acceptsSnapshot(raft, snapshot)) {
    raft.log.restore(snapshot);
    restoreConfiguration(raft, configurationOf(snapshot));
    raft.send({ to, type: MessageType.MsgAppResp, index: raft.log.lastIndex() });
    return;
  }
  raft.send({ to, type: MessageType.MsgAppResp, index: raft.log.committed });
}

/**
 * Returns whether the snapshot must be restored. If the log already holds the snapshot's last entry, it only
 * commits up to there.
 */
function acceptsSnapshot(raft: Raft, snapshot: Snapshot): boolean {
  const point = snapshotPoint(snapshot);
  if (point.index <= raft.log.committed || !isMember(configurationOf(snapshot), raft.id)) {
    return false;
  }
  if (raft.log.matches(point)) {
    raft.log.commitTo(point.index);
    return false;
  }
  return true;
}

function configurationOf(snapshot: Snapshot): Configuration {
  return fromConfState(snapshotPoint(snapshot).confState ?? ConfState.create());
}
