/** The hash that a compaction made of all changes up to its revision, before it removed any. */
export interface CompactionHash {
  readonly hash: number;
  /** Revision of the previous compaction; −1 when there was none. */
  readonly compactRevision: number;
  readonly hashRevision: number;
}

const keptMax = 10;

/**
 * Hashes of the newest compactions. As in etcd 3.6, the ten newest are kept in memory, and HashKV uses them
 * for compacted revisions. Members that compacted at different times can be compared that way.
 */
export class CompactionHashes {
  /** In ascending order of revisions. */
  #kept: readonly { readonly hash: CompactionHash; readonly isComparable: boolean }[] = [];

  /** Lists the hashes that members can compare, in ascending order of revisions. */
  list(): readonly CompactionHash[] {
    return this.#kept.filter(({ isComparable }) => isComparable).map(({ hash }) => hash);
  }

  find(revision: number): CompactionHash | undefined {
    return this.#kept.find(({ hash }) => hash.hashRevision === revision)?.hash;
  }

  /** Adds a hash. Compactions must end in the order of their revisions. */
  keep(hash: CompactionHash, isComparable: boolean): void {
    this.#kept = [...this.#kept, { hash, isComparable }].slice(-keptMax);
  }
}
