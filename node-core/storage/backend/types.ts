/** The interface of the backend: buckets of sorted keys, which all stores use. */

import type { BucketName } from '../../formats/schema/buckets.js';
import type { Clock } from '../../ports/clock.js';

export interface BackendEntry {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

export interface BucketRange {
  /** First key of the range; without it, the bucket's first. */
  readonly start?: Uint8Array;
  /** Key after the range; without it, the range ends with the bucket. */
  readonly end?: Uint8Array;
}

/**
 * Reads buckets. Keys are ordered by their bytes. Returned arrays belong to the caller, and later writes
 * never change them.
 */
export interface BackendReader {
  get(bucket: BucketName, key: Uint8Array): Uint8Array | undefined;
  /**
   * Returns the entries in key order. The range is read lazily, and only valid within one turn of the event
   * loop. A loop that awaits between entries must read from a `BackendSnapshot`.
   */
  range(bucket: BucketName, range: BucketRange): Iterable<BackendEntry>;
}

/**
 * Receives bytes that are valid until it returns. Only the first `length` bytes count, because the array and
 * its memory may be longer.
 */
export type TakeLent = (bytes: Uint8Array, length: number) => void;

/** The part `[start, end)` of an array. It is valid until the function that received it returns. */
export interface LentBytes {
  readonly bytes: Uint8Array;
  readonly start: number;
  readonly end: number;
}

/** Receives an entry of a scan. An array for each of millions would take longer than reading them. */
export type VisitEntry = (key: LentBytes, value: LentBytes) => void;

export const lendAll = (bytes: Uint8Array): LentBytes => ({ bytes, start: 0, end: bytes.length });

/** Identifies a state by a Raft entry: the state contains everything up to it, and nothing after it. */
export interface ConsistentPoint {
  readonly index: number;
  readonly term: number;
}

/** The whole file of a backend, at one point in time. A backend of the same format can begin with it. */
export interface BackendFile {
  readonly format: string;
  readonly sizeBytes: number;
  /** Returns fewer bytes than `length` only at the end. */
  read(offset: number, length: number): Promise<Uint8Array>;
  close(): Promise<void>;
}

/**
 * All buckets at one point in time. Writers do not wait for a snapshot, but it holds disk space until it is
 * closed.
 */
export interface BackendSnapshot extends BackendReader {
  readonly consistent: ConsistentPoint;
  readonly sizeBytes: number;
  /** The backend's own file with this state. A backend that only reads has none. */
  readonly file?: Omit<BackendFile, 'close'>;
  close(): void;
}

/**
 * etcd's buckets in one file. Reads see writes at once. The writes reach the disk later, in batches.
 * A batch is written completely or not at all, together with its consistent point. After a crash the backend
 * is therefore at a consistent point that it once had, and the write-ahead log replays the rest. For that,
 * all writes of a Raft entry and their `setConsistent` must happen without an `await` in between, or under a
 * `hold`.
 */
export interface Backend extends BackendReader {
  /**
   * Writes an entry. The arrays belong to the backend afterwards, and must not be changed.
   * @throws KeyTooLongError
   */
  put(bucket: BucketName, key: Uint8Array, value: Uint8Array): void;
  delete(bucket: BucketName, key: Uint8Array): void;
  /**
   * Passes the value of a key to `take`, without a copy.
   * @returns its length; −1 when the key does not exist, and `take` is not called
   */
  lend(bucket: BucketName, key: Uint8Array, take: TakeLent): number;
  /** Passes every entry of the bucket to `visit`, without a copy. `visit` must not use the backend. */
  scan(bucket: BucketName, visit: VisitEntry): void;
  /** Writes `meta/consistent_index` and `meta/term` with the current batch. */
  setConsistent(point: ConsistentPoint): void;
  /** The point that reads see. Index and term are 0 when nothing was applied yet. */
  readonly consistent: ConsistentPoint;
  /** The point that is on disk and synced. It is never after `consistent`. */
  readonly durable: ConsistentPoint;
  /**
   * Delays all batches until the returned function is called, for a Raft entry whose writes take several
   * turns of the event loop. A partial entry never reaches the disk, even if the backend closes.
   * The function takes the entry's consistent point, because a batch that waits is cut at that moment.
   */
  hold(): (point: ConsistentPoint) => void;
  /**
   * Resolves when every write made before the call is on disk and synced.
   * @throws BackendWriteError
   */
  commit(): Promise<void>;
  /** Size of the file up to its last used page. It changes with commits, not with writes. */
  readonly sizeBytes: number;
  /** The part of `sizeBytes` that holds data. Later writes use the rest again. */
  readonly sizeInUseBytes: number;
  /**
   * Replaces the file by a new, compact one. Reads and writes continue; new writes stay in memory until it is
   * done.
   * @throws BackendWriteError; the old file stays in place then
   */
  defragment(): Promise<void>;
  /**
   * Commits, and returns a snapshot of the state that reads see now.
   * @throws BackendWriteError
   */
  snapshot(): Promise<BackendSnapshot>;
  /** Commits, closes open snapshots and releases the file. */
  close(): Promise<void>;
}

export interface BackendOptions {
  /** A directory that only this backend uses. It is created when it does not exist. */
  readonly directory: string;
  readonly clock: Clock;
  /** Age of the oldest write at which a batch is written, in milliseconds. */
  readonly commitIntervalMs: number;
  /** Approximate size at which a batch is written earlier. */
  readonly commitBytes: number;
  /** Called when a batch is on disk, with the duration of write and sync. */
  readonly onCommit?: (durationMs: number) => void;
  /** Called when an automatic commit fails. The batch is kept and written with the next batch. */
  readonly onWriteError: (error: Error) => void;
}
