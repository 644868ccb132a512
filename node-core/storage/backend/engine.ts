/** The interface between the write buffer and a database: LMDB, or a simulated database. */

import type { BucketName } from '../../formats/schema/buckets.js';
import type { BackendFile, TakeLent, VisitEntry } from './types.js';
import type { WriteBuffer } from './write-buffer.js';

export interface EngineEntry {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

export interface EngineReader {
  get(bucket: BucketName, key: Uint8Array): Uint8Array | undefined;
  /** Returns the entries in `[start, end)`, in order; without `end`, up to the end of the bucket. */
  range(bucket: BucketName, start: Uint8Array, end: Uint8Array | undefined): Iterable<EngineEntry>;
}

/** The state at one point in time. Later writes do not change it. */
export interface EngineView extends EngineReader {
  close(): void;
}

/** Opens the file in a directory, or creates an empty one there. */
export type OpenEngine = (directory: string, options?: EngineOptions) => Promise<Engine>;

export interface EngineOptions {
  /**
   * Leaves out all syncs, for a file that is not in use yet. A power cut may damage the file until an engine that was
   * opened without this option has written a batch, which syncs all of the file.
   */
  readonly isDraft?: boolean;
  /**
   * The bytes of another engine's file, for a directory that has none yet. They are synced before the engine opens. The
   * sender must have the same format.
   */
  readonly file?: AsyncIterable<Uint8Array>;
}

/** A file of buckets. It writes whole batches, one at a time. */
export interface Engine extends EngineReader {
  /** Path of the file, for messages. */
  readonly path: string;
  /** In bytes. */
  readonly longestKey: number;
  readonly sizeBytes: number;
  readonly sizeInUseBytes: number;
  /** Resolves when the whole batch is synced. After a rejection, none of it is in the file. */
  write(batch: WriteBuffer): Promise<void>;
  /**
   * Writes entries in key order, whose keys are above all others in the bucket. Their bytes must not change before it
   * resolves.
   */
  append(bucket: BucketName, entries: readonly EngineEntry[]): Promise<void>;
  openView(): EngineView;
  /** Opens the file as it is now. A view must stay open meanwhile. This must not run during a write. */
  openFile(): Promise<BackendFile>;
  /** See `Backend.lend`. */
  lend(bucket: BucketName, key: Uint8Array, take: TakeLent): number;
  /** Passes every entry to `visit`, in order. `visit` must not read from the engine. */
  scan(bucket: BucketName, visit: VisitEntry): void;
  /** Compacts the file. It must not run during a write. Open views stay valid. */
  defragment(): Promise<void>;
  /** Closes the file. All views must be closed before. */
  close(): Promise<void>;
}
