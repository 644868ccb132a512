import type { HashKVResponse } from '../../../proto/generated/etcdserverpb.js';
import type * as mvccpb from '../../../proto/generated/mvccpb.js';
import type { Steps } from '../../ports/turns.js';
import type { CompactionHash } from './compaction-hashes.js';

/** A key at one revision: the bytes that etcd stores, and the fields that the server needs. */
export interface StoredKeyValue {
  /** An encoded `mvccpb.KeyValue`. It is copied into responses and never encoded again. */
  readonly bytes: Uint8Array;
  readonly key: Uint8Array;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly lease: bigint;
}

export interface RangeOptions {
  /** 0 means the current revision. */
  readonly revision: number;
  /** Limits the returned keys, but not `count`. 0 means no limit. */
  readonly limit: number;
  readonly countOnly: boolean;
}

export interface PackOptions extends RangeOptions {
  /** Leaves out the values. */
  readonly keysOnly: boolean;
}

export interface StoreRangeResult {
  /** Sorted by key. */
  readonly kvs: readonly StoredKeyValue[];
  /** Number of keys in the range at that revision, regardless of the limit. */
  readonly count: number;
}

/** Encoded key-values, ready for a response. They need no object for each key. */
export interface PackedKeyValues {
  readonly length: number;
  /** Length of all parts together. */
  readonly byteLength: number;
  /** Joined together, the parts are the repeated field `kvs` of a RangeResponse. */
  readonly parts: readonly Uint8Array[];
  readonly last: StoredKeyValue | undefined;
}

export interface PackedRange {
  readonly kvs: PackedKeyValues;
  /** As in RangeResult. */
  readonly count: number;
}

/**
 * The Raft entry that made a change. The backend stores it with the change, so that a replay skips the entry.
 */
export interface AppliedEntry {
  readonly index: number;
  readonly term: number;
}

/** Reads ranges of the store. A write transaction does so, too, and sees its own changes. */
export interface RangeReader {
  /**
   * An empty `rangeEnd` means one key, a single zero byte means all keys from `key` on, and any other means
   * `[key, rangeEnd)`.
   * @throws CompactedError, FutureRevisionError
   */
  range(key: Uint8Array, rangeEnd: Uint8Array, options: RangeOptions): StoreRangeResult;
  /** Does the same as `range` in steps, for ranges that may be large. */
  rangeInSteps(key: Uint8Array, rangeEnd: Uint8Array, options: RangeOptions): Steps<StoreRangeResult>;
  /** Like `range` in steps, for responses that contain the stored bytes or only the keys. */
  packRange(key: Uint8Array, rangeEnd: Uint8Array, options: PackOptions): Steps<PackedRange>;
}

/** The store at one revision. Later writes and compactions do not change it. */
export interface StoreView extends RangeReader {
  readonly revision: number;
  readonly compactRevision: number;
  /** Closes the view. Until then compactions keep the revisions that it can read. */
  close(): void;
}

export interface DeletedRange {
  readonly count: number;
  /** Deleted key-values, sorted by key; empty unless requested. */
  readonly previous: readonly StoredKeyValue[];
}

/**
 * The changes of one Raft entry. They share one main revision, and their sub-revisions follow their order.
 * The transaction may take many turns of the event loop, because readers and the disk see its changes only
 * after `end`.
 */
export interface WriteTransaction extends RangeReader {
  /** The revision that the changes get: the store's revision + 1. */
  readonly nextRevision: number;
  /** Changes made so far. */
  readonly changeCount: number;
  /** Total size of the keys and values put so far. */
  readonly putBytes: number;
  put(key: Uint8Array, value: Uint8Array, lease: bigint): void;
  /** Deletes every key in the range. */
  deleteRange(key: Uint8Array, rangeEnd: Uint8Array, withPrevious: boolean): Steps<DeletedRange>;
  /**
   * Publishes the changes to readers and watchers. Without changes the revision stays the same. @returns the
   * store's new revision
   */
  end(): number;
}

/**
 * A change for watchers. `kv.bytes` is the encoded `mvccpb.KeyValue`; a deletion has only key and mod
 * revision.
 */
export interface StoredEvent {
  readonly type: mvccpb.Event_EventType;
  readonly kv: StoredKeyValue;
}

export interface MvccStore extends RangeReader {
  /** 1 in a new store. */
  readonly revision: number;
  /** −1 when nothing was compacted. */
  readonly compactRevision: number;
  /** Last Raft entry that the store contains, though perhaps not on disk yet. */
  readonly applied: AppliedEntry;
  /** Last Raft entry that is on disk. The WAL may drop the entries up to it. */
  readonly durable: AppliedEntry;
  /** Opens a view, for reads that take many turns of the event loop. */
  openView(): StoreView;
  beginWrite(entry: AppliedEntry): WriteTransaction;
  /** Marks an entry as applied that changes nothing in the store. */
  markApplied(entry: AppliedEntry): void;
  /**
   * Removes the revisions up to `revision`, except the newest of each living key. Returns at once; `done`
   * resolves when the old revisions are removed from disk.
   * @throws CompactedError, FutureRevisionError
   */
  compact(revision: number, entry: AppliedEntry): { readonly done: Promise<void> };
  /**
   * Computes etcd's HashKV at `revision`; 0 means the current revision.
   * @throws CompactedError, FutureRevisionError
   */
  hashKv(revision: number): Promise<Omit<HashKVResponse, 'header'>>;
  /**
   * Returns whether equal members have the same HashKV at the current revision. Without any living key, it may depend
   * on whether a member has compacted that revision.
   */
  isHashComparable(): boolean;
  /** Lists the comparable hashes that the latest compactions made, in ascending order of revisions. */
  compactionHashes(): readonly CompactionHash[];
  /** Returns all events of keys in the range with `fromRevision ≤ mod revision ≤ toRevision`, in order. */
  history(
    key: Uint8Array,
    rangeEnd: Uint8Array,
    fromRevision: number,
    toRevision: number,
  ): Iterable<StoredEvent>;
  /** Calls `listener` with the events of each revision, in order, before `end()` returns. */
  onRevision(listener: (revision: number, events: readonly StoredEvent[]) => void): () => void;
  /** Stops background work. The next start resumes an unfinished compaction. */
  close(): Promise<void>;
}
