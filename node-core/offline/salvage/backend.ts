/** Lets the stores run on salvaged changes, which stay in the files that have them. */

import { closeSync, openSync, unlinkSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { SyncDatabase } from '../../formats/bbolt/sync-reader.js';
import { NumberTable } from '../../formats/number-table.js';
import type { BucketName } from '../../formats/schema/buckets.js';
import { decodeRevisionKey, encodeRevisionKey, type RevisionKey } from '../../formats/schema/revision-key.js';
import type { GrowthCheck } from '../../ports/disk.js';
import { findFirst } from '../../shared/binary-search.js';
import type { BackendEntry, BucketRange } from '../../storage/backend/types.js';
import { readBytes } from '../open/database-file.js';
import { FileBackend } from '../open/file-backend.js';
import type { SmallBuckets } from './database/small-buckets.js';
import type { Extent } from './files.js';

const column = { main: 0, mark: 1, file: 2, offset: 3, length: 4 } as const;
const batchBytes = 256 << 10;
/** Reading this many bytes in vain takes less time than another read. */
const gapBytesMax = 8 << 10;

const markOf = ({ sub, tombstone }: Omit<RevisionKey, 'main'>): number => sub * 2 + Number(tombstone);

export function copyBuckets(buckets: SmallBuckets, backend: FileBackend): void {
  for (const [name, { entries }] of buckets) {
    for (const { key, value } of entries) {
      backend.put(name, key, value);
    }
  }
}

/**
 * Changes can only be appended. Changes that no file has go to a temporary file, because a WAL may be larger
 * than the memory.
 */
export class SalvagedBackend extends FileBackend {
  readonly #changes = new NumberTable(5);
  readonly #files: Extent['file'][] = [];
  readonly #spill: SpillFile;
  #sizeBytes = 0;

  /**
   * @param directory for the temporary file, which keeps no name there
   * @param database has the changes before all that are appended
   */
  constructor(directory: string, database?: SyncDatabase, checkGrowth?: GrowthCheck) {
    super({ database });
    this.#spill = new SpillFile(join(directory, 'salvaged-changes'), checkGrowth);
  }

  override get sizeBytes(): number {
    return this.#sizeBytes;
  }

  override get sizeInUseBytes(): number {
    return this.#sizeBytes;
  }

  /** Appends a change whose encoded KeyValue is in a file. */
  append(revision: RevisionKey, { file, offset, length }: Extent): void {
    if (!this.#files.includes(file)) {
      this.#files.push(file);
    }
    this.#changes.push([revision.main, markOf(revision), this.#files.indexOf(file), offset, length]);
    this.#sizeBytes += length;
  }

  override put(bucket: BucketName, key: Uint8Array, value: Uint8Array): void {
    if (bucket === 'key') {
      this.append(decodeRevisionKey(key), this.#spill.append(value));
    } else {
      super.put(bucket, key, value);
    }
  }

  override get(bucket: BucketName, key: Uint8Array): Uint8Array | undefined {
    if (bucket !== 'key') {
      return super.get(bucket, key);
    }
    const row = this.#countBefore(key);
    const isFound = row < this.#changes.length && Buffer.compare(this.#keyAt(row), key) === 0;
    return isFound ? this.#read(row, this.#changes.get(row, column.length)) : super.get(bucket, key);
  }

  override *range(bucket: BucketName, range: BucketRange): Iterable<BackendEntry> {
    const { start, end } = range;
    yield* super.range(bucket, range);
    if (bucket === 'key') {
      yield* this.#readRows(
        start === undefined ? 0 : this.#countBefore(start),
        end === undefined ? this.#changes.length : this.#countBefore(end),
      );
    }
  }

  override close(): Promise<void> {
    this.#spill.close();
    return super.close();
  }

  #countBefore(key: Uint8Array): number {
    const revision = decodeRevisionKey(key);
    const changes = this.#changes;
    return findFirst(
      changes.length,
      (row) =>
        (changes.get(row, column.main) - revision.main || changes.get(row, column.mark) - markOf(revision)) <
        0,
    );
  }

  #keyAt(row: number): Uint8Array {
    const mark = this.#changes.get(row, column.mark);
    return encodeRevisionKey(this.#changes.get(row, column.main), Math.floor(mark / 2), mark % 2 === 1);
  }

  #read(row: number, length: number): Uint8Array {
    const file = this.#files[this.#changes.get(row, column.file)] ?? this.#spill;
    return file.read(this.#changes.get(row, column.offset), length);
  }

  /** Changes that are near each other in a file are read together. */
  *#readRows(from: number, to: number): Generator<BackendEntry, void> {
    const changes = this.#changes;
    const startOf = (row: number) => changes.get(row, column.offset);
    const endOf = (row: number) => startOf(row) + changes.get(row, column.length);
    const follows = (row: number) =>
      changes.get(row, column.file) === changes.get(row - 1, column.file) &&
      startOf(row) >= endOf(row - 1) &&
      startOf(row) - endOf(row - 1) <= gapBytesMax;
    for (let first = from, end = from + 1; first < to; first = end, end += 1) {
      while (end < to && follows(end) && endOf(end) - startOf(first) <= batchBytes) {
        end += 1;
      }
      const bytes = this.#read(first, endOf(end - 1) - startOf(first));
      for (let row = first; row < end; row += 1) {
        yield {
          key: this.#keyAt(row),
          value: bytes.subarray(startOf(row) - startOf(first), endOf(row) - startOf(first)),
        };
      }
    }
  }
}

