import type { Entry } from '../../../proto/generated/raftpb.js';
import type { Snapshot } from '../../../proto/generated/walpb.js';
import type { MemberIdentity } from '../../server/member.js';

export interface EntryId {
  readonly index: number;
  readonly term: number;
}

/**
 * The committed entries of a member's WAL, which is read without locks while etcd appends, cuts and purges
 * it. The entries from `firstIndex` to `lastIndex` follow each other without a gap, and never change.
 */
export interface CommittedLog {
  readonly identity: MemberIdentity;
  /** The oldest entry that was scanned. It is above `lastIndex` while there is none. */
  readonly firstIndex: number;
  readonly lastIndex: number;
  /** True once `firstIndex` is the first entry of a cluster that began without keys. */
  readonly hasBeginning: boolean;
  /** True once `firstIndex` is the first entry of a cluster that was restored from a snapshot. */
  readonly beginsWithRestore?: boolean;
  readonly scannedBytes: number;
  readonly totalBytes: number;
  /** For each scanned file, its last committed entry and its time of modification, which may be later. */
  readonly fileEnds: readonly { readonly index: number; readonly modifiedMs: number }[];
  /** The snapshot records of the scanned files. */
  readonly snapshots: readonly Snapshot[];
  /** Lists the indexes of the entries that are no requests about keys or leases, ascending. */
  listRareEntries(): number[];
  /** The time of modification of the oldest file, scanned or not. Undefined while there is only one file. */
  readonly oldestFileEndMs?: number | undefined;
  /** Counts the newest scanned entries that fit into this many bytes. */
  countNewest(bytes: number): number;
  /** Scans the next older file. Returns false at the oldest, and at a gap or damage that older entries cannot bridge. */
  extendBack(): boolean;
  /**
   * Scans what etcd has committed since the last call. Returns false, then and ever after, if a scanned file
   * was purged or replaced, or if the new entries do not continue the others: the WAL must be opened again.
   * @param applied the last entry that a member has applied. The files learn of a commit only with the next
   * write.
   */
  follow(applied?: EntryId): boolean;
  /**
   * Reads the entries from `from` to `to`, both included. The data of each is valid until the next is read.
   * @throws LogChangedError if their file is gone
   */
  read(from: number, to: number): Generator<Entry, void>;
  close(): void;
}
