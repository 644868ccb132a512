import type { ConfChange } from '../../../proto/generated/raftpb.js';
import { usualMaxLearners } from '../../formats/membership/member-change.js';
import type { Cluster } from '../../storage/membership/cluster.js';

/**
 * Applies logged changes of the members. The WAL also has the changes that etcd refused, but not its `--max-learners`.
 * So a learner beyond the default limit counts only once a later entry names it, for example when it starts.
 */
export class MemberChanges {
  readonly #cluster: Cluster;
  readonly #extraLearners = new Map<bigint, ConfChange>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  apply(change: ConfChange): void {
    this.confirm(change.nodeId);
    this.#change(change, usualMaxLearners);
  }

  /** Notes that an entry names this member. */
  confirm(id: bigint): void {
    const addition = this.#extraLearners.get(id);
    if (addition !== undefined) {
      this.#extraLearners.delete(id);
      this.#change(addition, Number.POSITIVE_INFINITY);
    }
  }

  #change(change: ConfChange, maxLearners: number): void {
    const failure = this.#cluster.change(change, maxLearners);
    if (failure === 'too-many-learners') {
      this.#extraLearners.set(change.nodeId, change);
    }
  }
}
