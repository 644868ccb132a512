import type { Leadership } from './leadership.js';
import { quorumIndex } from './quorum.js';
import type { Raft } from './raft.js';
import { releasePostponedReads } from './read-index.js';

/**
 * Commits the entries that a quorum holds, and releases the reads that waited for it. The next Ready sends
 * the new commit index. Only entries of the leader's own term are counted; older entries are committed along
 * with them (Raft thesis §3.6.2, figure 3.7).
 */
export function tryCommit(raft: Raft, leadership: Leadership): void {
  const index = quorumIndex(raft.configuration, (id) => leadership.progress.get(id)?.match ?? 0);
  if (index <= raft.log.committed || raft.log.term(index) !== raft.term) {
    return;
  }
  raft.log.commitTo(index);
  releasePostponedReads(raft, leadership);
  leadership.appendsDue = true;
}
