/** The write buffer between the stores and the database. */

import type { BucketName } from '../../formats/schema/buckets.js';
import { fromBytes } from '../../formats/schema/byte-string.js';
import { decodeCounter, encodeCounter, metaKeys } from '../../formats/schema/meta.js';
import type { Clock, Timer } from '../../ports/clock.js';
import type { Engine, EngineReader, EngineView } from './engine.js';
import { BackendClosedError, BackendWriteError, KeyTooLongError } from './errors.js';
import { findNewestWrite, overlayRange } from './overlay.js';
import {
  type Backend,
  type BackendEntry,
  type BackendFile,
  type BackendSnapshot,
  type BucketRange,
  type ConsistentPoint,
  lendAll,
  type TakeLent,
  type VisitEntry,
} from './types.js';
import { type BufferedBucket, type BufferedValue, WriteBuffer } from './write-buffer.js';

export interface BufferedBackendOptions {
  readonly clock: Clock;
  readonly commitIntervalMs: number;
  readonly commitBytes: number;
  readonly onCommit?: (durationMs: number) => void;
  readonly onWriteError: (error: Error) => void;
}

interface Batch {
  readonly batch: WriteBuffer;
  /** The consistent point after the batch. */
  readonly point: ConsistentPoint;
}

/** Buffers writes in memory, makes them visible to reads, and passes them to an engine in batches. */
export class BufferedBackend implements Backend {
  readonly #engine: Engine;
  readonly #options: BufferedBackendOptions;
  readonly #snapshots = new Set<EngineSnapshot>();
  #gathering = new WriteBuffer();
  /** The batch that the engine writes now. It is not readable from the engine yet. */
  #writing: WriteBuffer | undefined;
  #consistent: ConsistentPoint;
  #durable: ConsistentPoint;
  /** Resolves when the engine is free. Batches, snapshots and defragmentations run one after another. */
  #engineIsFree: Promise<void> = Promise.resolve();
  /** A commit that has not begun. All calls until then share it. */
  #nextCommit: Promise<void> | undefined;
  #timer: Timer | undefined;
  #timerIsUrgent = false;
  /** True when the disk refused the last batch. The next try then waits, regardless of the buffer's size. */
  #isRefused = false;
  /** Number of Raft entries that are only partly in the buffer. */
  #holds = 0;
  #onWhole: (() => void) | undefined;
  #closing: Promise<void> | undefined;

  constructor(engine: Engine, options: BufferedBackendOptions) {
    this.#engine = engine;
    this.#options = options;
    this.#consistent = readConsistentPoint(engine);
    this.#durable = this.#consistent;
  }

  get consistent(): ConsistentPoint {
    return this.#consistent;
  }

  get durable(): ConsistentPoint {
    return this.#durable;
  }

  get sizeBytes(): number {
    return this.#engine.sizeBytes;
  }

  get sizeInUseBytes(): number {
    return this.#engine.sizeInUseBytes;
  }

  get(bucket: BucketName, key: Uint8Array): Uint8Array | undefined {
    this.#assertOpen();
    const layers = this.#layers(bucket);
    if (layers.length > 0) {
      const write = findNewestWrite(layers, fromBytes(key));
      if (write.known) {
        return write.value;
      }
    }
    return this.#engine.get(bucket, key);
  }

  lend(bucket: BucketName, key: Uint8Array, take: TakeLent): number {
    this.#assertOpen();
    const layers = this.#layers(bucket);
    if (layers.length > 0) {
      const { known, value } = findNewestWrite(layers, fromBytes(key));
      if (known) {
        return value === undefined ? -1 : lendValue(value, take);
      }
    }
    return this.#engine.lend(bucket, key, take);
  }

