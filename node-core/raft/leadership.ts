import type { Message } from '../../proto/generated/raftpb.js';
import { type Configuration, memberIds } from './configuration.js';
import type { Progress } from './progress.js';
import { ReadQueue } from './read-queue.js';
import { type NodeId, noNode } from './types.js';

/** State that only a leader has. It begins and ends with the leader's term. */
export interface Leadership {
  /** All members, including this member, in ascending order of ids. */
  progress: ReadonlyMap<NodeId, Progress>;
  /** A configuration change may be proposed only after this index is applied. */
  pendingConfIndex: number;
  /** Payload bytes proposed in this term and not applied yet. */
  uncommittedBytes: number;
  /** The member that should take over. */
  transferee: NodeId;
  /** True when a peer may lack entries or the commit index. The next Ready sends them. */
  appendsDue: boolean;
  /** True when reads have come since the last Ready. The next one asks the peers to confirm them together. */
  readsDue: boolean;
  heartbeatElapsed: number;
  readonly reads: ReadQueue;
  /** Reads that arrived before the first commit of the term. */
  postponedReads: Message[];
}

export function newLeadership(progress: ReadonlyMap<NodeId, Progress>, lastIndex: number): Leadership {
  return {
    progress,
    // An entry of an earlier term may be a configuration change. Waiting is cheaper than a scan for one.
    pendingConfIndex: lastIndex,
    uncommittedBytes: 0,
    transferee: noNode,
    appendsDue: false,
    readsDue: false,
    heartbeatElapsed: 0,
    reads: new ReadQueue(),
    postponedReads: [],
  };
}

/** Returns the progress of each member of a configuration: its known progress, or the result of `create`. */
export function trackMembers(
  configuration: Configuration,
  known: ReadonlyMap<NodeId, Progress>,
  create: (id: NodeId) => Progress,
): ReadonlyMap<NodeId, Progress> {
  return new Map(memberIds(configuration).map((id) => [id, known.get(id) ?? create(id)]));
}
