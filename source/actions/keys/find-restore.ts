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
  const { planned, proof, revision, statuses, otherClusterId, isCompacted } = facts;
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
  const current = statuses.filter((status) => status.revision >= last && status.raftIndex > 0);
  const { raft, writes } = proof;
  if (raft === undefined || current.length === 0) {
    return undefined;
  }
  // Each revision needs a Raft entry, and a restore begins a new Raft log.
  const countEntries = (upTo: number) => (writes[0] === undefined ? 0 : upTo - writes[0][0] + 1);
  const isSameLog = current.some(
    (status) => status.term >= raft.term && status.raftIndex >= raft.index + countEntries(status.revision),
  );
  // The new log is too short to have made the change's revisions again, so they come from the backup.
  const isInBackup = !isCompacted && current.some((status) => status.revision - status.raftIndex >= last);
  return isSameLog || isInBackup ? undefined : "the cluster's Raft log has begun again since the change";
}
