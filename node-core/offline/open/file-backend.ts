import type { TakeStripe } from '../../formats/bbolt/file-order.js';
import type { SyncBucket, SyncDatabase } from '../../formats/bbolt/sync-reader.js';
import type { BucketName } from '../../formats/schema/buckets.js';
import { fromBytes } from '../../formats/schema/byte-string.js';
import { decodeCounter, metaKeys } from '../../formats/schema/meta.js';
import { findNewestWrite, overlayRange } from '../../storage/backend/overlay.js';
import type {
  Backend,
  BackendEntry,
  BackendSnapshot,
  BucketRange,
  ConsistentPoint,
  TakeLent,
  VisitEntry,
} from '../../storage/backend/types.js';
import { type BufferedBucket, type BufferedValue, WriteBuffer } from '../../storage/backend/write-buffer.js';
import { OfflineError } from './errors.js';

export interface FileBackendOptions {
  /** Undefined for a backend that is empty. */
  readonly database: SyncDatabase | undefined;
  /** Gets the share of the bucket `key` that a scan has read, from 0 to 1. */
  readonly onProgress?: (share: number) => void;
  /** Divides a scan between threads. */
  readonly takeStripe?: TakeStripe;
}

/** Limit for the changes in memory. A member writes its database far more often. */
const changedBytesMax = 512 << 20;

/**
 * The buckets of etcd's database file, which is only read. Changes stay in memory: they come from a WAL that was
 * not written to the file. Once the WAL is replayed, nothing changes any more.
 */
export class FileBackend implements Backend {
  readonly #options: FileBackendOptions;
  readonly #buckets = new Map<BucketName, SyncBucket | undefined>();
  readonly #changes = new WriteBuffer();
  #consistent: ConsistentPoint;

  constructor(options: FileBackendOptions) {
    this.#options = options;
    this.#consistent = {
      index: decodeCounter(this.get('meta', metaKeys.consistentIndex)),
      term: decodeCounter(this.get('meta', metaKeys.term)),
    };
  }

  get consistent(): ConsistentPoint {
    return this.#consistent;
  }

  get durable(): ConsistentPoint {
    return this.#consistent;
  }

  get sizeBytes(): number {
    return this.#options.database?.sizeBytes ?? 0;
  }

  get sizeInUseBytes(): number {
    return this.#options.database?.sizeInUseBytes ?? 0;
  }

  get(bucket: BucketName, key: Uint8Array): Uint8Array | undefined {
    const changes = this.#changes.bucket(bucket);
    const write = changes.size === 0 ? undefined : findNewestWrite([changes], fromBytes(key));
    return write?.known === true ? write.value : this.#bucket(bucket)?.get(key);
  }

  lend(bucket: BucketName, key: Uint8Array, take: TakeLent): number {
    const value = this.get(bucket, key);
    if (value === undefined) {
      return -1;
    }
    take(value, value.length);
    return value.length;
  }

  range(bucket: BucketName, { start = noBytes, end }: BucketRange): Iterable<BackendEntry> {
    const changes = this.#changes.bucket(bucket);
    const layers: readonly BufferedBucket[] = changes.size === 0 ? [] : [changes];
    return overlayRange(this.#storedRange(bucket, start, end), layers, start, end);
  }

  scan(bucket: BucketName, visit: VisitEntry): void {
    if (this.#changes.bucket(bucket).size > 0) {
      throw new Error(`the bucket ${bucket} must be scanned before it changes`);
    }
    this.#scanInFileOrder(bucket, visit, this.#options.onProgress ?? (() => undefined));
  }

  put(bucket: BucketName, key: Uint8Array, value: Uint8Array): void {
    this.#change(bucket, key, value);
  }

  delete(bucket: BucketName, key: Uint8Array): void {
    this.#change(bucket, key, undefined);
  }

  setConsistent(point: ConsistentPoint): void {
    this.#consistent = point;
  }

  hold(): (point: ConsistentPoint) => void {
    return (point) => this.setConsistent(point);
  }

  commit(): Promise<void> {
    return Promise.resolve();
  }

  defragment(): Promise<void> {
    return Promise.reject(new OfflineError('a file that is only read cannot be defragmented'));
  }

  snapshot(): Promise<BackendSnapshot> {
    return Promise.resolve({
      consistent: this.#consistent,
      sizeBytes: this.sizeBytes,
      get: (bucket, key) => this.get(bucket, key),
      range: (bucket, range) => this.range(bucket, range),
      close: () => undefined,
    });
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  #bucket(name: BucketName): SyncBucket | undefined {
    if (!this.#buckets.has(name)) {
      this.#buckets.set(name, this.#options.database?.findBucket(name));
    }
    return this.#buckets.get(name);
  }

  #scanInFileOrder(bucket: BucketName, visit: VisitEntry, onProgress: (share: number) => void): void {
    const key = { bytes: noBytes, start: 0, end: 0 };
    const value = { bytes: noBytes, start: 0, end: 0 };
    this.#bucket(bucket)?.scan(
      (bytes, start, valueStart, end) => {
        key.bytes = bytes;
        key.start = start;
        key.end = valueStart;
        value.bytes = bytes;
        value.start = valueStart;
        value.end = end;
        visit(key, value);
      },
      onProgress,
      this.#options.takeStripe,
    );
  }

  *#storedRange(
    name: BucketName,
    start: Uint8Array,
    end: Uint8Array | undefined,
  ): Generator<BackendEntry, void> {
    for (const entry of this.#bucket(name)?.entries(start) ?? []) {
      if (end !== undefined && Buffer.compare(entry.key, end) >= 0) {
        return;
      }
      yield entry;
    }
  }

  #change(bucket: BucketName, key: Uint8Array, value: BufferedValue): void {
    this.#changes.set(bucket, fromBytes(key), value);
    if (this.#changes.bytes > changedBytesMax) {
      throw new OfflineError(
        `the WAL has more than ${changedBytesMax >> 20} MiB of changes that the database lacks: start etcd on a copy of the directory`,
      );
    }
  }
}

const noBytes: Uint8Array = new Uint8Array(0);
