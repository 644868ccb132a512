import type { ChangesPage, LoggedChange } from '../../../../node-core/offline/history/log-history.js';
import { type ByteString, fromBytes } from '../../../base/bytes/byte-string.js';

/** Sums up the changes of some keys. The pages of each key must come in ascending order. */
export class ChangeTally {
  /** The revision of the last deletion of each key. */
  readonly deletions = new Map<ByteString, number>();
  /** The revision of each key's first change, if that is a put. */
  readonly firstPuts = new Map<ByteString, number>();
  /** The number of entries before the WAL's first known revision that may have deleted keys. */
  unplaced = 0;
  /** The last revision of each run of unproven revisions, by the run's first revision. */
  readonly #unproven = new Map<number, number>();
  readonly #oldestStored: number;

  /** @param oldestStored etcd itself has the changes after this revision */
  constructor(oldestStored: number) {
    this.#oldestStored = oldestStored;
  }

  /** The number of compacted revisions that may have deleted other keys. The end of a lease does not count. */
  get unproven(): number {
    return [...this.#unproven].reduce(
      (sum, [from, to]) => sum + Math.max(0, Math.min(to, this.#oldestStored) - from + 1),
      0,
    );
  }

  add({ revisions, holes, unplacedDeletions = 0 }: ChangesPage): void {
    this.unplaced += unplacedDeletions;
    for (const { fromRevision, toRevision } of holes) {
      this.#unproven.set(fromRevision, toRevision);
    }
    for (const { revision, changes, isComplete, isLeaseEnd } of revisions) {
      if (!isComplete && !isLeaseEnd) {
        this.#unproven.set(revision, revision);
      }
      for (const change of changes) {
        this.#addChange(change, revision);
      }
    }
  }

  #addChange({ isDeletion, kv }: LoggedChange, revision: number): void {
    const key = fromBytes(kv.key);
    if (isDeletion) {
      this.deletions.set(key, revision);
    } else if (!this.deletions.has(key) && !this.firstPuts.has(key)) {
      this.firstPuts.set(key, revision);
    }
  }
}