  range(bucket: BucketName, range: BucketRange): Iterable<BackendEntry> {
    this.#assertOpen();
    const { start = noBytes, end } = range;
    return overlayRange(this.#engine.range(bucket, start, end), this.#layers(bucket), start, end);
  }

  scan(bucket: BucketName, visit: VisitEntry): void {
    this.#assertOpen();
    if (this.#layers(bucket).length === 0) {
      this.#engine.scan(bucket, visit);
      return;
    }
    for (const { key, value } of this.range(bucket, {})) {
      visit(lendAll(key), lendAll(value));
    }
  }

  put(bucket: BucketName, key: Uint8Array, value: Uint8Array): void {
    if (key.length > this.#engine.longestKey) {
      throw new KeyTooLongError(bucket, key.length, this.#engine.longestKey);
    }
    this.#write(bucket, key, value);
  }

  delete(bucket: BucketName, key: Uint8Array): void {
    this.#write(bucket, key, undefined);
  }

  setConsistent(point: ConsistentPoint): void {
    this.#assertOpen();
    this.#consistent = point;
    this.#scheduleCommit();
  }

  hold(): (point: ConsistentPoint) => void {
    this.#holds += 1;
    return (point) => {
      this.setConsistent(point);
      this.#holds -= 1;
      if (this.#holds === 0) {
        this.#onWhole?.();
      }
    };
  }

  async commit(): Promise<void> {
    this.#assertOpen();
    await this.#commit();
  }

  async defragment(): Promise<void> {
    this.#assertOpen();
    await this.#runExclusively(async () => {
      await this.#writeBatch();
      await this.#guard(() => this.#engine.defragment());
    });
  }

  async snapshot(): Promise<BackendSnapshot> {
    this.#assertOpen();
    return this.#runExclusively(async () => {
      await this.#writeBatch();
      // The view comes first, because it keeps later commits from the pages of the file.
      const view = this.#engine.openView();
      const file = await this.#engine.openFile().catch((error: unknown) => {
        view.close();
        throw error;
      });
      const snapshot = new EngineSnapshot(this.#engine.path, view, file, () =>
        this.#snapshots.delete(snapshot),
      );
      this.#snapshots.add(snapshot);
      return snapshot;
    });
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    this.#onWhole?.();
    return this.#closing;
  }

  async #close(): Promise<void> {
    try {
      await this.#commit();
    } finally {
      this.#timer?.cancel();
      for (const snapshot of this.#snapshots) {
        snapshot.close();
      }
      await this.#engine.close();
    }
  }

  /** Returns the writes that are not readable from the engine yet, newest first. */
  #layers(bucket: BucketName): readonly BufferedBucket[] {
    const gathering = this.#gathering.bucket(bucket);
    const writing = this.#writing?.bucket(bucket);
    if (writing === undefined || writing.size === 0) {
      return gathering.size === 0 ? noLayers : [gathering];
    }
    return gathering.size === 0 ? [writing] : [gathering, writing];
  }

  #write(bucket: BucketName, key: Uint8Array, value: BufferedValue): void {
    this.#assertOpen();
    this.#gathering.set(bucket, fromBytes(key), value);
    this.#scheduleCommit();
  }

  #commit(): Promise<void> {
    this.#nextCommit ??= this.#runExclusively(() => this.#writeBatch());
    return this.#nextCommit;
  }

  #runExclusively<T>(operation: () => Promise<T>): Promise<T> {
    const result = this.#engineIsFree.then(operation);
    this.#engineIsFree = result.then(ignore, ignore);
    return result;
  }

  async #writeBatch(): Promise<void> {
    const { batch, point } = this.#cutBatch() ?? (await this.#waitForBatch());
    if (batch.bytes === 0) {
      return;
    }
    const startMs = this.#options.clock.monotonicMs();
    try {
      await this.#guard(() => this.#engine.write(batch));
      this.#durable = point;
      this.#isRefused = false;
      this.#options.onCommit?.(this.#options.clock.monotonicMs() - startMs);
    } catch (error) {
      this.#isRefused = true;
      batch.absorb(this.#gathering);
      this.#gathering = batch;
      throw error;
    } finally {
      this.#writing = undefined;
      if (this.#gathering.bytes > 0 && this.#closing === undefined) {
        this.#scheduleCommit();
      }
    }
  }

  /**
   * Ends the batch that gathers writes, and begins the next batch.
   * @returns undefined while a Raft entry is only partly in it
   */
  #cutBatch(): Batch | undefined {
    if (this.#holds > 0) {
      return undefined;
    }
    this.#nextCommit = undefined;
    this.#timer?.cancel();
    this.#timer = undefined;
    const [batch, point] = [this.#gathering, this.#consistent];
    if (point !== this.#durable) {
      recordConsistentPoint(batch, point);
    }
    if (batch.bytes > 0) {
      this.#writing = batch;
      this.#gathering = new WriteBuffer();
    }
    return { batch, point };
  }

  /**
   * Cuts the batch at the moment at which the entry is whole, because the next entry may begin right after
   * it. If the backend closes before, the batch is empty: the WAL replays the entry at the next start.
   */
  #waitForBatch(): Promise<Batch> {
    return new Promise((resolve) => {
      const cut = () => {
        const isClosing = this.#closing !== undefined;
        const batch =
          this.#cutBatch() ?? (isClosing ? { batch: new WriteBuffer(), point: this.#durable } : undefined);
        if (batch !== undefined) {
          this.#onWhole = undefined;
          resolve(batch);
        }
      };
      this.#onWhole = cut;
      cut();
    });
  }

  async #guard(operation: () => Promise<void>): Promise<void> {
    try {
      await operation();
    } catch (error) {
      throw new BackendWriteError(this.#engine.path, error);
    }
  }

  #scheduleCommit(): void {
    const urgent = this.#gathering.bytes >= this.#options.commitBytes && !this.#isRefused;
    if (this.#timer !== undefined && (!urgent || this.#timerIsUrgent)) {
      return;
    }
    this.#timer?.cancel();
    this.#timerIsUrgent = urgent;
    const backoffFactor = this.#isRefused ? refusedIntervals : 1;
    const delayMs = urgent ? 0 : this.#options.commitIntervalMs * backoffFactor;
    this.#timer = this.#options.clock.startTimer(delayMs, () => {
      this.#commit().catch(this.#options.onWriteError);
    });
  }

  #assertOpen(): void {
    if (this.#closing !== undefined) {
      throw new BackendClosedError(this.#engine.path);
    }
  }
}

