import type * as raftpb from '../../../proto/generated/raftpb.js';
import type * as walpb from '../../../proto/generated/walpb.js';

/**
 * etcd's write-ahead log: preallocated segments named `%016x-%016x.wal`, which hold records with checksums.
 */
export interface Wal {
  /**
   * Appends entries, then the hard state, and syncs when `mustSync` is true. Calls made during a sync share
   * the next sync. Resolves when everything is durable or, without `mustSync`, written. An entry whose index
   * exists already replaces that entry and all after it.
   * @throws WalWriteError when the disk refused the write. This call and all that wait are dropped, and the
   *   WAL can still be used.
   * @throws WalBrokenError when the WAL cannot be used any more
   */
  save(
    hardState: raftpb.HardState | undefined,
    entries: readonly raftpb.Entry[],
    mustSync: boolean,
  ): Promise<void>;
  /**
   * Records, with a sync, that the state up to `snapshot.index` is stored elsewhere. Throws as `save` does.
   */
  saveSnapshot(snapshot: walpb.Snapshot): Promise<void>;
  /**
   * Removes the segments that hold only entries before `index`, but never the newest segment. Throws the
   * disk's error. The next opening finds segments that were not removed.
   */
  releaseBefore(index: number): Promise<void>;
  /** Waits for earlier calls, syncs and closes. Further calls return the same promise. */
  close(): Promise<void>;
}

export interface WalContents {
  /** Encoded `etcdserverpb.Metadata`. */
  readonly metadata: Uint8Array;
  readonly hardState: raftpb.HardState;
  /** The snapshot record before `entries`. Its index may be lower than the requested index. */
  readonly start: walpb.Snapshot;
  /**
   * Entries after `start`, in index order and without a gap. For an index written twice, the last entry
   * counts.
   */
  readonly entries: readonly raftpb.Entry[];
  /** Every snapshot record at or before the last commit, oldest first. */
  readonly snapshots: readonly walpb.Snapshot[];
  /** Position of an incomplete record, which a power cut leaves. Every save that resolved lies before it. */
  readonly torn: TornTail | undefined;
}

export interface TornTail {
  readonly file: string;
  /** Byte offset in the file. Everything from here on is dropped. */
  readonly offset: number;
}

export interface WalOptions {
  /** Size reserved for a segment. Once a segment reaches it, the next one begins. etcd uses 64 MB. */
  readonly segmentBytes?: number;
  /**
   * True to create the first segment with a hole in place of its zeros, for a WAL that is closed at once. etcd and
   * `openWal` allocate the unused part of the newest segment when they open it.
   */
  readonly isSparse?: boolean;
}
