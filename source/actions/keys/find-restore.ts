/** A restored cluster can keep its id, and gives the revisions that it has lost to other clients' writes. */

import { findRescuedRevision } from '../../../node-core/formats/membership/rescued-cluster.js';
import { formatNumber } from '../../base/text/quantities.js';
import type { MemberStatus } from '../../triage/evidence/cluster/evidence.js';
import type { UndoProof } from '../plans/undo-proof.js';

export interface RestoreFacts {
  /** The revision of the change's plan. */
  readonly planned: number;
  readonly proof: Pick<UndoProof, 'raft' | 'writes'>;
  /** The cluster's revision, from a linearizable read. */
  readonly revision: number;
  readonly statuses: readonly Pick<MemberStatus, 'term' | 'raftIndex' | 'revision'>[];
  /** The id of the cluster that responds, if the change was made under another id. */
  readonly otherClusterId: bigint | undefined;
  /** True if etcd no longer has the revision of the plan. A restore that bumps the revision always has that effect. */
  readonly isCompacted: boolean;
}

/** Returns a clause that says what shows a restore to before the change. A restart or an election shows none. */
export function findRestore(facts: RestoreFacts): string | undefined {
  const { planned, proof, revision, otherClusterId } = facts;
  const last = proof.writes.at(-1)?.[1] ?? planned;
  if (revision < last) {
    return `the cluster is at rev ${formatNumber(revision)}, before rev ${formatNumber(last)}`;
  }
  if (otherClusterId !== undefined) {
    const rescued = findRescuedRevision(otherClusterId);
    return rescued !== undefined && rescued < last
      ? `the cluster was rescued from rev ${formatNumber(rescued)}, before rev ${formatNumber(last)}`
      : undefined;
  }
  return judgeRaftLog(facts, last) === 'new-log'
    ? "the cluster's Raft log has begun again since the change"
    : undefined;
}

/**
 * A restore begins a new Raft log, so the members' terms and indexes are then too low for the log of the change.
 * @param last the last revision of the change
 */
function judgeRaftLog(
  { proof: { raft, writes }, statuses, isCompacted }: RestoreFacts,
  last: number,
): 'unknown' | 'same-log' | 'backup-has-change' | 'new-log' {
  const upToDate = statuses.filter((status) => status.revision >= last && status.raftIndex > 0);
  if (raft === undefined || upToDate.length === 0) {
    return 'unknown';
  }
  // `raft` was recorded before the change's first write. The old log has since grown by an entry or more for each revision.
  const [firstRange] = writes;
  const first = firstRange?.[0];
  const findIndexMin = (revision: number) =>
    first === undefined ? raft.index : raft.index + (revision - first + 1);
  if (
    upToDate.some(({ term, raftIndex, revision }) => term >= raft.term && raftIndex >= findIndexMin(revision))
  ) {
    return 'same-log';
  }
  // The log is new. Each of its entries has made at most one revision, so all earlier revisions came from the backup.
  const isLogTooShort = upToDate.some(({ revision, raftIndex }) => {
    const backupRevisionMin = revision - raftIndex;
    return backupRevisionMin >= last;
  });
  // A revision bump makes the log look short too, and always compacts the plan's revision.
  return isLogTooShort && !isCompacted ? 'backup-has-change' : 'new-log';
}