class EngineSnapshot implements BackendSnapshot {
  readonly consistent: ConsistentPoint;
  readonly file: BackendFile;
  readonly #view: EngineView;
  readonly #path: string;
  readonly #onClose: () => void;
  #closed = false;

  constructor(path: string, view: EngineView, file: BackendFile, onClose: () => void) {
    this.#path = path;
    this.#view = view;
    this.file = file;
    this.#onClose = onClose;
    this.consistent = readConsistentPoint(view);
  }

  get sizeBytes(): number {
    return this.file.sizeBytes;
  }

  get(bucket: BucketName, key: Uint8Array): Uint8Array | undefined {
    this.#assertOpen();
    return this.#view.get(bucket, key);
  }

  *range(bucket: BucketName, range: BucketRange): IterableIterator<BackendEntry> {
    const { start = noBytes, end } = range;
    for (const entry of this.#view.range(bucket, start, end)) {
      this.#assertOpen();
      yield entry;
    }
  }

  close(): void {
    if (!this.#closed) {
      this.#closed = true;
      // A read that has begun ends before, and later ones fail.
      this.file.close().catch(ignore);
      this.#view.close();
      this.#onClose();
    }
  }

  #assertOpen(): void {
    if (this.#closed) {
      throw new BackendClosedError(this.#path);
    }
  }
}

function readConsistentPoint(reader: EngineReader): ConsistentPoint {
  return {
    index: decodeCounter(reader.get('meta', metaKeys.consistentIndex)),
    term: decodeCounter(reader.get('meta', metaKeys.term)),
  };
}

/** Writes the consistent point without zeros, as etcd does: a zero would mean "unknown". */
function recordConsistentPoint(batch: WriteBuffer, point: ConsistentPoint): void {
  if (point.index > 0) {
    batch.set('meta', fromBytes(metaKeys.consistentIndex), encodeCounter(point.index));
  }
  if (point.term > 0) {
    batch.set('meta', fromBytes(metaKeys.term), encodeCounter(point.term));
  }
}

function lendValue(value: Uint8Array, take: TakeLent): number {
  take(value, value.length);
  return value.length;
}

/** Number of commit intervals to wait after the disk refused a batch. */
const refusedIntervals = 10;

const noBytes = new Uint8Array(0);
const noLayers: readonly BufferedBucket[] = [];

function ignore(): void {}