/** A file that is created when more has been appended than one batch. */
class SpillFile {
  readonly #path: string;
  readonly #checkGrowth: GrowthCheck | undefined;
  readonly #batch = Buffer.allocUnsafeSlow(batchBytes);
  #descriptor: number | undefined;
  #writtenBytes = 0;
  #batchedBytes = 0;

  constructor(path: string, checkGrowth: GrowthCheck | undefined) {
    this.#checkGrowth = checkGrowth;
    this.#path = path;
  }

  append(bytes: Uint8Array): Extent {
    const extent = { file: this, offset: this.#writtenBytes + this.#batchedBytes, length: bytes.length };
    if (this.#batchedBytes + bytes.length > batchBytes) {
      this.#flush();
    }
    if (bytes.length > batchBytes) {
      this.#write(bytes);
    } else {
      this.#batch.set(bytes, this.#batchedBytes);
      this.#batchedBytes += bytes.length;
    }
    return extent;
  }

  read(offset: number, length: number): Uint8Array {
    if (offset >= this.#writtenBytes) {
      return Buffer.from(
        this.#batch.subarray(offset - this.#writtenBytes, offset - this.#writtenBytes + length),
      );
    }
    if (offset + length > this.#writtenBytes) {
      this.#flush();
    }
    return readBytes(this.#open(), offset, length);
  }

  close(): void {
    if (this.#descriptor !== undefined) {
      closeSync(this.#descriptor);
      this.#descriptor = undefined;
    }
  }

  #open(): number {
    if (this.#descriptor === undefined) {
      this.#descriptor = openSync(this.#path, 'w+', 0o600);
      // The file has deleted values of the WAL, so it must disappear however the process ends.
      unlinkSync(this.#path);
    }
    return this.#descriptor;
  }

  #flush(): void {
    this.#write(this.#batch.subarray(0, this.#batchedBytes));
    this.#batchedBytes = 0;
  }

  #write(bytes: Uint8Array): void {
    this.#checkGrowth?.(bytes.length, this.#writtenBytes + bytes.length);
    for (let at = 0; at < bytes.length;) {
      at += writeSync(this.#open(), bytes, at, bytes.length - at, this.#writtenBytes + at);
    }
    this.#writtenBytes += bytes.length;
  }
}
